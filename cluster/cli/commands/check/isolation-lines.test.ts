import type { Dependency, IsolationAnomaly } from "porcupine-ts";
import t from "tap";
import { isolationLines } from "./isolation-lines.ts";

const edge = (reason: string): Dependency => ({ from: 0, to: 2, kind: "ww", reason });

t.test("an argument is nested as it was made: forced orders, then both cases", async (t) => {
  const forced = [{ order: edge("A"), otherwise: [edge("a1"), edge("a2")] }];
  const isolation: IsolationAnomaly = {
    name: "G2-item",
    title: "write skew",
    effect: "none",
    excludes: [],
    transactions: [{ index: 0, process: 1, outcome: "ok", operations: [["w", 1, 2]] }],
    cycle: [],
    forced,
    cases: [
      { assumed: edge("B"), forced: [], cycle: [edge("b")], cases: [] },
      { assumed: edge("C"), forced, cycle: [edge("c")], cases: [] },
    ],
  };
  const opposite = "A. The opposite order would close this cycle:";
  t.same(isolationLines(isolation, { why: [], isExplained: false, placeOf: () => "" }), [
    "T0  client 1, ok: w 1 2",
    ...[opposite, "  a1.", "  a2."],
    "Two writes can be in either order, and both orders fail.",
    ...["Case 1: B.", "  b."],
    ...["Case 2: C.", `  ${opposite}`, "    a1.", "    a2.", "  That leaves this cycle:", "    c."],
    "Typical effect: none.",
  ]);
});
