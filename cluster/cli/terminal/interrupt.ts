/**
 * Ctrl-C and SIGTERM. The first ends the run early and gracefully (heal, collect, check, clean up). The second skips
 * everything except cleanup. Further signals print that cleanup is in progress.
 */
export type Interrupt = {
  /** Aborted by the first signal. */
  readonly soft: AbortSignal;
  /** Aborted by the second one. */
  readonly hard: AbortSignal;
  dispose(): void;
};

/** The messages for the first signal, the second, and any further ones. */
export type InterruptWords = {
  readonly first: string;
  readonly second: string;
  readonly further: string;
};

export const wordsOfRun: InterruptWords = {
  first: "interrupted: healing, checking what was recorded and cleaning up (again to skip checks)",
  second: "interrupted again: cleaning up, nothing else",
  further: "still cleaning up: containers and processes of this run are being removed",
};

/** For a sweep of simulated runs, which has nothing to clean up. */
export const wordsOfSweep: InterruptWords = {
  first:
    "interrupted: ending the runs that have begun; any that need more than a second are dropped",
  second: "interrupted again: giving up the runs that have begun",
  further: "still ending",
};

/** For a campaign whose runs are executed by workers. */
export const wordsOfQueue: InterruptWords = {
  first:
    "interrupted: taking back the runs that wait, and waiting for those that are being played (again to leave them to --resume)",
  second: "interrupted again: --resume collects what the workers still play",
  further: "still ending",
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

export function watchInterrupts(
  note: (line: string) => void,
  words: InterruptWords = wordsOfRun,
): Interrupt {
  const soft = new AbortController();
  const hard = new AbortController();
  const dispose = onStopSignal(() => {
    if (!soft.signal.aborted) {
      note(words.first);
      soft.abort();
    } else if (!hard.signal.aborted) {
      note(words.second);
      hard.abort();
    } else {
      note(words.further);
    }
  });
  return { soft: soft.signal, hard: hard.signal, dispose };
}
