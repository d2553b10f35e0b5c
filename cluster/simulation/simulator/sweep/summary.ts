import type { Verdict } from "porcupine-ts";
import { sumFaults } from "../../../../reports/campaign/fault-counts.ts";
import {
  type UnreachedEvents,
  unreachedEvents,
} from "../../../../reports/campaign/unreached-events.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { SeedResult, SimSummary } from "../../../run/execute/sim-summary.ts";

export type SweepFailure = {
  readonly seed: number;
  readonly verdict: Verdict | "error";
  readonly sentence: string;
  readonly caughtBy: readonly string[];
  readonly repeat: string;
};

/** Runs that proved nothing for the same reason; a run may have several. */
type SweepVacuity = {
  /** Identifies the reason, such as `no-effect:disk` or `too-few-writes`. */
  readonly code: string;
  /** The reason as the first of these seeds reported it. */
  readonly reason: string;
  readonly runs: number;
  readonly seeds: readonly number[];
};

/** What `whitewater sim --json` prints. */
export type SweepSummary = {
  readonly runs: number;
  readonly virtualSeconds: number;
  /** The time for the simulations with their invariant checks, summed over all jobs. */
  readonly wallSeconds: number;
  /** Virtual seconds per wall-clock second on one core. */
  readonly speedup: number;
  /** The time for the history checks, summed over all jobs. */
  readonly checkSeconds: number;
  readonly events: number;
  readonly okOps: number;
  readonly opsChecked: number;
  readonly elections: number;
  readonly faults: Readonly<Record<string, Record<"injected" | "effective" | "runs", number>>>;
  readonly coverage: UnreachedEvents;
  readonly jobs: number;
  readonly verdicts: Readonly<Record<Verdict | "error", number>>;
  readonly failures: readonly SweepFailure[];
  /** The most common reason is first. */
  readonly vacuous: readonly SweepVacuity[];
  /** Present only if the sweep was interrupted before it had run all requested seeds. */
  readonly interrupted?: true;
};

/** Adds up the outcomes of a sweep, in the order of their seeds. */
export function summarize(
  outcomes: readonly SeedResult[],
  { jobs, repeat }: { readonly jobs: number; readonly repeat: (seed: number) => string },
): SweepSummary {
  const all = [...outcomes].sort((a, b) => a.seed - b.seed);
  const finished = all.filter((outcome): outcome is SimSummary => !("error" in outcome));
  const sum = (of: (outcome: SimSummary) => number): number =>
    finished.reduce((total, outcome) => total + of(outcome), 0);
  const virtualSeconds = sum(({ stats }) => stats.virtualNs) / 1e9;
  const wallSeconds = sum(({ simulationMs }) => simulationMs) / 1000;
  const verdicts = { valid: 0, invalid: 0, unknown: 0, vacuous: 0, error: 0 };
  for (const outcome of all) verdicts["error" in outcome ? "error" : outcome.verdict] += 1;
  return {
    runs: all.length,
    virtualSeconds: rounded(virtualSeconds),
    wallSeconds: rounded(wallSeconds),
    speedup: wallSeconds === 0 ? 0 : Math.round(virtualSeconds / wallSeconds),
    checkSeconds: rounded(sum(({ checkMs }) => checkMs) / 1000),
    events: sum(({ stats }) => stats.events),
    okOps: sum(({ stats }) => stats.okOps),
    opsChecked: sum(({ opsChecked }) => opsChecked),
    elections: sum(({ stats }) => stats.elections),
    faults: faultsOf(finished),
    coverage: unreachedEvents(finished.map(({ events }) => events)),
    jobs,
    verdicts,
    failures: all.flatMap((outcome) => failureOf(outcome, repeat)),
    vacuous: sumVacuous(finished),
  };
}

/** Returns the failure of a run, or nothing if the run is valid or vacuous. */
export function failureOf(outcome: SeedResult, repeat: (seed: number) => string): SweepFailure[] {
  const { seed } = outcome;
  if ("error" in outcome) {
    return [
      { seed, verdict: "error", sentence: outcome.error, caughtBy: [], repeat: repeat(seed) },
    ];
  }
  const { verdict, sentence, caughtBy } = outcome;
  if (verdict === "valid" || verdict === "vacuous") return [];
  return [{ seed, verdict, sentence, caughtBy, repeat: repeat(seed) }];
}

function faultsOf(outcomes: readonly SimSummary[]): SweepSummary["faults"] {
  const all = outcomes.map(({ faults }) => faults);
  const sums = Object.entries(sumFaults(all)).map(([kind, { injected, effective }]) => {
    const runs = all.filter((faults) => faults[kind]?.injected).length;
    return [kind, { injected, effective, runs }] as const;
  });
  return Object.fromEntries(sums.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function sumVacuous(outcomes: readonly SimSummary[]): SweepVacuity[] {
  const all = outcomes.flatMap(({ seed, verdict, vacuous }) =>
    verdict === "vacuous" ? vacuous.map((one) => ({ ...one, seed })) : [],
  );
  const sums = groupBy(all, ({ code }) => code).map((same) => {
    const seeds = [...new Set(same.map(({ seed }) => seed))];
    return { code: same[0].code, reason: same[0].reason, seeds, runs: seeds.length };
  });
  return sums.sort((one, other) => other.runs - one.runs);
}

function rounded(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
