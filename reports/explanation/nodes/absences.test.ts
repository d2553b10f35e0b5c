import t from "tap";
import { faultBands } from "../../nodes/fault-bands.ts";
import type { FaultResult } from "../../result.ts";
import { absences } from "./absences.ts";

const second = 1e9;

function fault(name: string, from: number, to: number, effect: object): FaultResult {
  return {
    id: `${name}-${from}`,
    fault: name,
    targets: [],
    detail: {},
    effect,
    injectedAt: from * second,
    healedAt: to * second,
    effective: true,
    evidence: "",
    skipped: null,
  };
}

t.test("nodes with the same outage are grouped, and the longest outage comes first", async (t) => {
  const bands = faultBands(
    [
      fault("kill", 2, 6, { down: ["n1", "n4"] }),
      fault("pause", 5, 9, { paused: ["n2"] }),
      fault("kill", 9, 10, { down: ["n3"] }),
      fault("clock", 2, 9, { skewed: [{ node: "n5", setting: { offsetMs: 1, rate: 1 } }] }),
    ],
    20 * second,
  );
  const told = absences(bands, { from: 3 * second, to: 8 * second });
  t.same(
    told.map(({ clause }) => clause),
    ["n1, n4 were down from 2.0 s to 6.0 s", "n2 was paused from 5.0 s to 9.0 s"],
  );
});
