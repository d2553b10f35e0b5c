import { isReadOnly, isServed } from "porcupine-ts";
import type { Invocation } from "../../cluster/interfaces/subject.ts";
import { type ClosedLoopOptions, type Loop, runClosedLoop } from "./closed-loop.ts";

export type FinalReadsOutcome = {
  /** The number of final reads, and how many of them never succeeded. */
  readonly total: number;
  readonly failed: number;
};

export type FinalReadsOptions = Pick<ClosedLoopOptions, "workers" | "threads" | "clock"> & {
  readonly reads: readonly Invocation[];
  /** The timeout of an operation during the load. */
  readonly timeoutMs: number;
  /** The reads are given up when none has succeeded for this long. */
  readonly withinMs: number;
  /** Called once, when nothing is in flight any more. */
  readonly onEnd: (outcome: FinalReadsOutcome) => void;
};

/** A queue that redelivers its elements again and again would never be empty. */
const drainMsMax = 30_000;
/** A limit that is shorter than a few timeouts must not end the reads at their first failure. */
const failuresMin = 5;
const betweenRoundsMs = 100;

/**
 * Reads every key at the end of a run, and retries the failed reads in rounds. A queue is read until it is
 * empty, because only then does it show what it has lost.
 */
export function runFinalReads(options: FinalReadsOptions): Loop {
  const { workers, threads, clock, reads, withinMs, onEnd } = options;
  const drainEndNs = clock.now() + drainMsMax * 1e6;
  let { timeoutMs } = options;
  let servedNs = clock.now();
  let isStopped = false;
  let failures = 0;
  const isOver = (): boolean =>
    isStopped || (failures >= failuresMin && clock.now() - servedNs > withinMs * 1e6);

  function runRound(waiting: Invocation[], round: number): void {
    const failed: Invocation[] = [];
    let hasTimedOut = false;
    // Another thread goes first in each round, because a thread may be pinned to a node that is gone for good.
    const first = round % threads.length;
    runClosedLoop({
      workers,
      threads: [...threads.slice(first), ...threads.slice(0, first)],
      clock,
      draw: () => (isOver() ? undefined : waiting.shift()),
      onAnswer: (read, completion) => {
        hasTimedOut ||= completion.type === "info";
        if (!isServed(completion)) {
          failures += 1;
          failed.push(read);
          return;
        }
        failures = 0;
        servedNs = clock.now();
        if (completion.type === "ok" && !isReadOnly(read) && servedNs < drainEndNs)
          waiting.push(read);
      },
      onEnd: () => {
        const left = [...failed, ...waiting];
        if (left.length === 0 || isOver()) {
          onEnd({ total: reads.length, failed: left.length });
          return;
        }
        // A system that is only slower than the load's timeout is not unavailable.
        if (hasTimedOut) timeoutMs = Math.min(2 * timeoutMs, withinMs / 4);
        workers.waitAtLeast(timeoutMs);
        clock.setTimer(betweenRoundsMs, () => runRound(left, round + 1));
      },
    });
  }

  runRound([...reads], 0);
  return {
    stop: () => {
      isStopped = true;
    },
  };
}
