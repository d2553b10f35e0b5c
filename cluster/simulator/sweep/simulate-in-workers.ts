import type { SimTask } from "../sim-plan.ts";
import { isLong, startThread, type Thread } from "../worker/start-thread.ts";
import { stopOnSignals } from "../worker/stopping.ts";
import type { Repeats, SeedResult } from "./run-seed.ts";

export type SweepSpec = SimTask & { readonly repeats: Repeats };

/** Runs seeds on several worker threads, which share no state. */
export async function simulateInWorkers(options: {
  readonly spec: SweepSpec;
  readonly jobs: number;
  /** The number of seeds queued per thread. With 2, the default, a thread never waits. Use 1 if the next seed depends on the previous result. */
  readonly seedsAtATime?: number;
  /** Returns the next seed, or `undefined` if there is none left. */
  readonly next: () => number | undefined;
  readonly onResult: (result: SeedResult) => void;
  /** Aborting this signal abandons the runs in progress. */
  readonly abortSignal?: AbortSignal;
  /** Like `abortSignal`, but about a second later, so that short runs can finish. */
  readonly drainSignal?: AbortSignal;
}): Promise<void> {
  const { spec, jobs, seedsAtATime = 2, next, onResult } = options;
  const threads = Array.from({ length: jobs }, () => startThread(isLong(spec)));
  let isStopped = false;
  const stop = (): Promise<unknown> => {
    isStopped = true;
    return Promise.all(threads.map((thread) => thread.close()));
  };
  const feed = async (thread: Thread): Promise<void> => {
    for (let seed = next(); seed !== undefined; seed = next()) {
      onResult(await thread.run(spec, { kind: "sweep", seed, repeats: spec.repeats }));
    }
  };
  const cancelStop = stopOnSignals(options, stop);
  try {
    await Promise.all(
      threads.flatMap((one) => Array.from({ length: seedsAtATime }, () => feed(one))),
    );
  } catch (error) {
    if (!isStopped) throw error;
  } finally {
    cancelStop();
    // When one thread has failed, the others must not keep the process alive.
    await stop();
  }
}
