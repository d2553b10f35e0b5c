import type { Clock } from "../../../cluster/interfaces/node-env.ts";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import type { Worker, Workers } from "./workers.ts";

/** A period of client operations that finishes on its own unless it is stopped. */
export type Loop = {
  /** Starts no new operation, and lets those in flight finish. Idempotent. */
  stop(): void;
};

/** A loop that can take over the threads of the loop before it, one by one. */
export type JoinableLoop = Loop & { join(worker: Worker): void };

export type ClosedLoopOptions = {
  readonly workers: Workers;
  /** The participating threads. Each starts an operation when its previous one has finished. */
  readonly threads: readonly Worker[];
  readonly clock: Clock;
  /** Returns a thread's next operation, or `undefined` if there is none left for it. */
  readonly draw: (worker: Worker) => Invocation | undefined;
  readonly onAnswer: (invocation: Invocation, completion: Completion) => void;
  /** Called when the loop no longer uses a thread. */
  readonly onFree?: (worker: Worker) => void;
  /** Called once, when nothing is in flight any more. */
  readonly onEnd: () => void;
};

/** How many synchronous responses a thread handles in a row before it yields to other timers. */
const answersPerTurn = 64;
/** The delay after a failure. Without it, a dead node would get thousands of requests per second. */
const pauseMs = 10;

export function runClosedLoop(options: ClosedLoopOptions): JoinableLoop {
  const { workers, threads, clock, draw, onAnswer, onEnd } = options;
  let isStopped = false;
  let active = 0;

  /** A client may respond before `perform` returns, so this loops instead of recursing. */
  function loop(worker: Worker): void {
    for (let answers = 0; answers < answersPerTurn; answers++) {
      const invocation = isStopped ? undefined : draw(worker);
      if (invocation === undefined) {
        endThread(worker);
        return;
      }
      if (!answersAtOnce(worker, invocation)) return;
    }
    clock.setTimer(0, () => loop(worker));
  }

  /** Returns true if the response was synchronous. Otherwise the callback resumes the loop. */
  function answersAtOnce(worker: Worker, invocation: Invocation): boolean {
    let hasAnswered = false;
    let isWaiting = false;
    workers.perform(worker, invocation, (_worker, _invocation, completion) => {
      onAnswer(invocation, completion);
      if (!isServed(completion)) clock.setTimer(pauseMs, () => loop(worker));
      else if (isWaiting) loop(worker);
      else hasAnswered = true;
    });
    isWaiting = !hasAnswered;
    return hasAnswered;
  }

  function endThread(worker: Worker): void {
    active -= 1;
    options.onFree?.(worker);
    if (active === 0) onEnd();
  }

  /** Starts asynchronously, because a callback of the first operations may want to stop this loop. */
  function join(worker: Worker): void {
    active += 1;
    clock.setTimer(0, () => loop(worker));
  }

  threads.forEach(join);
  return {
    join,
    stop: () => {
      isStopped = true;
    },
  };
}

/** Whether the system served the request, even if it rejected the operation. */
function isServed({ type, error, rejected }: Completion): boolean {
  return type === "ok" || rejected === true || error === "ErrVersion" || error === "ErrNoKey";
}
