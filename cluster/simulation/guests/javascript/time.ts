import type { Clock, Timer } from "../../../interfaces/node-env.ts";
import type { Rng } from "../../../interfaces/utilities/rng.ts";

/** Each reading takes this long, so that two readings differ, and a loop that waits for the clock ends. */
const readingNs = 100;

/** The clocks of a user's JavaScript program. They run ahead of the simulator's while the program keeps reading them. */
export class ProgramClock implements Clock {
  readonly #clock: Clock;
  readonly #startNs: number;
  #lastNs = 0;

  constructor(clock: Clock, rng: Rng) {
    this.#clock = clock;
    // Node.js never takes exactly the same time to start, so the uptime can serve as a seed.
    this.#startNs = clock.now() - rng.int(0, 999_999);
  }

  now(): number {
    this.#lastNs = Math.max(this.#lastNs, this.#clock.now()) + readingNs;
    return this.#lastNs;
  }

  readonly uptimeMs = (): number => (this.now() - this.#startNs) / 1e6;

  readonly wallMs = (): number =>
    this.#clock.wallMs() + Math.floor(this.now() / 1e6) - Math.floor(this.#clock.now() / 1e6);

  setTimer(delayMs: number, onTimer: () => void): Timer {
    const aheadMs = Math.max(0, this.#lastNs - this.#clock.now()) / 1e6;
    return this.#clock.setTimer(delayMs + aheadMs, onTimer);
  }
}

/** Replaces the real date in the built-in objects of a context. */
export function replaceDates(global: typeof globalThis, wallMs: () => number): void {
  global.Date.now = wallMs;
  global.Date = new Proxy(global.Date, {
    apply: (Real) => String(new Real(wallMs())),
    construct: (Real, args, target) =>
      Reflect.construct(Real, args.length > 0 ? args : [wallMs()], target),
  });
  global.Date.prototype.constructor = global.Date;
  const { prototype } = global.Intl.DateTimeFormat;
  const { formatToParts } = prototype;
  const getFormat = Object.getOwnPropertyDescriptor(prototype, "format")?.get;
  prototype.formatToParts = function (date = wallMs()) {
    return formatToParts.call(this, date);
  };
  Object.defineProperty(prototype, "format", {
    get() {
      return (date = wallMs()) => getFormat?.call(this)(date);
    },
  });
}
