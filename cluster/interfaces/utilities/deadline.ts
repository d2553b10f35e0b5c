import type { Clock, Timer } from "../node-env.ts";

/**
 * A time limit of the system under test. It does not run during a stall, in which the test machine froze or had no CPU for a
 * node, or for one second afterwards. Stalls at most double the limit.
 */
export class Deadline {
  readonly #clock: Clock;
  readonly #limitMs: number;
  readonly #fromNs: number;

  constructor(clock: Clock, limitMs: number, fromNs: number = clock.now()) {
    this.#clock = clock;
    this.#limitMs = limitMs;
    this.#fromNs = fromNs;
  }

  /** The limit, plus the time that stalls have excused so far. */
  allowedMs(): number {
    const wait = { fromNs: this.#fromNs, toNs: this.#clock.now() };
    return this.#clock.stalls?.allowedMs(wait, this.#limitMs) ?? this.#limitMs;
  }

  leftMs(): number {
    return this.allowedMs() - (this.#clock.now() - this.#fromNs) / 1e6;
  }

  /** The share of the limit that has been used. */
  used(): number {
    return 1 - this.leftMs() / this.#limitMs;
  }

  isDue(): boolean {
    return this.leftMs() <= 0;
  }

  /** Why the system is not to blame for missing the deadline. Pass false if it kept responding or crashing, and so had CPU time. */
  excuse(isSilent = true): string | undefined {
    const wait = { fromNs: this.#fromNs, toNs: this.#clock.now() };
    return this.#clock.stalls?.excuse(wait, this.#limitMs, isSilent);
  }

  whenDue(onDue: () => void): Timer {
    const check = (): void => {
      if (this.#clock.stalls === undefined || this.isDue()) onDue();
      else timer = this.#clock.setTimer(Math.ceil(this.leftMs()), check);
    };
    let timer = this.#clock.setTimer(Math.max(0, this.leftMs()), check);
    return { cancel: () => timer.cancel() };
  }
}
