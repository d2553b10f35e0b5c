import t from "tap";
import { FaultIds } from "../../../nemesis/plan/fault-ids.ts";
import { planFaults } from "../../../nemesis/plan/plan-faults.ts";
import { parseNemesis } from "../../../workloads/src/reader/convert-nemesis.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { scheduleOf } from "./faults.ts";

const spec = parseNemesis(scheduleOf(["partition"], 5, 10_000));
const plan = (durationMs: number, seed: number) =>
  planFaults(spec, durationMs, createRng(seed), new FaultIds());

t.test("partitions and their gaps are uniform from 0 to twice the interval", async (t) => {
  const windows = plan(20_000_000, 1);
  const lengths = windows.map(({ fromMs, untilMs }) => untilMs - fromMs);
  const gaps = windows.slice(1).map(({ fromMs }, at) => fromMs - Number(windows[at]?.untilMs));
  t.equal(windows[0]?.fromMs, 0);
  for (const times of [lengths, gaps]) {
    const errors = times
      .sort((a, b) => a - b)
      .map((ms, at) => Math.abs(ms / 20_000 - at / times.length));
    t.ok(Math.max(...errors) < 0.052, "the Kolmogorov-Smirnov test passes at the 1% level");
  }
});

// Exactly n changes follow the first with the probability n/(n+1)!, and the sum over the even n is 1/e.
t.test("1/e of the loads of challenge 3c end during a partition", async (t) => {
  const ends = Array.from({ length: 2000 }, (_, seed) => plan(20_000, seed).at(-1)?.untilMs);
  const share = ends.filter((ms) => ms === 20_000).length / ends.length;
  t.ok(Math.abs(share - 1 / Math.E) < 0.03, `${share}`);
});
