// Shrinking tries smaller versions of a failing test, called candidates, and keeps each one that still fails in the same way.
// On a real cluster, a run takes about a minute, and a failure recurs only in some runs. This policy therefore decides which
// candidates are worth their time (`choose`), and how often each must run before it is kept or dropped (`stillFails`).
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
 * How sure to be that a candidate no longer fails before it is dropped, in the systematic round and in the random round. A
 * mistake only leaves the result larger, so the systematic round prefers more candidates to more repeats.
 */
const confidences = [0.8, 0.95] as const;

/** The policy for real clusters. `measured` counts how often the unchanged test failed in `repro`. */
export function dockerPolicy(measured: Tally | null): Policy {
  // How often the failure recurs: in the original run, its repeats, and the runs of the candidates that were kept. Those were
  // selected for failing, so this rate is never reported.
  let rate = withOutcome(measured ?? noRuns, "same");
  return {
    rounds: confidences.length,
    finalRuns: 5,
    choose,
    async stillFails({ seed, pass, round }, run) {
      const found = await repeat(() => run(seed), {
        // Less load is not worth a much rarer failure, and one failure can be luck. Fewer faults are always worth it.
        keepAfterFailures: pass === "faults" ? 1 : 2,
        dropAfterMisses: cleanRunsNeeded(rate, confidences[round] ?? confidences[1]),
      });
      if (found === null) return null;
      rate = addTallies(rate, found.tally);
      return found.failure;
    },
  };
}

/** A candidate is no use as a test once its undecided runs outnumber the others by this many. */
const undecidedLead = 2;

/**
 * Runs a candidate until it can be kept, and returns its last failure, or null if it is dropped. A miss is a run that passed or
 * failed in another way. Only misses in a row count.
 */
async function repeat(
  run: () => Promise<TrialResult>,
  limits: { readonly keepAfterFailures: number; readonly dropAfterMisses: number },
): Promise<{ readonly failure: TrialResult; readonly tally: Tally } | null> {
  let tally = noRuns;
  let misses = 0;
  while (misses < limits.dropAfterMisses && tally.undecided < decidedRuns(tally) + undecidedLead) {
    const result = await run();
    tally = withOutcome(tally, result.outcome);
    if (tally.same === limits.keepAfterFailures) return { failure: result, tally };
    if (result.outcome === "same") misses = 0;
    else if (result.outcome !== "undecided") misses++;
  }
  return null;
}

/** Random candidates are rarely worth many slow runs. */
const randomCandidatesMax = 3;

/** The candidates all belong to the same pass and round. */
function choose(candidates: readonly Candidate[]): readonly Candidate[] {
  const worthwhile = candidates.filter(isWorthRunning);
  const [first] = worthwhile;
  if (first === undefined) return [];
  if (first.round > 0) return worthwhile.slice(0, randomCandidatesMax);
  return first.pass === "faults" ? likeliestFirst(worthwhile) : worthwhile;
}

/**
 * A cluster takes longer than this to start, so cutting further saves little. It would also leave a fault barely long enough for
 * a failover, and a slower machine or version would then pass although it has the bug.
 */
const shortestMs = 10_000;

function isWorthRunning({ pass, size, round }: Candidate): boolean {
  const hasFaults = size.faults > 0;
  // The systematic round has ruled out a failure without faults, and other seeds would not change that.
  if (round > 0) return hasFaults;
  // Below three nodes, one fault takes the majority, so the same symptom may have a cause that the system never ruled out.
  if (pass === "nodes") return size.nodes >= 3 || !hasFaults;
  if (pass === "duration") return size.durationMs >= shortestMs || !hasFaults;
  // Removing an option does not make the test shorter.
  return pass !== "tidy";
}

/** A run with more faults than this is rarely much shorter than the original. */
const groupFaultsMax = 6;

/** Reorders the candidates of `systematicFaults`, which begin with no fault at all, and then the one closest to the anomaly. */
function likeliestFirst(candidates: readonly Candidate[]): readonly Candidate[] {
  const [withoutFaults, closest, ...others] = candidates;
  if (withoutFaults?.size.faults !== 0 || closest === undefined) return candidates;
  // If the closest fault is not enough, the small subsets could use up the budget. A larger group secures a result first.
  const largestGroup = others
    .filter(({ size }) => size.faults > 2 && size.faults <= groupFaultsMax)
    .sort((one, other) => other.size.faults - one.size.faults)
    .slice(0, 1);
  const rest = others.filter((one) => !largestGroup.includes(one));
  // Few failures need no fault, and ruling that out takes fewer runs once a candidate has shown the rate.
  return [closest, ...largestGroup, withoutFaults, ...rest];
}
