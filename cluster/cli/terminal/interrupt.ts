/**
 * Ctrl-C and SIGTERM: the first one ends the run early but in order (heal, collect, check, clean up),
 * the second one skips what is not clean-up, further ones are told that clean-up is going on.
 */
export type Interrupt = {
  /** Aborted by the first signal. */
  readonly soft: AbortSignal;
  /** Aborted by the second one. */
  readonly hard: AbortSignal;
  dispose(): void;
};

/** What a person is told at the first signal, at the second one, and at any more. */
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

/** Of many simulated runs: there is nothing to clean up. */
export const wordsOfSweep: InterruptWords = {
  first:
    "interrupted: ending the runs that have begun; any that need more than a second are dropped",
  second: "interrupted again: giving up the runs that have begun",
  further: "still ending",
};

/** Of a campaign whose runs are played by workers. */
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

/** Calls `act` at each Ctrl-C and SIGTERM, one that npm repeats counted once, until what it returns is called. */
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
