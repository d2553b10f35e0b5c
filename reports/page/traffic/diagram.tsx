import type { VNode } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { firstPlace } from "../../first-place.ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import { formatMoment, formatTook } from "../../wording/describe.ts";
import { Drawing, rowPx, toneOf } from "./diagram-drawing.tsx";
import { layOut, type Row } from "./diagram-rows.ts";

/** Only 22 rows are visible. The others are drawn in advance for keyboard navigation and fast scrolling. */
const drawnRows = 48;
const spareRows = 12;

type Props = {
  readonly rows: readonly Row[];
  readonly lanes: readonly string[];
  readonly bands: readonly FaultBand[];
  /** The diagram scrolls to this time whenever the object changes. */
  readonly target: { readonly at: number };
  readonly lane: string | null;
  readonly selected: Row | null;
  onLane(lane: string | null): void;
  onSelect(row: Row): void;
};

/** A sequence diagram with one event on each row. Only the rows in view exist in the document. */
export function Diagram(props: Props): VNode {
  const { lanes, bands, target, lane, selected } = props;
  const { rows, arrows } = useMemo(() => layOut(props.rows), [props.rows]);
  const box = useRef<HTMLDivElement>(null);
  const [first, setFirst] = useState(0);
  const follow = () =>
    setFirst(Math.max(0, Math.floor((box.current?.scrollTop ?? 0) / rowPx) - spareRows));
  useLayoutEffect(() => {
    const at = selected?.at ?? target.at;
    const position = firstPlace(rows.length, (place) => (rows[place] as Row).at >= at);
    box.current?.scrollTo({ top: (position - 4) * rowPx });
    follow();
  }, [rows, target]);
  const lanePx = Math.max(26, Math.min(84, Math.floor(440 / lanes.length)));
  const visible = rows.slice(first, first + drawnRows);
  const isSelected = (row: Row) => (row.message ?? row) === (selected?.message ?? selected);
  return (
    <div
      class="diagram"
      ref={box}
      onScroll={follow}
      style={{ "--lane": `${lanePx}px`, "--lanes": `${lanes.length * lanePx}px` }}
    >
      <div class="diagram-head">
        <span class="diagram-time">Time</span>
        <span class="diagram-lanes">
          {lanes.map((name) => (
            <button
              type="button"
              key={name}
              title={`Show only the events of ${name}`}
              aria-pressed={name === lane}
              onClick={() => props.onLane(name === lane ? null : name)}
            >
              {name}
            </button>
          ))}
        </span>
        <span>Who</span>
        <span>Message or output</span>
        <span class="diagram-time">Delay</span>
      </div>
      <div class="diagram-body" style={{ height: `${rows.length * rowPx}px` }}>
        <div style={{ top: `${first * rowPx}px` }}>
          {visible.map((row, place) => (
            <Line
              key={first + place}
              row={row}
              isSelected={isSelected(row)}
              onSelect={props.onSelect}
            />
          ))}
          <Drawing
            rows={visible}
            first={first}
            arrows={arrows}
            lanes={lanes}
            lanePx={lanePx}
            bands={bands}
            selected={selected}
          />
        </div>
      </div>
    </div>
  );
}

function Line(props: { row: Row; isSelected: boolean; onSelect(row: Row): void }): VNode {
  const { row } = props;
  return (
    <button
      type="button"
      class="diagram-row"
      data-kind={row.kind}
      data-tone={toneOf(row)}
      aria-pressed={props.isSelected}
      onClick={() => props.onSelect(row)}
    >
      <span class="diagram-time">{formatMoment(row.at, 4)}</span>
      <span />
      <span>{row.who}</span>
      <span class="diagram-text">
        {row.label && <b>{row.label} </b>}
        {row.text}
      </span>
      <span class="diagram-time diagram-fate">{fateOf(row)}</span>
    </button>
  );
}

function fateOf({ kind, message }: Row): string {
  if (message === undefined) return "";
  const [arrival] = message.arrivals;
  if (arrival === undefined) return "lost";
  if (kind !== "sent") return kind === "copy" ? "duplicate" : "arrives";
  return arrival === message.sentAt ? "" : formatTook(arrival - message.sentAt);
}
