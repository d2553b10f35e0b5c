import type { ComponentChildren, VNode } from "preact";
import type { LaidOperation } from "../../operations/operation.ts";
import {
  describeCall,
  describeResult,
  formatMoment,
  formatTook,
  outcomeName,
  resultOf,
} from "../../wording/describe.ts";
import { clientName, isByPosition } from "../../wording/notation.ts";
import { LogLink } from "../address/links.tsx";
import type { Filter } from "../filter/filter.ts";
import { CopyButton } from "../shared/copy-button.tsx";
import type { Moves } from "../timeline/model/timeline-moves.ts";
import { operationJson } from "./operation-json.ts";

type Props = {
  readonly operation: LaidOperation | undefined;
  /** An operation index from the URL that does not exist in this history. */
  readonly missing: number | null;
  readonly moves: Moves;
};

/** The details of the selected operation. Keeps its space when nothing is selected. */
export function OperationDetails({ operation, missing, moves }: Props): VNode {
  return (
    <div class="details">
      <div id="operation" aria-live="polite">
        {operation === undefined ? (
          <p class={missing === null ? "hint" : "missing"}>
            {missing === null
              ? "No operation is selected."
              : `This history has no operation ${missing}.`}
          </p>
        ) : (
          <Fields operation={operation} moves={moves} />
        )}
      </div>
    </div>
  );
}

function Fields({ operation, moves }: { operation: LaidOperation; moves: Moves }) {
  const { call, return: returned, key, node, process, f } = operation;
  const by = (change: Partial<Filter>, text: string) => (
    <FilterLink change={change} moves={moves}>
      {text}
    </FilterLink>
  );
  const fields: [string, ComponentChildren][] = [
    ["operation", `#${operation.index}`],
    ["function", by({ f }, f)],
    ["key", key === null ? "–" : by({ key }, key)],
    ["client", by({ client: process }, clientName(process))],
    ["node", node === null ? "unknown" : by({ node }, node)],
    ["invoked at", formatMoment(call, 6)],
    ["completed at", returned === null ? "never" : formatMoment(returned, 6)],
    ["took", returned === null || isByPosition() ? "–" : formatTook(returned - call)],
    ["outcome", outcomeName(operation)],
    ["error", operation.error ?? "–"],
    ["argument", JSON.stringify(operation.input) ?? "–"],
    ["result", JSON.stringify(resultOf(operation)) ?? "–"],
  ];
  return (
    <>
      <div class="bar">
        <p class="op-line">
          {describeCall(operation)} → {describeResult(operation)}
        </p>
        <span class="tools">
          <LogLink at={call} node={node} />
          <CopyButton text={() => operationJson(operation)}>Copy JSON</CopyButton>
          <button type="button" onClick={() => moves.select(null)}>
            Close
          </button>
        </span>
      </div>
      <dl>
        {fields.map(([name, value]) => (
          <div key={name} class={isLong(name) ? "wide" : undefined}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

function FilterLink(props: {
  readonly change: Partial<Filter>;
  readonly moves: Moves;
  readonly children: string;
}) {
  const [name] = Object.keys(props.change);
  return (
    <button
      type="button"
      class="link"
      title={`Filter by this ${name === "f" ? "function" : name}`}
      onClick={() => props.moves.filter(props.change)}
    >
      {props.children}
    </button>
  );
}

function isLong(name: string): boolean {
  return name === "argument" || name === "result";
}
