import { formatOp, type Verdict } from "porcupine-ts";
import { type EventCoverage, eventCoverageOf } from "../../../reports/campaign/event-coverage.ts";
import { InputError } from "../../interfaces/errors.ts";
import { countOutcomes } from "../../run/verdict/explain-run.ts";
import { simulateAndCheck } from "../check-simulated.ts";
import { Comparison, repeat } from "../compare-runs.ts";
import type { SimPlan } from "../sim-plan.ts";
import type { Simulated, SimulatedStats } from "../simulate.ts";

/** The result that a sweep keeps for one run, as plain JSON. */
export type SeedOutcome = {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly sentence: string;
  /** The checkers that reported `invalid`, in order. */
  readonly caughtBy: readonly string[];
  /** The reasons why the run proved nothing, each with a stable code. Empty if it is not vacuous. */
  readonly vacuous: readonly { readonly code: string; readonly reason: string }[];
  readonly stats: SimulatedStats;
  /** The number of operations whose outcomes were checked. */
  readonly opsChecked: number;
  /** For each kind of fault, how many instances were injected and how many had an observed effect. */
  readonly faults: Readonly<Record<string, FaultCount>>;
  readonly events: EventCoverage;
  /** Wall-clock milliseconds for the simulation with its invariant checks, and for the history checks. */
  readonly simulationMs: number;
  readonly checkMs: number;
};

/** A run that ended with an internal error, or that differed from its repetition. */
export type SeedError = { readonly seed: number; readonly error: string };

export type SeedResult = SeedOutcome | SeedError;

export type FaultCount = { readonly injected: number; readonly effective: number };

/** Which runs are repeated twice and compared. */
export type Repeats = "none" | "failures" | "all";

/** Runs and checks one seed. An internal error fails only that seed. */
export function simulateSeed(plan: SimPlan, seed: number, repeats: Repeats): SeedResult {
  try {
    return runSeed(plan, seed, repeats);
  } catch (error) {
    if (error instanceof InputError) throw error;
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { seed, error: reason };
  }
}

/** Runs and checks one seed. Throws a `DivergenceError` if its repetitions differ. */
export function runSeed(plan: SimPlan, seed: number, repeats: Repeats): SeedOutcome {
  const startMs = performance.now();
  let simulationMs = 0;
  const { simulated, judged } = simulateAndCheck(plan, seed, () => {
    simulationMs = performance.now() - startMs;
  });
  const checkMs = performance.now() - startMs - simulationMs;
  const { verdict, sentence, vacuous, vacuousCodes = [], checks } = judged;
  const isFailure = verdict === "invalid" || verdict === "unknown";
  if (repeats === "all" || (repeats === "failures" && isFailure)) verify(plan, seed, simulated);
  const untilNs = judged.checkedUntilNs ?? Number.POSITIVE_INFINITY;
  const { ok, fail, info } = countOutcomes(simulated.load.ops.filter(({ time }) => time < untilNs));
  const kinds = plan.subject.events ?? [];
  return {
    seed,
    verdict,
    sentence,
    caughtBy: checks.filter((check) => check.verdict === "invalid").map(({ checker }) => checker),
    vacuous: vacuous.map((reason, at) => ({ code: vacuousCodes[at] ?? reason, reason })),
    stats: simulated.stats,
    opsChecked: ok + fail + info,
    faults: countFaults(simulated),
    events: eventCoverageOf(kinds, simulated.bursts, simulated.load.records),
    simulationMs,
    checkMs,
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

function countFaults({ load }: Simulated): Record<string, FaultCount> {
  const counts: Record<string, FaultCount> = {};
  for (const { fault, injectedAt, effective } of load.records) {
    const { injected, effective: seen } = counts[fault] ?? { injected: 0, effective: 0 };
    counts[fault] = {
      injected: injected + (injectedAt === null ? 0 : 1),
      effective: seen + (effective === true ? 1 : 0),
    };
  }
  return counts;
}
