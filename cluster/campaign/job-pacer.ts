import { setTimeout as sleep } from "node:timers/promises";
import type { Usage } from "../interfaces/utilities/machine-usage.ts";
import type { RunRequest } from "../run/run-request.ts";

// Without `--jobs`, the pacer chooses the number of parallel runs in Docker. It admits one more run while the CPU and the memory
// have room for it, and backs off after a stall, which is a time in which the machine did not run a node or the clients.

/** How a run tells the campaign about its use of the machine. */
export type Pacing = Pick<RunRequest, "onStall" | "onCheck">;

export type JobPacer = {
  readonly jobs: number;
  /** Whether a new run may start. A rerun that is waiting goes first. */
  hasRoom(): boolean;
  /** Waits for room, and holds it until the run's check begins. */
  run<Result>(execute: (pacing: Pacing) => Promise<Result>): Promise<Result>;
};

/** The machine's use is averaged over about this time, because a run's start and its check need more CPU than its load. */
const averageMs = 60_000;
/** After a stall, the limit rises by one run in this time. */
const calmMs = 15_000;
/** Starting a cluster keeps a core busy for about this long, so starts take turns. */
const startMs = 8000;
const spareBytesMin = 2 ** 30;

/** Decides how many runs share this machine, from what the runs so far have used of it. */
export function jobPacer(
  limits: { readonly jobs: number; readonly cores: number; readonly cpuShare: number },
  measure: () => Usage,
): JobPacer {
  const running = new Set<object>();
  /** Includes the runs that are being checked. */
  let unfinishedCount = 0;
  const sums = { runs: 0, cpuShare: 0, usedBytes: 0 };
  let [waiting, startedAt, sampledAt, spareBytes] = [0, 0, performance.now(), 0];
  let stall = { at: 0, runs: limits.jobs };
  const calmRuns = (): number => stall.runs + Math.floor((performance.now() - stall.at) / calmMs);

  function sample(): void {
    const ms = performance.now() - sampledAt;
    if (ms < 1000) return;
    sampledAt += ms;
    const usage = { ...measure(), runs: running.size };
    spareBytes = usage.spareBytes;
    // What happens between the runs, such as shrinking, is not their cost.
    if (usage.runs === 0) return;
    for (const name of ["runs", "cpuShare", "usedBytes"] as const)
      sums[name] = sums[name] * Math.exp(-ms / averageMs) + usage[name] * ms;
  }

  function fits(): boolean {
    sample();
    if (running.size === 0) return true;
    return (
      performance.now() - startedAt >= startMs / limits.cores &&
      running.size < Math.min(limits.jobs, calmRuns()) &&
      ((running.size + 1) * sums.cpuShare) / sums.runs <= limits.cpuShare &&
      // The latest runs have not reached their full size yet.
      spareBytes >= Math.max(spareBytesMin, (2 * sums.usedBytes) / sums.runs)
    );
  }

  // Checks cause many of the stalls, so they count among the runs that were too many.
  const onStall = (): void => {
    stall = { at: performance.now(), runs: Math.min(calmRuns(), Math.max(1, unfinishedCount - 1)) };
  };
  return {
    jobs: limits.jobs,
    hasRoom: () => waiting === 0 && fits(),
    async run(execute) {
      waiting++;
      while (!fits()) await sleep(250);
      waiting--;
      startedAt = performance.now();
      const pacing: Pacing = { onStall, onCheck: () => running.delete(pacing) };
      running.add(pacing);
      unfinishedCount++;
      return execute(pacing).finally(() => {
        running.delete(pacing);
        unfinishedCount--;
      });
    },
  };
}
