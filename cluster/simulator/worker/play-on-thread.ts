import type { SimTask } from "../sim-plan.ts";
import type { SeedResult } from "../sweep/run-seed.ts";
import type { FromWorker, SeedOrder } from "./orders.ts";
import { startWorker } from "./start-worker.ts";
import { threadError } from "./stopping.ts";

/**
 * Plays seeds on a thread of its own, since a run holds its thread, deaf to signals. Resolves when `next`
 * has given null and all is played, or `hard` was aborted, which gives up what is being played. Rejects with
 * what the thread throws.
 */
export async function playOnThread(options: {
  readonly task: SimTask;
  readonly next: () => SeedOrder | null;
  /** How many orders the thread has at a time: with two it need not wait for its next one. */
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
