import { isReadOnly, isServed } from "porcupine-ts/internal";
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import { type ClosedLoopOptions, type Loop, runClosedLoop } from "./closed-loop.ts";
import type { FinalReadsOutcome } from "./run-lines.ts";
import { pinnedGroup, type Worker } from "./workers.ts";

export type FinalReadsOptions = Pick<ClosedLoopOptions, "workers" | "threads" | "clock"> & {
  readonly reads: readonly Invocation[];
  /** The timeout of an operation during the load. */
  readonly timeoutMs: number;
  /** The reads are given up when none has succeeded for this long. */
  readonly withinMs: number;
  readonly onProgress?: ((line: string) => void) | null | undefined;
  /** Called once, when nothing is in flight any more. */
  readonly onEnd: (outcome: FinalReadsOutcome) => void;
};

/** A queue that redelivers its elements again and again would never be empty, so a drain ends this long after its last new element. */
const repeatsMsMax = 30_000;
const progressMs = 5000;
/** A limit that is shorter than a few timeouts must not end the reads at their first failure. */
const failuresMin = 5;
const betweenRoundsMs = 100;
const readersPerNodeMax = 4;

/** New threads for each node, which are pinned to it. */
export function addReaders(
  { workers, threads }: Pick<FinalReadsOptions, "workers" | "threads">,
  nodes: readonly string[],
): Worker[][] {
  const clients = Math.min(readersPerNodeMax, Math.ceil(threads.length / nodes.length));
  const group = pinnedGroup(clients);
  return nodes.map((home) => Array.from({ length: clients }, () => workers.add({ group, home })));
}

/**
 * Reads every key at the end of a run, and retries the failed reads in rounds. A queue is read until it is
 * empty, because only then does it show what it has lost.
 */
export function runFinalReads(options: FinalReadsOptions): Loop {
  const { workers, threads, clock, reads, withinMs, onEnd } = options;
  const mayGoOn = limitDrain(options);
  let done = 0;
  let undrained = 0;
  let printedNs = clock.now();
  let { timeoutMs } = options;
  let servedNs = clock.now();
  let isStopped = false;
  let failures = 0;
  const isOver = (): boolean =>
    isStopped || (failures >= failuresMin && new Deadline(clock, withinMs, servedNs).leftMs() < 0);

  function runRound(waiting: Invocation[], round: number): void {
    const failed: Invocation[] = [];
    let hasTimedOut = false;
    let next = 0;
    // Another thread goes first in each round, because a thread may be pinned to a node that is gone for good.
    const first = round % threads.length;
    runClosedLoop({
      workers,
      threads: [...threads.slice(first), ...threads.slice(0, first)],
      clock,
      draw: () => (isOver() || next === waiting.length ? undefined : waiting[next++]),
      onAnswer: (read, completion) => {
        hasTimedOut ||= completion.type === "info";
        if (!isServed(completion)) {
          failures += 1;
          failed.push(read);
          return;
        }
        failures = 0;
        servedNs = clock.now();
        if (completion.type !== "ok" || isReadOnly(read)) done += 1;
        else if (mayGoOn(completion.value)) waiting.push(read);
        else undrained += 1;
        if (servedNs - printedNs < progressMs * 1e6) return;
        printedNs = servedNs;
        options.onProgress?.(
          `finished ${done.toLocaleString("en")} of ${reads.length.toLocaleString("en")} final reads`,
        );
      },
      onEnd: () => {
        const left = [...failed, ...waiting.slice(next)];
        if (left.length === 0 || isOver()) {
          const missed = left[0] &&
            clock.stalls && { wait: { fromNs: servedNs, toNs: clock.now() } };
          onEnd({
            total: reads.length,
            failed: left.length,
            ...missed,
            ...(undrained > 0 && { undrained }),
          });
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

/** Takes each dequeued element, and says whether the drain may continue. A queue cannot hold more than the run has sent. */
function limitDrain({ clock, workers }: FinalReadsOptions): (element: unknown) => boolean {
  const { ok, info } = workers.counts();
  const seen = new Set<string>();
  let newsNs = clock.now();
  return (element) => {
    const before = seen.size;
    if (before < ok + info) seen.add(JSON.stringify(element));
    if (seen.size > before) newsNs = clock.now();
    return clock.now() - newsNs < repeatsMsMax * 1e6;
  };
}
