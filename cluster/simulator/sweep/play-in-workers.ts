import { setMaxListeners } from "node:events";
import type { SimTask } from "../sim-plan.ts";
import { playOnThread } from "../worker/play-on-thread.ts";
import { stopOnSignals } from "../worker/stopping.ts";
import type { Repeats, SeedResult } from "./run-seed.ts";

export type SweepSpec = SimTask & { readonly repeats: Repeats };

/** Runs seeds on several worker threads, which share no state. */
export async function playInWorkers(options: {
  readonly spec: SweepSpec;
  readonly jobs: number;
  /** The number of seeds queued per thread. Use 1 if the next seed depends on the result of the previous seed. */
  readonly seedsAtATime?: number;
  /** Returns the next seed, or `undefined` if there is none left. */
  readonly next: () => number | undefined;
  readonly onResult: (result: SeedResult) => void;
  /** Aborting this signal abandons the runs in progress. */
  readonly hard?: AbortSignal;
  /** Like `hard`, but about a second later, so that short runs can finish. */
  readonly soft?: AbortSignal;
}): Promise<void> {
  const { spec, jobs, seedsAtATime = 2, next, onResult } = options;
  const { repeats, ...task } = spec;
  const stop = new AbortController();
  setMaxListeners(jobs, stop.signal);
  const cancelStop = stopOnSignals(options, () => stop.abort());
  const play = (): Promise<void> =>
    playOnThread({
      task,
      ordersMax: seedsAtATime,
      next: () => {
        const seed = next();
        return seed === undefined ? null : { seed, repeats };
      },
      onResult,
      hard: stop.signal,
    });
  try {
    await Promise.all(Array.from({ length: jobs }, play));
  } finally {
    cancelStop();
    // When one thread has failed, the others must not keep the process alive.
    stop.abort();
  }
}
