import type { Done } from "../../cluster/interfaces/control.ts";
import type { Clock, Timer } from "../../cluster/interfaces/node-env.ts";

/** Begins to wait, and calls `resume` once. Returns its timer if it has one. */
type Wait = (resume: (value?: unknown) => void, clock: Clock) => Timer | undefined;

/** Sequential code that waits with `yield*`. Unlike a promise, it resumes synchronously, so the simulator orders all events. */
export type Routine<Result = void> = Generator<Wait, Result, unknown>;

/** Runs the routines of one schedule. None of them resumes after `stop`. */
export class Interpreter {
  isStopped = false;
  readonly #clock: Clock;
  readonly #timers = new Map<Routine<unknown>, Timer>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs the routine up to its first wait, and from then on next to the others. */
  spawn(routine: Routine<unknown>, done?: Done): void {
    const resume = (value?: unknown): void => {
      if (this.isStopped) return;
      this.#timers.delete(routine);
      const next = routine.next(value);
      if (next.done) done?.(null);
      const timer = next.done || this.isStopped ? undefined : next.value(resume, this.#clock);
      if (timer !== undefined) this.#timers.set(routine, timer);
    };
    resume();
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of this.#timers.values()) timer.cancel();
  }
}

/** Waits until `start` calls back, which it may do synchronously. */
export function* resultOf<Result = void>(
  start: (done: (result: Result) => void) => void,
): Routine<Result> {
  return (yield (resume) => void start(resume)) as Result;
}

/** Sets a timer even for 0 ms, so the events that are already due come first. */
export function* sleep(ms: number): Routine {
  yield (resume, clock) => clock.setTimer(Math.max(0, ms), resume);
}

export function* sleepUntil(ns: number): Routine {
  yield (resume, clock) => atMoment(clock, ns, resume);
}

/** Runs `call` at this clock time, or immediately if the time has passed. */
export function atMoment(clock: Clock, ns: number, call: () => void): Timer {
  // Subtract half a nanosecond: the delay in milliseconds is inexact, and an integer clock rounds up.
  return clock.setTimer(Math.max(0, ns - clock.now() - 0.5) / 1e6, call);
}

/** Waits until the condition is met, or until `untilMs` on the same clock. */
export function* poll(
  clock: { nowMs(): number },
  isMet: () => boolean,
  untilMs: number = Number.POSITIVE_INFINITY,
  everyMs = 100,
): Routine {
  while (!isMet() && clock.nowMs() < untilMs) yield* sleep(everyMs);
}

/** Starts the routines in their order, and waits for all of them. */
export function* inParallel<Result>(routines: readonly Routine<Result>[]): Routine<Result[]> {
  const results: Result[] = [];
  let active = routines.length;
  function* keep(routine: Routine<Result>, at: number): Routine {
    results[at] = yield* routine;
  }
  if (active > 0)
    yield (resume, clock) => {
      for (const [at, routine] of routines.entries())
        new Interpreter(clock).spawn(keep(routine, at), () => --active === 0 && resume());
    };
  return results;
}
