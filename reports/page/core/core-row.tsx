import type { VNode } from "preact";
import { type FaultBand, heldFrom } from "../../nodes/fault-bands.ts";
import { decimalsFor, formatMoment, formatResent, formatTook } from "../../wording/describe.ts";
import { clientName, isByPosition } from "../../wording/notation.ts";
import { LogLink } from "../address/links.tsx";
import { hueOf } from "../shared/fault-color.ts";
import { percent, stretch } from "./core-place.ts";
import { type CoreRowPlaces, lineHeight } from "./core-rows.ts";
import type { Stretch } from "./core-scale.ts";

type Props = {
  readonly row: CoreRowPlaces;
  readonly letter: string;
  readonly scale: readonly Stretch[];
  readonly bands: readonly FaultBand[];
  readonly isSelected: boolean;
  readonly onSelect: (index: number) => void;
};

/** One operation in the drawing of an anomaly: its client and request next to its bar, and its detail lines below. */
export function CoreRow({ row, letter, scale, bands, isSelected, onSelect }: Props): VNode {
  const { operation, height } = row;
  const { index, part } = operation;
  return (
    <li class={part}>
      <button
        type="button"
        class="row"
        style={{ "--height": `${height}px` }}
        aria-pressed={isSelected}
        title="Show on the timeline"
        onClick={() => onSelect(index)}
      >
        <Who row={row} letter={letter} />
        <span class="track">
          {bands.map((band) => (
            <i
              key={band.id}
              class="band"
              style={{ ...stretch(scale, heldFrom(band), band.to), ...hueOf(band.kind) }}
            />
          ))}
          <Bar row={row} scale={scale} />
          <Marks row={row} scale={scale} />
          <Answer row={row} />
        </span>
      </button>
      <LogLink at={operation.call} node={operation.node} label="log" />
    </li>
  );
}

function Who({ row, letter }: Pick<Props, "row" | "letter">) {
  const { index, process, node, gateway, label, copies, answered } = row.operation;
  const resent = formatResent(copies);
  return (
    <span class="who">
      <span class="head" style={{ "--head": `${row.head}px` }}>
        <b class="letter">{letter}</b>
        <span>
          <span class="client">
            <b>client {clientName(process)}</b>
            {gateway && ` · through ${gateway}`}
            {node !== null && ` · ${node}`} <small>#{index}</small>
            {resent !== "" && <small>, {resent}</small>}
          </span>
          {row.asked.map((text, place) => (
            <span key={place} class="op-line" title={text}>
              {text}
            </span>
          ))}
          <span class="narrow-answer">→ {answered}</span>
          <span class="part">{label}</span>
        </span>
      </span>
      {row.operation.lines.map(({ text, isDecisive }, place) => (
        <span key={place} class={`core-line ${isDecisive ? "decisive" : ""}`} title={text}>
          {text}
        </span>
      ))}
    </span>
  );
}

function Bar({ row, scale }: Pick<Props, "row" | "scale">) {
  const { call, return: returned, outcome } = row.operation;
  return (
    <i
      class={`op ${outcome}`}
      style={{
        ...stretch(scale, call, returned ?? Number.POSITIVE_INFINITY),
        top: `${row.barMiddle}px`,
      }}
    />
  );
}

function Marks({ row, scale }: Pick<Props, "row" | "scale">) {
  return row.operation.lines.flatMap(({ marks }, line) =>
    marks.map(({ from, to, kind, title }, place) => (
      <i
        key={`${line} ${place}`}
        class={`copy ${kind}`}
        style={{
          ...stretch(scale, from, to ?? Number.POSITIVE_INFINITY),
          top: `${row.head + line * lineHeight + lineHeight / 2}px`,
        }}
        title={title}
      />
    )),
  );
}

/** The result and its time, next to the bar. */
function Answer({ row }: Pick<Props, "row">) {
  const { labelAt, labelTop, left, right } = row;
  const { answered, call, return: returned } = row.operation;
  const took = returned === null ? "no response" : formatTook(returned - call);
  const decimals = returned === null ? 3 : decimalsFor(returned - call);
  const until = returned === null ? "?" : formatMoment(returned, decimals);
  const place =
    labelAt === "left"
      ? { left: percent(left), maxWidth: percent(1 - left) }
      : { right: percent(1 - right), maxWidth: percent(right) };
  return (
    <span class={`answer ${labelAt}`} style={{ ...place, top: `${labelTop}px` }}>
      <span class="answered" title={answered}>
        {answered}
      </span>
      <small>
        {formatMoment(call, decimals)} to {until}
        {(returned === null || !isByPosition()) && `, ${took}`}
      </small>
    </span>
  );
}
