// Node's timers in virtual time, for a user's JavaScript program in the simulator. `turns` is the program's event loop, which
// exits when it reads no input and no timer counts in `turns.references`.
import { promisify } from "node:util";
import type { Clock, Timer } from "../../../interfaces/node-env.ts";
import type { Callback, Turns } from "./turns.ts";

/** After this many rounds of immediates in a row, a round takes a millisecond. A polling loop would otherwise stall time. */
const quickRoundsMax = 1000;

type Owner = { readonly turns: Turns; readonly pending: Map<number, Timeout>; lastId: number };
type Schedule = (fire: () => void) => Timer;
type WaitOptions = { readonly signal?: AbortSignal; readonly ref?: boolean };

/** Node's `Timeout` and `Immediate`. */
class Timeout {
  readonly #owner: Owner;
  readonly #id: number;
  readonly #schedule: Schedule;
  readonly #run: () => void;
  #timer: Timer | null = null;
  #hasRef = true;
  #isClosed = false;

  constructor(owner: Owner, schedule: Schedule, run: () => void) {
    this.#owner = owner;
    this.#id = ++owner.lastId;
    this.#schedule = schedule;
    this.#run = run;
    this.refresh();
  }

  refresh(): this {
    if (this.#isClosed) return this;
    this.#timer?.cancel();
    const timer = this.#schedule(() => {
      // A timer that became due during a pause fires even if it was cancelled since.
      if (this.#timer !== timer) return;
      this.#set(null, this.#hasRef);
      this.#owner.turns.run(this.#run);
      if (this.#timer === null) this.#owner.pending.delete(this.#id);
    });
    return this.#set(timer, this.#hasRef);
  }

  close(): this {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#owner.pending.delete(this.#id);
    return this.#set(null, this.#hasRef);
  }

  ref(): this {
    return this.#set(this.#timer, true);
  }

  unref(): this {
    return this.#set(this.#timer, false);
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    this.#owner.pending.set(this.#id, this);
    return this.#id;
  }

  #set(timer: Timer | null, hasRef: boolean): this {
    if (this.#timer !== null && this.#hasRef) this.#owner.turns.references -= 1;
    if (timer !== null && hasRef) this.#owner.turns.references += 1;
    this.#timer = timer;
    this.#hasRef = hasRef;
    return this;
  }
}

/** The functions of `node:timers`. */
export type Timers = {
  setTimeout(callback: Callback, delayMs?: number, ...args: unknown[]): Timeout;
  setInterval(callback: Callback, delayMs?: number, ...args: unknown[]): Timeout;
  setImmediate(callback: Callback, ...args: unknown[]): Timeout;
} & Record<`clear${"Timeout" | "Interval" | "Immediate"}`, (timer: unknown) => void>;

export function createTimers(turns: Turns, clock: Clock): { timers: Timers; promises: object } {
  const owner: Owner = { turns, pending: new Map(), lastId: 0 };
  const soon = immediates(clock);
  const after = (delay: unknown): Schedule => {
    const ms = Number(delay);
    return (fire) => clock.setTimer(ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1, fire);
  };
  const add = (schedule: Schedule, callback: Callback, args: unknown[], repeats = false) => {
    turns.assertAlive();
    if (typeof callback !== "function") {
      throw new TypeError('The "callback" argument must be of type function');
    }
    const timeout: Timeout = new Timeout(owner, schedule, () => {
      turns.guard(() => callback.apply(timeout, args));
      if (repeats) timeout.refresh();
    });
    return timeout;
  };
  const clear = (timer: unknown): void => {
    (timer instanceof Timeout ? timer : owner.pending.get(Number(timer)))?.close();
  };
  const timers: Timers = {
    setTimeout: (callback, delayMs, ...args) => add(after(delayMs), callback, args),
    setInterval: (callback, delayMs, ...args) => add(after(delayMs), callback, args, true),
    setImmediate: (callback, ...args) => add(soon, callback, args),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  return { timers, promises: promisesOf(timers, clock) };
}

function immediates(clock: Clock): Schedule {
  const queue: (() => void)[] = [];
  let rounds = 0;
  const runRound = (): void => {
    rounds += 1;
    for (const fire of queue.splice(0)) fire();
    if (queue.length === 0) rounds = 0;
  };
  return (fire) => {
    if (queue.push(fire) === 1) clock.setTimer(rounds < quickRoundsMax ? 0.001 : 1, runRound);
    // A closed `Timeout` ignores its call.
    return { cancel: () => undefined };
  };
}

/** `node:timers/promises`. */
function promisesOf(timers: Timers, clock: Clock): object {
  const setTimeout = (delayMs?: number, value?: unknown, options?: WaitOptions) =>
    wait((done) => timers.setTimeout(done, delayMs, value), options);
  const setImmediate = (value?: unknown, options?: WaitOptions) =>
    wait((done) => timers.setImmediate(done, value), options);
  async function* setInterval(delayMs = 1, value?: unknown, options?: WaitOptions) {
    for (let dueMs = clock.now() / 1e6 + delayMs; ; dueMs += delayMs) {
      yield await setTimeout(Math.ceil(dueMs - clock.now() / 1e6), value, options);
    }
  }
  Object.assign(timers.setTimeout, { [promisify.custom]: setTimeout });
  Object.assign(timers.setImmediate, { [promisify.custom]: setImmediate });
  const scheduler = {
    wait: (delayMs: number, options?: WaitOptions) => setTimeout(delayMs, undefined, options),
    yield: () => setImmediate(),
  };
  return { setTimeout, setImmediate, setInterval, scheduler };
}

function wait(start: (done: Callback) => Timeout, { signal, ref }: WaitOptions = {}) {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timeout.close();
      const error = new Error("The operation was aborted", { cause: signal?.reason });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    const timeout = start((value) => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    });
    if (ref === false) timeout.unref();
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}
