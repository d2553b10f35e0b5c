import type { SimTask } from "../sim-plan.ts";
import type { SeedResult } from "../sweep/run-seed.ts";
import type { FromWorker, SeedOrder } from "./orders.ts";
import { startWorker } from "./start-worker.ts";
import { threadError } from "./stopping.ts";

/**
 * Runs seeds on a worker thread, because a run blocks its thread and its signal handlers. Resolves when `next` has returned
 * null and all runs are done, or when `hard` is aborted, which abandons the current run. Rejects with any error that the
 * thread throws.
 */
export async function playOnThread(options: {
  readonly task: SimTask;
  readonly next: () => SeedOrder | null;
  /** How many seeds the thread has at a time. With two, it never waits for the next seed. */
  readonly ordersMax: number;
  readonly onResult: (result: SeedResult) => void;
  readonly hard: AbortSignal | undefined;
}): Promise<void> {
  const { task, next, ordersMax, onResult, hard } = options;
  const worker = startWorker(task);
  const give = (): void => worker.postMessage(next());
  const giveUp = (): void => void worker.terminate();
  hard?.addEventListener("abort", giveUp, { once: true });
  if (hard?.aborted === true) giveUp();
  for (let count = 0; count < ordersMax; count++) give();
  try {
    await new Promise<void>((resolve, reject) => {
      worker.on("message", (message: FromWorker) => {
        if (!("result" in message)) return;
        onResult(message.result);
        give();
      });
      worker.on("error", (error) => reject(threadError(error)));
      worker.on("exit", (code) => {
        if (code === 0 || hard?.aborted === true) resolve();
        else reject(new Error(`a thread of the simulator ended with code ${code}`));
      });
    });
  } finally {
    hard?.removeEventListener("abort", giveUp);
  }
}
