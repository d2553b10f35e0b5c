import type { RefObject, VNode } from "preact";
import { useMemo } from "preact/hooks";
import { outcomes } from "../../operations/operation.ts";
import type { OperationTable } from "../../operations/operation-table.ts";
import { formatCount, outcomeTitles } from "../../wording/describe.ts";
import { clientName, isByPosition } from "../../wording/notation.ts";
import { countOf } from "../address/hash.ts";
import { type Filter, isOpen, noFilter } from "../filter/filter.ts";
import { useObserved } from "../shared/observable.ts";
import type { Timeline } from "../timeline/model/timeline-model.ts";
import type { Moves } from "../timeline/model/timeline-moves.ts";

type Props = {
  readonly timeline: Timeline;
  readonly moves: Moves;
  readonly search: RefObject<HTMLInputElement | null>;
};

const searchHelp =
  'Searches keys, values, functions, nodes, outcomes and errors. Use "a phrase", -exclude, or fields: ' +
  "key:k3 client:7 node:n2 f:put outcome:unknown error:timeout value=v41 version:5 took>100ms op:1234 group:readers phase:load";

/** The filter controls, the number of matches, and buttons to step through them. */
export function FilterBar({ timeline, moves, search }: Props): VNode {
  const filter = useObserved(timeline.state, (state) => state.filter);
  const choices = useMemo(() => choicesOf(timeline.data.table), [timeline]);
  const isRun = timeline.data.view.history === undefined;
  return (
    <search class="filter">
      <input
        ref={search}
        type="search"
        aria-label="Search operations"
        placeholder={`Search: v41  key:k3  ${isByPosition() ? "f:read" : "took>100ms"}`}
        title={searchHelp}
        value={filter.text}
        onInput={(event) => moves.filter({ text: event.currentTarget.value })}
        onKeyDown={(event) => {
          if (event.key === "Enter") moves.stepMatch(event.shiftKey ? -1 : 1);
          else if (event.key === "Escape" && filter.text !== "") moves.filter({ text: "" });
          else return;
          event.preventDefault();
        }}
      />
      <Count timeline={timeline} moves={moves} filter={filter} />
      {(isRun || choices.keys.length > 0) && (
        <Choice
          label="key"
          value={filter.key}
          options={choices.keys}
          onChoice={(key) => moves.filter({ key })}
        />
      )}
      <Choice
        label="client"
        value={filter.client === null ? null : String(filter.client)}
        options={choices.clients}
        isNumber
        onChoice={(text) => moves.filter({ client: countOf(text) })}
      />
      {(isRun || choices.nodes.length > 0) && (
        <Choice
          label="node"
          value={filter.node}
          options={choices.nodes}
          onChoice={(node) => moves.filter({ node })}
        />
      )}
      <Choice
        label="function"
        value={filter.f}
        options={choices.functions}
        onChoice={(f) => moves.filter({ f })}
      />
      <Outcomes filter={filter} moves={moves} />
      <Others filter={filter} moves={moves} />
    </search>
  );
}

/** With more options than this, an input field replaces the list. */
const optionsMax = 60;

function Choice(props: {
  readonly label: string;
  readonly value: string | null;
  readonly options: readonly string[];
  /** The text field accepts only digits. */
  readonly isNumber?: boolean;
  readonly onChoice: (value: string | null) => void;
}) {
  const { label, value, options, isNumber = false, onChoice } = props;
  const nameOf = (option: string) => (isNumber ? clientName(Number(option)) : option);
  const chosen = (text: string) => onChoice(text === "" ? null : text);
  if (options.length > optionsMax) {
    const list = `options-${label}`;
    return (
      <label>
        {label}{" "}
        <input
          type="text"
          size={7}
          list={list}
          value={value ?? ""}
          placeholder="any"
          onBeforeInput={(event) => {
            if (isNumber && /\D/.test(event.data ?? "")) event.preventDefault();
          }}
          onChange={(event) => chosen(event.currentTarget.value.trim())}
        />
        <datalist id={list}>
          {options.slice(0, 1000).map((option) => (
            <option key={option} value={option} label={nameOf(option)} />
          ))}
        </datalist>
      </label>
    );
  }
  // Keep a value from a link visible, even if this run does not contain it.
  const all = value === null || options.includes(value) ? options : [value, ...options];
  return (
    <label>
      {label}{" "}
      <select
        value={value ?? ""}
        onChange={(event) => chosen(event.currentTarget.value)}
        data-chosen={value !== null}
      >
        <option value="">any</option>
        {all.map((option) => (
          <option key={option} value={option}>
            {nameOf(option)}
          </option>
        ))}
      </select>
    </label>
  );
}

function Outcomes({ filter, moves }: { filter: Filter; moves: Moves }) {
  return (
    <fieldset class="toggles" aria-label="Outcomes">
      {outcomes.map((name) => {
        const isShown = filter.outcomes.includes(name);
        const next = outcomes.filter(
          (other) => (other === name) !== filter.outcomes.includes(other),
        );
        return (
          <button
            key={name}
            type="button"
            aria-pressed={isShown}
            onClick={() => moves.filter({ outcomes: next })}
          >
            <i class={`swatch ${name}`} /> {outcomeTitles[name]}
          </button>
        );
      })}
    </fieldset>
  );
}

function Others({ filter, moves }: { filter: Filter; moves: Moves }) {
  return (
    <label>
      <input
        type="checkbox"
        checked={filter.others === "hidden"}
        onChange={(event) =>
          moves.filter({ others: event.currentTarget.checked ? "hidden" : "dimmed" })
        }
      />{" "}
      hide others
    </label>
  );
}

function Count({ timeline, moves, filter }: Omit<Props, "search"> & { filter: Filter }) {
  const { count, problems, isBusy } = useObserved(timeline.matches, (found) => found);
  const all = timeline.data.table.size;
  const isAny = isOpen(filter);
  return (
    <span class="matches">
      <output aria-live="polite" class={problems.length > 0 ? "problem" : undefined}>
        {problems[0] ??
          (isBusy
            ? "searching…"
            : isAny
              ? `${formatCount(all)} operations`
              : `${formatCount(count)} of ${formatCount(all)}`)}
      </output>
      <button
        type="button"
        aria-label="Previous match"
        disabled={count === 0}
        onClick={() => moves.stepMatch(-1)}
      >
        ‹
      </button>
      <button
        type="button"
        aria-label="Next match"
        disabled={count === 0}
        onClick={() => moves.stepMatch(1)}
      >
        ›
      </button>
      <button
        type="button"
        disabled={isAny}
        onClick={() => moves.filter({ ...noFilter, others: filter.others })}
      >
        Clear
      </button>
    </span>
  );
}

type Choices = {
  readonly keys: readonly string[];
  readonly clients: readonly string[];
  readonly nodes: readonly string[];
  readonly functions: readonly string[];
};

/** The available options of each filter. */
function choicesOf(table: OperationTable): Choices {
  return {
    keys: table.words(table.key),
    clients: [...new Set(table.process)].sort((a, b) => a - b).map(String),
    nodes: table.words(table.node),
    functions: table.words(table.f),
  };
}
