import t from "tap";
import { isStarved, overloadOf } from "./overload.ts";

const idle = { pressurePercent: 5, stealPercent: 0, lagMs: 1, stalledPercent: 0 };
const starved = { ...idle, pressurePercent: 98, lagMs: 150 };

t.test("starvation needs contention and an effect on the run", async (t) => {
  for (const [figures, expected, why] of [
    [{ pressurePercent: 99 }, false, "the run itself uses all cores"],
    [{ lagMs: 80 }, false, "this process is busy with its own work"],
    [starved, true, "late timers under pressure"],
    [{ pressurePercent: 99, stalledPercent: 30 }, true, "only the nodes wait"],
    [{ pressurePercent: undefined, lagMs: 80 }, true, "a kernel without pressure figures"],
    [{ stealPercent: 60 }, true, "a busy hypervisor"],
  ] as const)
    t.equal(isStarved({ ...idle, ...figures } as never), expected, why);
});

t.test("overload explains only what a faster machine would change, and no anomaly", async (t) => {
  const ops = [{ process: "nemesis", f: "stall", time: 2e9, value: { ms: 900 } }];
  const isCause = (verdict: string, load: object, rest = {}) => {
    const run = { load: { ops: [], shortage: starved, ...load } };
    const evaluation = { run, verdict, checks: [], gaps: [], ...rest };
    return overloadOf(evaluation as never).overload?.isCause;
  };
  const timedOut = { checks: [{ verdict: "unknown", tookMs: 60_000, anomalies: [] }] };
  const undecided = (checker: string) => ({
    checks: [{ checker, verdict: "unknown", tookMs: 2, anomalies: [] }],
  });
  t.ok(isCause("unknown", { ops, shortage: idle }, undecided("recovery")));
  t.ok(isCause("unknown", {}, timedOut));
  const behind = { process: "nemesis", f: "last-round", value: { isBehind: true } };
  t.notOk(isCause("unknown", { ops: [...ops, behind] }, undecided("recovery")), "a slow system");
  t.notOk(isCause("unknown", { ops }, undecided("throws.mjs")));
  t.notOk(isCause("unknown", { ops, hasLiveAnomaly: true }, timedOut));
  t.notOk(isCause("invalid", { ops }, { gaps: [{ speed: "too-little" }] }));
  t.notOk(isCause("vacuous", { ops }, { gaps: [{ code: "no-check" }] }));
});
