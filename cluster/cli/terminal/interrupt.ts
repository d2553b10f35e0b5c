/**
 * Ctrl-C and SIGTERM. The first ends the run early and gracefully (heal, collect, check, clean up). The second skips
 * everything except cleanup. Further signals print that cleanup is in progress.
 */
export type Interrupt = Disposable & {
  /** Aborted by the first signal. */
  readonly drainSignal: AbortSignal;
  /** Aborted by the second one. */
  readonly abortSignal: AbortSignal;
};

/** The messages for the first signal, the second, and any further ones. */
export type InterruptWords = {
  readonly first: string;
  readonly second: string;
  readonly further: string;
};

export const wordsOfRun: InterruptWords = {
  first:
    "interrupted: healing faults, checking the history and cleaning up. Press Ctrl-C again to skip the checks.",
  second: "interrupted again: skipping the checks and cleaning up",
  further: "still cleaning up: removing this run's containers and processes",
};

/** For a sweep of simulated runs, which has nothing to clean up. */
export const wordsOfSweep: InterruptWords = {
  first:
    "interrupted: finishing the runs in progress. Runs that need more than a second are dropped.",
  second: "interrupted again: abandoning the runs in progress",
  further: "still shutting down",
};

/** For a campaign whose runs are executed by workers. */
export const wordsOfQueue: InterruptWords = {
  first:
    "interrupted: removing the queued runs and waiting for the runs in progress. Press Ctrl-C again to leave them for --resume.",
  second: "interrupted again: use --resume to collect the runs that are still in progress",
  further: "still shutting down",
};

/**
 * One press of Ctrl-C reaches a command under npm twice: from the terminal, and passed on by npm. People need
 * longer between two presses.
 */
const echoMs = 250;

type StopSignal = "SIGINT" | "SIGTERM";

/** Calls `act` on each Ctrl-C and SIGTERM, ignoring npm's duplicate. The returned function removes the handlers. */
export function onStopSignal(act: (signal: StopSignal) => void): () => void {
  const last = new Map<StopSignal, number>();
  const hear = (signal: StopSignal): void => {
    const now = performance.now();
    const isEcho = now - (last.get(signal) ?? Number.NEGATIVE_INFINITY) < echoMs;
    last.set(signal, now);
    if (!isEcho) act(signal);
  };
  const signals = ["SIGINT", "SIGTERM"] as const;
  for (const signal of signals) process.on(signal, hear);
  return () => {
    for (const signal of signals) process.off(signal, hear);
  };
}

/** Declare the result with `using`, which removes the handlers at the end of the block. */
export function watchInterrupts(
  note: (line: string) => void,
  words: InterruptWords = wordsOfRun,
): Interrupt {
  const drainSignal = new AbortController();
  const abortSignal = new AbortController();
  const dispose = onStopSignal(() => {
    if (!drainSignal.signal.aborted) {
      note(words.first);
      drainSignal.abort();
    } else if (!abortSignal.signal.aborted) {
      note(words.second);
      abortSignal.abort();
    } else {
      note(words.further);
    }
  });
  return {
    drainSignal: drainSignal.signal,
    abortSignal: abortSignal.signal,
    [Symbol.dispose]: dispose,
  };
}
