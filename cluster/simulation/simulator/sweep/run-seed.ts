import type { Op } from "porcupine-ts";
import { formatOp } from "porcupine-ts/internal";
import { toStoredName } from "../../../../nemesis/stored-names.ts";
import { eventCoverageOf } from "../../../../reports/campaign/event-coverage.ts";
import { countFaults } from "../../../../reports/campaign/fault-counts.ts";
import { createFigureReader } from "../../../../reports/campaign/history-figures.ts";
import { timesOf } from "../../../run/execute/anomaly-times.ts";
import {
  failedCheckers,
  type SimDetails,
  type SimOptions,
  type SimSummary,
} from "../../../run/execute/sim-summary.ts";
import type { DriverResult } from "../../../run/run-request.ts";
import { countOutcomes } from "../../../run/verdict/explain/explain-run.ts";
import type { Judged } from "../../../run/verdict/explain/judged.ts";
import { simulateAndCheck } from "../check-simulated.ts";
import { Comparison, isRepeatable, repeat } from "../compare-runs.ts";
import type { SimPlan } from "../sim-plan.ts";
import type { Simulated } from "../simulate.ts";

/** Runs and checks one seed of a sweep, without writing files. Throws a `DivergenceError` if its repetitions differ. */
export function runSeed(
  plan: SimPlan,
  seed: number,
  { repeats, hasDetails }: SimOptions = {},
): SimSummary {
  const startMs = performance.now();
  let simulationMs = 0;
  const { simulated, judged } = simulateAndCheck(plan, seed, () => {
    simulationMs = performance.now() - startMs;
  });
  const checkMs = performance.now() - startMs - simulationMs;
  const { verdict, sentence, vacuous, vacuousCodes = [], checks } = judged;
  const isFailure = verdict === "invalid" || verdict === "unknown";
  const isRepeated = repeats === "all" || (repeats === "failures" && isFailure);
  if (isRepeated && isRepeatable(plan, checks)) verify(plan, seed, simulated);
  const untilNs = judged.checkedUntilNs ?? Number.POSITIVE_INFINITY;
  const { ok, fail, info } = countOutcomes(simulated.load.ops.filter(({ time }) => time < untilNs));
  const kinds = plan.system.events ?? [];
  const records = simulated.load.records.map((one) => ({ ...one, fault: toStoredName(one.fault) }));
  return {
    seed,
    verdict,
    sentence,
    caughtBy: failedCheckers(checks),
    vacuous: vacuous.map((reason, at) => ({ code: vacuousCodes[at] ?? reason, reason })),
    stats: simulated.stats,
    opsChecked: ok + fail + info,
    faults: countFaults(records),
    events: eventCoverageOf(kinds, simulated.bursts, records),
    simulationMs,
    checkMs,
    ...(hasDetails && { details: detailsOf(simulated, judged) }),
  };
}

function detailsOf(simulated: Simulated, judged: Judged): SimDetails {
  const { ops, nodes } = simulated.load;
  const reader = createFigureReader();
  for (const op of ops) reader.push(op);
  return {
    ...figuresOf(simulated),
    judged,
    nodes,
    figures: reader.figures(),
    turns: simulated.turns,
    loadStartNs: ops[0]?.time ?? 0,
    anomalyTimes: judged.checks.flatMap(({ anomalies }) =>
      anomalies.map((one) => timesOf(one, (index) => spanOf(index, ops))),
    ),
  };
}

function spanOf(invocation: number, ops: readonly Op[]) {
  const call = ops.find(({ index }) => index === invocation);
  const end = ops.find(({ index, process }) => process === call?.process && index > invocation);
  return { call: call?.time, return: end?.time };
}

/** Returns the run's duration in virtual time, and its provenance. */
export function figuresOf({
  stats,
}: Simulated): Required<Pick<DriverResult, "durationMs" | "provenance">> {
  const { virtualNs, events, elections } = stats;
  return {
    durationMs: Math.round(virtualNs / 1e6),
    provenance: { time: "virtual", events: String(events), elections: String(elections) },
  };
}

/** Compares the checked run with two repetitions that keep traces, as the command that reproduces the run does. */
function verify(plan: SimPlan, seed: number, judged: Simulated): void {
  const comparison = new Comparison(seed);
  const first = comparison.next();
  for (const op of judged.load.ops) first.history(formatOp(op));
  repeat(plan, seed, comparison).assertSame();
  repeat(plan, seed, comparison).assertSame();
}
