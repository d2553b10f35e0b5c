import type { Size } from "../../../../reports/store/diagnosis.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { range, runMany } from "../../../run/execute/run-many.ts";
import type { TrialResult } from "../trial.ts";
import type { Variation } from "./failing-run.ts";

// `shrink` tries smaller workloads, called candidates, in passes that each reduce one dimension. This file has the simulator's
// policy for running them, and `docker-policy.ts` has that for real clusters.

/** The default time for one failure. On a real cluster, a frequent failure takes about 16 runs of 30 to 60 s. */
export const budgetsMs = { simulated: 50_000, real: 900_000 } as const;

export type Candidate = Variation & {
  readonly seed: number;
  /** `tidy` removes options and other keys. */
  readonly pass: "faults" | "duration" | "nodes" | "clients" | "keys" | "tidy";
  /** The expected size. */
  readonly size: Size;
  /** Round 0 is systematic. Later rounds choose faults, times and seeds at random. */
  readonly round: number;
};

/** Decides how many runs a candidate gets. */
export type Policy = {
  /** Resolves to a run that failed in the same way, or null. `run` rejects when the search must stop. */
  stillFails(
    candidate: Candidate,
    run: (seed: number) => Promise<TrialResult>,
  ): Promise<TrialResult | null>;
  /** Filters and orders the candidates of one pass, which arrive boldest first. Default: all of them. */
  choose?(candidates: readonly Candidate[]): readonly Candidate[];
  /** The maximum number of rounds of the `faults` pass. */
  readonly rounds: number;
  /** How often the finished file is run. */
  readonly finalRuns: number;
};

/** How many seeds a candidate of the systematic round gets, because a changed workload may need another seed to fail. */
const seedsByPass = { faults: 2, duration: 3, nodes: 6, clients: 4, keys: 4, tidy: 2 } as const;

/** A simulated failure repeats exactly, so one failing seed is enough. */
export const simulatorPolicy: Policy = {
  rounds: Number.POSITIVE_INFINITY,
  finalRuns: 1,
  async stillFails({ seed, pass, round, change }, run) {
    const rng = createRng(seed).fork(change);
    let last: TrialResult | undefined;
    const until = () => last?.outcome === "same" || last?.error !== undefined;
    await runMany(range(1, round === 0 ? seedsByPass[pass] : 1), { until }, async (attempt) => {
      last = await run(attempt === 1 ? seed : rng.int(1, 99_999));
    });
    return last?.outcome === "same" ? last : null;
  },
};
