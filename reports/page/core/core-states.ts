import type { FaultBand } from "../../nodes/fault-bands.ts";
import type { NodeLane, StateSpan } from "../../nodes/node-lanes.ts";
import { isSeen, type Stretch } from "./core-scale.ts";

// Chooses and labels the node states in the drawing of an anomaly. A node is `cut` if a partition separates it from more than
// half of the other nodes involved, and otherwise `partly-cut`.

/** A node's state with its label. */
export type StateText = StateSpan & { readonly words: string };

/** The other states appear among the faults above. */
const statesDrawn: ReadonlySet<StateSpan["state"]> = new Set([
  "cut",
  "partly-cut",
  "paused",
  "down",
  "retired",
  "exited",
]);

/** The faults' effects on a node in the visible range. Equal effects that touch are merged into one span. */
export function statesSeen(
  lane: NodeLane,
  scale: readonly Stretch[],
  bands: readonly FaultBand[],
): StateText[] {
  const isDrawn = ({ from, to }: StateSpan): boolean => isSeen(scale, from, to);
  // Filter before merging too, so that the label comes from a fault in the visible range.
  const seen = lane.states.filter((span) => statesDrawn.has(span.state) && isDrawn(span));
  return united(seen.map((span) => ({ ...span, words: wordsOf(span, lane.node, bands) }))).filter(
    isDrawn,
  );
}

/** For a cut, names the lost peers. Otherwise returns only the state. */
function wordsOf({ state, fault }: StateSpan, node: string, bands: readonly FaultBand[]): string {
  if (state !== "cut" && state !== "partly-cut") return state;
  const touched = bands.find(({ id }) => id === fault)?.touched ?? [];
  const cut = touched.find((effect) => effect.node === node && effect.state === state);
  return cut?.participle ?? cut?.clause ?? state;
}

function united(states: readonly StateText[]): StateText[] {
  const spans: StateText[] = [];
  for (const span of states.toSorted((a, b) => a.from - b.from)) {
    // Adjacent cuts each name their own lost peers.
    const at = spans.findIndex(
      ({ state, words, to }) => state === span.state && words === span.words && to >= span.from,
    );
    const met = spans[at];
    if (met === undefined) spans.push(span);
    else spans[at] = { ...met, to: Math.max(met.to, span.to) };
  }
  const cuts = spans.filter(({ state }) => state === "cut");
  const cutShort = spans.map((span) => {
    // Once a node is fully cut off, a partial cut adds no information.
    const cut = cuts.find(({ from, to }) => from < span.to && to > span.from);
    return span.state === "partly-cut" && cut !== undefined
      ? { ...span, to: Math.max(span.from, cut.from) }
      : span;
  });
  return cutShort.filter(({ from, to }) => to > from);
}
