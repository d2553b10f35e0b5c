import t from "tap";
import { was } from "../../nodes/effect-words.ts";
import type { FaultBand, NodeEffect } from "../../nodes/fault-bands.ts";
import type { NodeLane, StateSpan } from "../../nodes/node-lanes.ts";
import { coreScale } from "./core-scale.ts";
import { statesSeen } from "./core-states.ts";

/** The scale covers one second, and times are in hundredths of it. */
const scale = coreScale([{ from: 0, to: 1e9 }]);

function seen(...spans: readonly (readonly [StateSpan["state"], number, number, string])[]) {
  const states = spans.map(([state, from, to], at) => ({
    state,
    from: from * 1e7,
    to: to * 1e7,
    fault: `f-${at}`,
  }));
  const bands = spans.map(([state, from, to, participle], at) => ({
    id: `f-${at}`,
    kind: "partition",
    label: "",
    targets: [],
    effective: true,
    from,
    to,
    touched: [{ node: "n1", state: state as NodeEffect["state"], ...was(participle) }],
  })) satisfies FaultBand[];
  const lane: NodeLane = { node: "n1", roles: [], states, goneFrom: null, commits: [] };
  return statesSeen(lane, scale, bands).map(({ from, to, words }) => [from / 1e7, to / 1e7, words]);
}

t.test("equal effects of two faults merge, but cuts from different peers do not", async (t) => {
  t.same(seen(["down", 0, 50, ""], ["down", 50, 80, ""]), [[0, 80, "down"]]);
  t.same(seen(["cut", 0, 50, "cut off from n2"], ["cut", 50, 80, "isolated"]), [
    [0, 50, "cut off from n2"],
    [50, 80, "isolated"],
  ]);
  t.same(seen(["cut", 0, 50, "isolated"], ["cut", 40, 80, "isolated"]), [[0, 80, "isolated"]]);
});

t.test("a partial cut is hidden while the node is fully cut off", async (t) => {
  t.same(seen(["partly-cut", 0, 60, "cut off from n2"], ["cut", 40, 80, "isolated"]), [
    [0, 40, "cut off from n2"],
    [40, 80, "isolated"],
  ]);
  t.same(seen(["down", 200, 300, ""], ["slow", 0, 50, ""]), [], "at another time, or not drawn");
});
