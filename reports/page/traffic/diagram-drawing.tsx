import type { VNode } from "preact";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import { hueOf } from "../shared/fault-color.ts";
import { type Arrow, clientLane, type Row } from "./diagram-rows.ts";

export const rowPx = 24;
/** An arrow across more rows is drawn as two ends, unless it is selected. Hundreds of them would hide everything else. */
const wholeRowsMax = 12;
const stubPx = 22;

type Props = {
  /** The visible rows, and the position of the first. */
  readonly rows: readonly Row[];
  readonly first: number;
  readonly arrows: readonly Arrow[];
  readonly lanes: readonly string[];
  readonly lanePx: number;
  readonly bands: readonly FaultBand[];
  readonly selected: Row | null;
};

/** The lanes and arrows of the visible rows. The rows say the same in words. */
export function Drawing({ rows, first, arrows, lanes, lanePx, bands, selected }: Props): VNode {
  const x = (lane = ""): number => (lanes.indexOf(lane) + 0.5) * lanePx;
  const y = (position: number): number => (position - first + 0.5) * rowPx;
  const height = rows.length * rowPx;
  const isVisible = (position: number) => position >= first && position < first + rows.length;
  const isSelected = ({ row }: Arrow) => row.message === selected?.message;
  const shown = arrows.filter(
    (one) => isVisible(one.start) || isVisible(one.end ?? -1) || isSelected(one),
  );
  return (
    <svg width={lanes.length * lanePx} height={height} aria-hidden="true">
      {bands.flatMap(({ kind, from, to, touched }) => {
        const top = rows.findIndex(({ at }) => at >= from);
        const bottom = rows.findLastIndex(({ at }) => at <= to);
        if (top === -1 || bottom < top) return [];
        // Shading both sides of a partition would hide where it runs.
        const worst = touched.filter(({ state }) => state !== "partly-cut");
        const shaded = worst.length > 0 ? worst : touched;
        const line = (node: string) => `M${x(node)} ${y(first + top)}V${y(first + bottom)}`;
        return (
          <path
            class="under-fault"
            style={hueOf(kind)}
            d={shaded.map(({ node }) => line(node)).join("")}
          />
        );
      })}
      <path class="lifeline" d={lanes.map((lane) => `M${x(lane)} 0V${height}`).join("")} />
      {rows.map(
        ({ kind, lanes: [lane] }, place) =>
          kind === "printed" && (
            <rect x={x(lane) - 3} y={y(first + place) - 3} width={6} height={6} />
          ),
      )}
      {shown.map((arrow) => {
        const { row, start, end } = arrow;
        const ends = [x(row.lanes[0]), y(start), x(row.lanes[1]), y(end ?? -1)] as const;
        const isWhole = end !== null && (end - start <= wholeRowsMax || isSelected(arrow));
        return (
          <g data-tone={toneOf(row)} class={isSelected(arrow) ? "chosen" : undefined}>
            <circle cx={ends[0]} cy={ends[1]} r={2.5} />
            {!isWhole && (
              <path
                class="guide"
                d={`M${ends[0]} ${ends[1]}H${ends[2]}M${ends[0]} ${ends[3]}H${ends[2]}`}
              />
            )}
            {row.kind === "lost" ? lostShape(...ends) : arrowShape(...ends, isWhole)}
          </g>
        );
      })}
    </svg>
  );
}

/** Selects a row's colour in the style sheet. A `copy` is a duplicate of a message that had already arrived. */
export function toneOf({ kind, lanes, label, message }: Row): string {
  if (kind === "lost") return "lost";
  if (kind === "copy" || label === "error" || message?.isStale) return "odd";
  return lanes.includes(clientLane) ? "client" : "node";
}

function lostShape(x1: number, y: number, x2: number, _: number): VNode[] {
  const x = x2 - 11 * (Math.sign(x2 - x1) || -1);
  return [
    <path d={`M${x1} ${y}H${x}`} stroke-dasharray="4 3" />,
    <path d={`M${x - 4} ${y - 4}l8 8m0 -8l-8 8`} stroke-width={2} />,
  ];
}

/** A curve that leaves and arrives level, so that its head never lies along a lane. */
function arrowShape(x1: number, y1: number, x2: number, y2: number, isWhole: boolean): VNode[] {
  const out = Math.sign(x2 - x1) || 1;
  const into = x1 === x2 ? -1 : out;
  const bend = Math.abs(x2 - x1) / 2 || stubPx;
  const neck = x2 - 7 * into;
  const line = isWhole
    ? `M${x1} ${y1}C${x1 + out * bend} ${y1} ${neck - into * bend} ${y2} ${neck} ${y2}`
    : `M${x1} ${y1}q${out * stubPx} 0 ${out * stubPx} 10M${neck} ${y2}q${-into * 15} 0 ${-into * 15} -10`;
  return [
    <path d={line} />,
    <polygon points={`${x2},${y2} ${neck},${y2 - 3.5} ${neck},${y2 + 3.5}`} />,
  ];
}
