import type { VNode } from "preact";
import { type FaultBand, formatTimes, heldFrom } from "../../nodes/fault-bands.ts";
import { nodeTitle } from "../../nodes/group-nodes.ts";
import { type NodeLane, roleName, type StateSpan } from "../../nodes/node-lanes.ts";
import { formatMoment, formatTook } from "../../wording/describe.ts";
import { isByPosition } from "../../wording/notation.ts";
import { Link, LogLink } from "../address/links.tsx";
import { hueOf } from "../shared/fault-color.ts";
import { percent, stretch } from "./core-place.ts";
import { isSeen, placeOn, type Stretch } from "./core-scale.ts";
import { statesSeen } from "./core-states.ts";

// The rows around the operations in the drawing of an anomaly: faults above, and nodes and the time axis below. `scale` lists the
// segments of that axis, on which long gaps are compressed. The blamed fault is the one that the explanation names.

/** Pixel heights in a node's row, for its role and for each state below it. */
const roleHeight = 22;
const stateHeight = 20;

/** How much of a node's lane its link shows, before and after the anomaly. */
const aroundNs = 1.5e9;

/** Width that the times of a fault need, as a share of the axis. */
const timesRoom = 0.24;

type BandProps = {
  readonly band: FaultBand;
  readonly scale: readonly Stretch[];
  readonly isBlamed: boolean;
};

/** A fault with its times above it. Arrows show that it extends past the visible range. */
export function BandRow({ band, scale, isBlamed }: BandProps): VNode {
  const { to, kind, label } = band;
  const from = heldFrom(band);
  const before = from < (scale[0]?.from ?? 0) ? "◂ " : "";
  const after = to > (scale.at(-1)?.to ?? 0) ? " ▸" : "";
  const left = Math.min(placeOn(scale, from), 1 - timesRoom);
  return (
    <div class={`core-band ${isBlamed ? "blamed" : "other"}`}>
      <span class="name">
        <Link title={`Show ${label} on the timeline`} to={({ toFault }) => toFault(band)}>
          {label}
        </Link>
        <LogLink at={band.from} />
      </span>
      <span class="track">
        <span class="times" style={{ left: percent(left) }}>
          {before}
          {formatTimes(band)}
          {after}
        </span>
        <i class="band solid" style={{ ...stretch(scale, from, to), ...hueOf(kind) }} />
      </span>
    </div>
  );
}

type NodeProps = {
  readonly lane: NodeLane;
  /** When the node took part in the anomaly. */
  readonly at: number;
  readonly bands: readonly FaultBand[];
  readonly scale: readonly Stretch[];
};

/** A node's roles, with its faults below. */
export function NodeRow({ lane, at, bands, scale }: NodeProps): VNode {
  const shown = { from: Math.max(0, at - aroundNs), to: at + aroundNs };
  const spans = lane.roles.filter(({ from, to }) => isSeen(scale, from, to));
  const states = statesSeen(lane, scale, bands);
  const lanes = Math.max(
    0,
    ...states.map((span, place) => laneOf(span, states.slice(0, place)) + 1),
  );
  return (
    <div class="core-node">
      <span class="name">
        <Link to={({ toRange }) => toRange(shown)}>{nodeTitle(lane)}</Link>
        <LogLink at={at} node={lane.node} label="log" />
      </span>
      <span class="track" style={{ height: `${roleHeight + stateHeight * lanes}px` }}>
        {spans.map(({ from, to, role, term, ...span }) => (
          <i
            key={from}
            class={`role ${role}`}
            style={stretch(scale, from, to)}
            title={`${roleName({ ...span, role })}${term === null ? "" : `, term ${term}`}`}
          >
            <b>
              {role === "single"
                ? "the only node"
                : `${roleName({ ...span, role })}${term === null ? "" : ` · term ${term}`}`}
            </b>
          </i>
        ))}
        {states.map((span, place) => (
          <i
            key={`${span.fault} ${span.state} ${span.from}`}
            class={`state ${span.state}`}
            style={{
              ...stretch(scale, span.from, span.to),
              top: `${roleHeight + stateHeight * laneOf(span, states.slice(0, place))}px`,
            }}
            title={span.words}
          >
            <b>{span.words}</b>
          </i>
        ))}
      </span>
    </div>
  );
}

/** Concurrent states are stacked. */
function laneOf(span: StateSpan, before: readonly StateSpan[]): number {
  return before.filter(({ from, to }) => from < span.to && to > span.from).length;
}

/** Labels the boundaries between axis segments, and the duration of each gap. */
export function Axis({ scale }: { readonly scale: readonly Stretch[] }): VNode {
  const parts = scale.filter(({ isGap }) => !isGap);
  return (
    <div class="core-axis" aria-hidden="true">
      <span class="name">{parts.length > 1 && "time axis not to scale"}</span>
      <span class="track">
        {parts.map(({ from, to, left, width }) => (
          <span key={left} class="moments" style={{ left: percent(left), width: percent(width) }}>
            <span>{formatMoment(Math.max(0, from), 3)}</span>
            <span>{formatMoment(to, 3)}</span>
          </span>
        ))}
        {scale
          .filter(({ isGap }) => isGap)
          .map(({ from, to, left, width }) => (
            <span key={left} class="gap" style={{ left: percent(left), width: percent(width) }}>
              {!isByPosition() && formatTook(to - from)}
            </span>
          ))}
      </span>
    </div>
  );
}
