import t from "tap";
import { chanceOfAbsence } from "./chance-of-absence.ts";

t.test("the more frequent a finding was, the fewer clean runs show that it is gone", async (t) => {
  const runsNeeded = (seen: number, runs: number): number => {
    let without = 0;
    while (chanceOfAbsence(seen, runs, without) >= 0.05) without++;
    return without;
  };
  t.equal(chanceOfAbsence(3, 12, 0), 1);
  t.ok(Math.abs(chanceOfAbsence(1, 1, 1) - 0.25) < 1e-9);
  t.equal(runsNeeded(20, 20), 1);
  t.ok(runsNeeded(10, 20) <= 6, "half of the runs");
  t.ok(runsNeeded(1, 20) > 60, "one run of twenty");
});
