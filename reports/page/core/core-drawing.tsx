import type { VNode } from "preact";
import type { Focus, FocusOperation } from "../../explanation/anomaly-view.ts";
import { letterOf } from "../../explanation/core/core-orders.ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { NodeLane } from "../../nodes/node-lanes.ts";
import { hasRealTime } from "../../wording/notation.ts";
import { momentOf } from "../timeline/model/opening-view.ts";
import { Axis, BandRow, NodeRow } from "./core-around.tsx";
import { Arrows } from "./core-arrows.tsx";
import { CoreKey } from "./core-key.tsx";
import { CoreRow } from "./core-row.tsx";
import { layoutOf } from "./core-rows.ts";
import { coreScale, isSeen, type Stretch } from "./core-scale.ts";

const bandsMax = 3;

export type CoreProps = {
  readonly focus: Focus;
  readonly bands: readonly FaultBand[];
  readonly nodes: readonly NodeLane[];
  readonly selected: number | null;
  readonly onSelect: (index: number) => void;
};

/**
 * Draws an anomaly's core, the few operations that show it, in real time and one per row. The faults (`bands`) are behind them,
 * and the nodes' roles are below.
 */
export function CoreDrawing(props: CoreProps): VNode | null {
  const { focus, selected, onSelect } = props;
  const core = coreOf(focus);
  if (core.length === 0) return null;
  const scale = scaleOf(core);
  const rows = layoutOf(core, scale);
  const names = nodesOf(focus, core);
  const bands = bandsNear(props.bands, scale, names, focus.fault);
  const blamed = bands.filter(({ id }) => id === focus.fault);
  const lanes = props.nodes.filter(({ node, roles }) => names.includes(node) && roles.length > 0);
  // A lost write can be noticed a minute after the node that lost it had its part.
  const momentOn = (name: string) =>
    core.findLast(({ node, copies }) => node === name || copies.some(({ to }) => to === name))
      ?.call ?? momentOf(focus);
  const hasRequests = core.some(({ copies }) => copies[0]?.request !== undefined);
  return (
    <div class={hasRequests ? "core wordy" : "core"}>
      {bands.map((band) => (
        <BandRow key={band.id} band={band} scale={scale} isBlamed={band.id === focus.fault} />
      ))}
      <ol class="core-operations">
        <li class="arrows" aria-hidden="true">
          <span />
          {focus.class !== "stuck" && hasRealTime() && <Arrows rows={rows} scale={scale} />}
        </li>
        {rows.map((row, place) => (
          <CoreRow
            key={row.operation.index}
            row={row}
            letter={letterOf(place)}
            scale={scale}
            bands={blamed}
            isSelected={row.operation.index === selected}
            onSelect={onSelect}
          />
        ))}
      </ol>
      {lanes.map((lane) => (
        <NodeRow
          key={lane.node}
          lane={lane}
          at={momentOn(lane.node)}
          bands={props.bands}
          scale={scale}
        />
      ))}
      <Axis scale={scale} />
      <CoreKey
        rows={rows}
        lanes={lanes}
        scale={scale}
        tint={blamed[0]?.kind}
        isStuck={focus.class === "stuck"}
      />
    </div>
  );
}

/** Excludes operations that merely ran at the same time. */
function coreOf(focus: Focus): FocusOperation[] {
  return focus.operations.filter(({ part }) => part !== "context");
}

/** How far the axis extends past the last grant of a lock, as a share of the time before it. */
const heldShare = 0.4;

/** Covers all operations, and enough of the locks' holding times to show their overlap. */
function scaleOf(core: readonly FocusOperation[]): Stretch[] {
  const first = Math.min(...core.map(({ call }) => call));
  const end = Math.max(...core.map((operation) => operation.return ?? operation.call));
  const heldUntil = end + heldShare * (end - first);
  return coreScale(
    core.flatMap(({ call, return: returned, held }) => [
      { from: call, to: returned ?? end },
      ...(held === null
        ? []
        : [{ from: held.from, to: Math.min(held.to ?? heldUntil, heldUntil) }]),
    ]),
  );
}

/** The nodes that responded or received an attempt, and the real leader if a deposed leader responded. */
function nodesOf({ serving }: Focus, core: readonly FocusOperation[]): string[] {
  const names = core.flatMap(({ node, copies }) => [node ?? [], copies.map(({ to }) => to)].flat());
  const successor = serving?.successor?.node;
  return [...new Set([...names, ...(successor === undefined ? [] : [successor])])];
}

/** The fault that the summary names comes first, then faults on the nodes that responded. */
function bandsNear(
  bands: readonly FaultBand[],
  scale: readonly Stretch[],
  nodes: readonly string[],
  blamed: string | null,
): FaultBand[] {
  const near = bands.filter(
    ({ id, from, to, effective }) =>
      id === blamed || (isSeen(scale, from, to) && effective !== false),
  );
  const weight = ({ id, touched }: FaultBand) => {
    if (id === blamed) return 0;
    return touched.some(({ node }) => nodes.includes(node)) ? 1 : 2;
  };
  return near.sort((a, b) => weight(a) - weight(b) || b.from - a.from).slice(0, bandsMax);
}
