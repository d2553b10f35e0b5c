import { range, runMany } from "../../../run/execute/run-many.ts";
import {
  addTallies,
  cleanRunsNeeded,
  decidedRuns,
  noRuns,
  type Tally,
  withOutcome,
} from "../rate.ts";
import type { TrialResult } from "../trial.ts";
import type { Candidate, Policy } from "./policy.ts";

/**
 * How sure to be that a candidate has lost the failure, by round. A mistake only leaves the result larger, so the first round
 * prefers more candidates to more repeats.
 */
const confidences = [0.8, 0.95] as const;
/** The second round chooses at random, which is rarely worth many slow runs. */
const randomCandidates = 3;
/**
 * A cluster takes longer than this to start, so cutting further saves little. It would also leave a fault barely long enough for
 * a failover, and a slower machine or version would then pass although it has the bug.
 */
const shortestMs = 10_000;
/** A candidate is no use as a test once its undecided runs outnumber the others by this many. */
const undecidedLead = 2;
/** A run with more faults than this is rarely much shorter than the original. */
const groupFaultsMax = 6;

/** The policy for real clusters, where a run is slow and a failure recurs only at some rate. `measured` is from `repro`. */
export function dockerPolicy(measured: Tally | null): Policy {
  // The original run, its repeats, and the runs of accepted candidates. These are selected, so this rate is never reported.
  let known = withOutcome(measured ?? noRuns, "same");
  return {
    rounds: confidences.length,
    finalRuns: 5,
    choose,
    async stillFails({ seed, pass, round }, run) {
      const repeats = cleanRunsNeeded(known, confidences[round] ?? confidences[1]);
      // Less load is not worth a much rarer failure, and one failure can be luck.
      const needed = pass === "faults" ? 1 : 2;
      let tally = noRuns;
      let misses = 0;
      let last: TrialResult | null = null;
      const until = () =>
        tally.same === needed ||
        misses >= repeats ||
        tally.undecided >= decidedRuns(tally) + undecidedLead;
      await runMany(range(1), { until }, async () => {
        last = await run(seed);
        tally = withOutcome(tally, last.outcome);
        if (last.outcome === "same") misses = 0;
        else if (last.outcome !== "undecided") misses++;
      });
      if (tally.same < needed) return null;
      known = addTallies(known, tally);
      return last;
    },
  };
}

function choose(candidates: readonly Candidate[]): readonly Candidate[] {
  const worthwhile = candidates.filter(({ pass, size, round }) => {
    // The first round has ruled out a failure without faults, and other seeds would not change that.
    if (round > 0) return size.faults > 0;
    // Below three nodes, one fault takes the majority, so the same symptom may have a cause that the system never ruled out.
    if (pass === "nodes") return size.nodes >= 3 || size.faults === 0;
    if (pass === "duration") return size.durationMs >= shortestMs || size.faults === 0;
    return pass !== "tidy";
  });
  const [first, second, ...rest] = worthwhile;
  if (first !== undefined && first.round > 0) return worthwhile.slice(0, randomCandidates);
  if (first?.pass !== "faults" || first.size.faults > 0 || second === undefined) return worthwhile;
  // If the closest fault is not enough, the small subsets could use up the budget. A larger group secures a result first.
  const group = rest
    .filter(({ size }) => size.faults > 2 && size.faults <= groupFaultsMax)
    .sort((one, other) => other.size.faults - one.size.faults)
    .slice(0, 1);
  // Few failures need no fault, and ruling that out takes fewer runs once a candidate has shown the rate.
  return [...new Set([second, ...group, first, ...rest])];
}
