import type { Worker } from "node:worker_threads";

// A run on a new thread takes ten times as long as on one that has compiled its code. So a program that calls `run()`
// repeatedly gets the same thread again.

const idleMaxMs = 30_000;
const idle = new Map<Worker, NodeJS.Timeout>();

/** Keeps a thread that has no job for a while. It does not keep the process alive. */
export function keepIdle(worker: Worker): void {
  const end = (): void => {
    if (idle.delete(worker)) void worker.terminate();
  };
  withoutListeners(worker).on("error", end).on("exit", end).unref();
  idle.set(worker, setTimeout(end, idleMaxMs).unref());
}

/** The thread that was used last, if one is idle. */
export function takeIdleWorker(): Worker | undefined {
  const worker = [...idle.keys()].at(-1);
  if (worker === undefined) return undefined;
  clearTimeout(idle.get(worker));
  idle.delete(worker);
  withoutListeners(worker).ref();
  return worker;
}

function withoutListeners(worker: Worker): Worker {
  for (const event of ["message", "error", "exit"]) worker.removeAllListeners(event);
  return worker;
}
