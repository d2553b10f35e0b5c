// The final reads of a Maelstrom workload. Each client has its own last operations, in place of one read for each key.
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Loop } from "./closed-loop.ts";
import type { FinalReadsOptions } from "./final-reads.ts";
import type { Worker } from "./workers.ts";

type Next = (worker: Worker) => Invocation | undefined;

const pauseMs = 200;

/** Every thread runs the operations that `next` gives it, with a pause between them. Nothing is retried. */
export function finalTurns(next: Next, rng: Rng): (options: FinalReadsOptions) => Loop {
  return (options) =>
    runTurns(next, { ...options, threads: rng.fork("turns").shuffle(options.threads) });
}

function runTurns(next: Next, { workers, threads, clock, onEnd }: FinalReadsOptions): Loop {
  const outcome = { total: 0, failed: 0 };
  let active = threads.length;
  let isStopped = false;

  function takeTurn(worker: Worker): void {
    const invocation = isStopped ? undefined : next(worker);
    if (invocation === undefined) {
      if (--active === 0) onEnd(outcome);
      return;
    }
    workers.perform(worker, invocation, (_worker, _invocation, { type }) => {
      outcome.total += 1;
      if (type !== "ok") outcome.failed += 1;
      clock.setTimer(pauseMs, () => takeTurn(worker));
    });
  }

  for (const worker of threads) takeTurn(worker);
  return {
    stop: () => {
      isStopped = true;
    },
  };
}
