import t from "tap";
import type { SimSummary } from "../../../run/execute/sim-summary.ts";
import { summarize } from "./summary.ts";

function outcomeOf(seed: number, more: Partial<SimSummary>): SimSummary {
  return {
    seed,
    verdict: "valid",
    sentence: "",
    caughtBy: [],
    vacuous: [],
    stats: { virtualNs: 30e9, events: 1000, okOps: 100, elections: 3 },
    opsChecked: 120,
    faults: {},
    events: { reached: [], unreached: [], met: {} },
    simulationMs: 20,
    checkMs: 5,
    ...more,
  };
}

const vacuousRun = (seed: number, ...codes: string[]): SimSummary =>
  outcomeOf(seed, {
    verdict: "vacuous",
    vacuous: codes.map((code, at) => ({ code, reason: `reason ${at} of seed ${seed}` })),
  });

t.test("vacuous runs are grouped by code, most common first, with their seeds", async (t) => {
  const outcomes = [
    vacuousRun(9, "no-reads", "no-effect:disk"),
    outcomeOf(1, {}),
    vacuousRun(7, "no-effect:disk"),
    vacuousRun(6, "too-few-writes"),
    // An invalid run is reported as a failure, not as vacuous.
    { ...vacuousRun(2, "no-reads"), verdict: "invalid" as const },
  ];

  const { vacuous, verdicts } = summarize(outcomes, { jobs: 1, repeat: String });

  t.equal(verdicts.vacuous, 3);
  t.same(vacuous, [
    { code: "no-effect:disk", reason: "reason 0 of seed 7", runs: 2, seeds: [7, 9] },
    { code: "too-few-writes", reason: "reason 0 of seed 6", runs: 1, seeds: [6] },
    { code: "no-reads", reason: "reason 0 of seed 9", runs: 1, seeds: [9] },
  ]);
});

t.test("a run counts once for a code, even if several faults have it", async (t) => {
  const outcomes = [vacuousRun(3, "no-effect:clog", "no-effect:clog")];

  const { vacuous } = summarize(outcomes, { jobs: 1, repeat: String });

  t.same(vacuous, [{ code: "no-effect:clog", reason: "reason 0 of seed 3", runs: 1, seeds: [3] }]);
});
