import { driverTraits } from "../../../../reports/drivers.ts";
import type { ShrinkSummary, Size } from "../../../../reports/store/diagnosis.ts";
import { durationIn } from "../../../../workloads/src/yaml/units.ts";
import { type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { noTimes } from "../../../run/execute/anomaly-times.ts";
import type { Failure } from "../failure.ts";
import { allRuns, noRuns, type Tally, withOutcome } from "../rate.ts";
import type { RunCandidate, TrialResult } from "../trial.ts";
import { type FailingRun, isListed, sizeOf, type Variation } from "./failing-run.ts";
import { randomFaults, recordedFaults, systematicFaults } from "./fault-candidates.ts";
import { loadPasses } from "./load-candidates.ts";
import type { Candidate, Policy } from "./policy.ts";

// The search of `whitewater shrink`. It tries smaller workloads, called candidates, and continues from each one that still fails
// in the same way. Each pass reduces one dimension: first the faults, then the duration, nodes, clients, keys and options. Round
// 0 of a pass is systematic. Only the faults get later rounds, which are random.

export type ShrinkProgress = Pick<TrialResult, "outcome" | "reason"> & {
  readonly runs: number;
  readonly change: string;
  readonly best: Size;
};

export type ShrinkOptions = {
  readonly failure: Failure;
  /** A smaller workload that an earlier search could not confirm. It is the first candidate. */
  readonly unconfirmed?: Mapping | null;
  readonly trial: RunCandidate;
  readonly policy: Policy;
  /** Includes the time that the policy's final runs will need. */
  readonly budgetMs: number;
  readonly signal?: AbortSignal;
  /** The clock of the budget, in milliseconds. */
  readonly now?: () => number;
  /** Called after each run. */
  readonly onProgress?: (progress: ShrinkProgress) => void;
  /** Called with the original size, and after each improvement. */
  readonly onBest?: (size: Size) => void;
};

export type Shrunk = ShrinkSummary & {
  readonly workload: Mapping;
  readonly seed: number;
  /** The outcomes of all candidates' runs. */
  readonly tally: Tally;
};

/** Up to this many faults, one round without progress ends the search for fewer. */
const fewFaults = 3;
const candidatesPerRound = 20;
/** The rest of the budget is for the other passes. */
const faultsShare = 0.8;
/** Reserving all the final runs of a long test would leave no time to shorten it. */
const rateShareMax = 1 / 3;

/** Searches for the smallest workload that fails in the same way. Returns the original if it finds none. */
export async function shrink(options: ShrinkOptions): Promise<Shrunk> {
  const search = new Search(options);
  const before = sizeOf(search.best);
  const stopped = await search.run().catch((error: unknown) => {
    if (error === "budget" || error === "interrupted") return error;
    throw error;
  });
  const { best, tally } = search;
  const { workload, seed } = best;
  return { workload, seed, before, after: sizeOf(best), tally, stopped };
}

/** A list of faults by role is better than as many pinned or repeating ones. */
function costOf(faults: number, workload: Mapping): number {
  return faults + (isListed(workload) ? 0 : 0.5);
}

class Search {
  best: FailingRun;
  tally: Tally = noRuns;
  readonly #options: ShrinkOptions;
  readonly #now: () => number;
  readonly #startedMs: number;
  /** The failing runs so far. The best one may have lost the fault that a smaller schedule needs. */
  readonly #seen: FailingRun[] = [];
  readonly #tried = new Set<string>();
  #lastRunMs = 0;

  constructor(options: ShrinkOptions) {
    const { failure, now = () => performance.now() } = options;
    const { workload, schedule, result } = failure;
    this.#options = options;
    this.#now = now;
    this.#startedMs = now();
    const loadMs = durationIn(schedule["end"] ?? workload["duration"]);
    this.best = { ...failure, loadMs: loadMs ?? failure.phasesMs ?? result.durationMs };
  }

  async run(): Promise<Shrunk["stopped"]> {
    const { failure, policy, unconfirmed } = this.#options;
    // A replay is cheap in the simulator, and shows which node was the leader at each fault.
    if (driverTraits(failure.driver).isDeterministic) {
      const unchanged = { ...this.best, change: "the unchanged test" };
      const replay = await this.#runOnce(unchanged, failure.seed);
      if (replay.error !== undefined) throw replay.error;
      if (replay.outcome === "same") this.best = this.#failingRun(failure.workload, replay);
    }
    const original = this.best;
    this.#seen.push(original);
    this.#options.onBest?.(sizeOf(original));
    const earlier = { change: "the earlier result", faults: 0 };
    if (unconfirmed) await this.#improve("keys", [{ ...earlier, workload: unconfirmed }], 0, 1);
    const rng = createRng(failure.seed).fork("shrink");
    await this.#exhaust("faults", systematicFaults);
    for (let round = 1; round < policy.rounds && this.#hasTime(faultsShare); round++) {
      const cost = this.#cost();
      if (cost === 0) break;
      const random = Array.from({ length: candidatesPerRound }, () => {
        const from = rng.chance(1, 2) ? this.best : rng.pick(this.#seen);
        return randomFaults(from, Math.ceil(cost) - 1, rng);
      });
      if (await this.#improve("faults", random, round))
        await this.#exhaust("faults", systematicFaults);
      else if (cost <= fewFaults) break;
      // Roles did not help yet. In the simulator, more rounds are more promising than an early fallback.
      if (round === 3 && this.best === original) await this.#shrinkRecording();
    }
    if (this.best === original) await this.#shrinkRecording();
    const isComplete = this.#hasTime(faultsShare);
    for (const pass of ["duration", "nodes", "clients", "keys", "tidy"] as const)
      await this.#exhaust(pass, loadPasses[pass]);
    // In a smaller cluster, a fault may have lost its purpose.
    if (sizeOf(this.best).nodes < sizeOf(original).nodes)
      await this.#exhaust("faults", systematicFaults, 1);
    return isComplete ? "done" : "budget";
  }

  /** If no candidate has replaced the original, this removes faults from the recorded script, with its nodes and times. */
  #shrinkRecording(): Promise<void> {
    const { workload: original, schedule } = this.#options.failure;
    const script = (one: Mapping) => (one === original ? schedule : mappingIn(one["nemesis"]));
    return this.#exhaust("faults", (run) => recordedFaults(run, script(run.workload)));
  }

  async #exhaust(
    pass: Candidate["pass"],
    generate: (run: FailingRun) => Variation[],
    share = pass === "faults" ? faultsShare : 1,
  ): Promise<void> {
    while (await this.#improve(pass, generate(this.best), 0, share));
  }

  /** Takes the first candidate that still fails. */
  async #improve(
    pass: Candidate["pass"],
    variations: readonly Variation[],
    round: number,
    share = faultsShare,
  ): Promise<boolean> {
    const { policy } = this.#options;
    // The pass `faults` must lower the cost. The other passes must only not raise it, and costs differ by at least 0.5.
    const isSmaller = (faults: number, workload: Mapping): boolean =>
      costOf(faults, workload) < this.#cost() + (pass === "faults" ? 0 : 0.1);
    const keyOf = ({ workload, seed, change }: Variation): string =>
      pass === "faults" || pass === "duration" ? JSON.stringify([workload, seed]) : change;
    const candidates = variations
      .map((one) => ({ seed: this.best.seed, ...one, pass, round, size: sizeOf(this.best, one) }))
      .filter((one) => isSmaller(one.size.faults, one.workload) && !this.#tried.has(keyOf(one)));
    for (const candidate of policy.choose?.(candidates) ?? candidates) {
      if (share < 1 && !this.#hasTime(share)) break;
      if (this.#tried.has(keyOf(candidate))) continue;
      this.#tried.add(keyOf(candidate));
      const failed = await policy.stillFails(candidate, (seed) => this.#runOnce(candidate, seed));
      if (failed === null) continue;
      const run = this.#failingRun(candidate.workload, failed);
      this.#seen.push(run);
      if (!isSmaller(sizeOf(run).faults, run.workload)) continue;
      this.best = run;
      this.#options.onBest?.(sizeOf(run));
      return true;
    }
    return false;
  }

  #failingRun(workload: Mapping, { result, times = noTimes }: TrialResult): FailingRun {
    if (result === undefined) throw new RangeError("a failure needs a result");
    const isEpisodic = mappingIn(workload["nemesis"])["episodes"] !== undefined;
    const loadMs =
      durationIn(workload["duration"]) ??
      (isEpisodic ? result.loadMs : undefined) ??
      this.best.loadMs;
    return { workload, seed: result.seed, result, ...times, loadMs };
  }

  async #runOnce({ workload, change }: Variation, seed: number): Promise<TrialResult> {
    const { trial, signal, onProgress } = this.#options;
    if (signal?.aborted) throw "interrupted";
    if (!this.#hasTime(1)) throw "budget";
    const startedMs = this.#now();
    const result = await trial({ workload, seed });
    if (signal?.aborted && result.outcome !== "same") throw "interrupted";
    if (result.error === undefined) this.#lastRunMs = this.#now() - startedMs;
    this.tally = withOutcome(this.tally, result.outcome);
    onProgress?.({ ...result, runs: allRuns(this.tally), change, best: sizeOf(this.best) });
    return result;
  }

  #hasTime(share: number): boolean {
    const { budgetMs, policy } = this.#options;
    // A rate is measured on the best test, which may take much longer than the rejected candidates.
    const rateMs = policy.finalRuns > 1 ? policy.finalRuns * this.best.result.durationMs : 0;
    const leastMs = Math.min(rateMs, budgetMs * rateShareMax);
    const reservedMs = Math.max(leastMs, (policy.finalRuns + 1) * this.#lastRunMs);
    return this.#now() - this.#startedMs < (budgetMs - reservedMs) * share;
  }

  #cost(): number {
    return costOf(sizeOf(this.best).faults, this.best.workload);
  }
}
