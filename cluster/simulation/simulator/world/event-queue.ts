import type { Steps } from "../../../interfaces/pace.ts";

/** Something that happens at a point in time, such as a timer, the arrival of a frame or the end of a write. */
export type SimEvent = { fire(): void };

/** Virtual time in whole nanoseconds, from 0. Events fire by their time, then in the order they were added. */
export class EventQueue {
  nowNs = 0;
  /** The number of events that have fired. */
  fired = 0;
  /**
   * The pending events and their times, with the next event last. About forty are pending at a time, and for so few a sorted
   * list is faster than a heap.
   */
  readonly #events: SimEvent[] = [];
  readonly #times: number[] = [];
  protected isHalted = false;

  add(delayNs: number, event: SimEvent): void {
    if (!(delayNs >= 0))
      throw new RangeError(`an event's delay must be at least 0, got ${delayNs} ns`);
    const time = this.nowNs + Math.ceil(delayNs);
    const events = this.#events;
    const times = this.#times;
    let place = events.length;
    events.push(event);
    times.push(time);
    for (; place > 0 && (times[place - 1] as number) <= time; place--) {
      events[place] = events[place - 1] as SimEvent;
      times[place] = times[place - 1] as number;
    }
    events[place] = event;
    times[place] = time;
  }

  /** Cancels an event. Does nothing if the event has already fired. */
  cancel(event: SimEvent): void {
    const events = this.#events;
    const times = this.#times;
    let place = events.lastIndexOf(event);
    if (place === -1) return;
    // `splice` would allocate a list of what it removed, and most timers are cancelled.
    for (; place < events.length - 1; place++) {
      events[place] = events[place + 1] as SimEvent;
      times[place] = times[place + 1] as number;
    }
    events.pop();
    times.pop();
  }

  /** Fires all events that are due up to this time. Returns early if `stop` returns true after an event. */
  runUntil(untilNs: number, stop?: () => boolean): void {
    const events = this.#events;
    const times = this.#times;
    while (!this.isHalted && events.length > 0) {
      const time = times[times.length - 1] as number;
      if (time > untilNs) break;
      times.pop();
      this.nowNs = time;
      this.fired += 1;
      (events.pop() as SimEvent).fire();
      if (stop?.() === true) return;
    }
    if (this.isHalted) this.isHalted = false;
    else this.nowNs = Math.max(this.nowNs, untilNs);
  }

  /** Does the work of `runUntil` one event at a time. */
  stepsUntil(untilNs: number, stop?: () => boolean): Steps {
    const dueNs = (): number =>
      this.isHalted ? this.nowNs : Math.min(untilNs, this.nextNs() ?? untilNs);
    const afterOne = (): boolean => true;
    return {
      dueNs,
      skipTo: (ns) => {
        this.nowNs = Math.max(this.nowNs, Math.min(Math.floor(ns), dueNs()));
      },
      next: () => {
        const { fired } = this;
        this.runUntil(untilNs, afterOne);
        return this.fired > fired && stop?.() !== true;
      },
    };
  }

  protected nextNs(): number | undefined {
    return this.#times.at(-1);
  }

  /** Makes `runUntil` return after the current event. Outside of a run, the next `runUntil` returns immediately. */
  halt(): void {
    this.isHalted = true;
  }
}
