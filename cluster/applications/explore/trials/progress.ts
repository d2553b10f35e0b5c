import type { Clock } from "../../../interfaces/node-env.ts";

const silenceMaxNs = 30e9;

/** Prints the progress of an exploration, and remembers when it last did. */
export class Progress {
  readonly #clock: Clock;
  readonly #onProgress: (line: string) => void;
  #printedNs: number;

  constructor(clock: Clock, onProgress: (line: string) => void) {
    this.#clock = clock;
    this.#onProgress = onProgress;
    this.#printedNs = clock.now();
  }

  print(line: string): void {
    this.#printedNs = this.#clock.now();
    this.#onProgress(line);
  }

  /** Prints the line only after a long silence, which would look like a hang. */
  remind(line: string): void {
    if (this.#clock.now() > this.#printedNs + silenceMaxNs) this.print(line);
  }
}
