import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import type { Ending, Host } from "../guest.ts";
import { Lines } from "../lines.ts";
import { describeUncaught, type FormatStack } from "./stacks.ts";

export type Callback = (...args: unknown[]) => unknown;

/** The parts of the real `process` and `Error` that Node's own modules use on a program's behalf. */
type Hooks = Record<"nextTick" | "emit" | "emitWarning" | "formatStack", unknown>;
const thread = process as unknown as Hooks & { _tickCallback?(): void };

/** Unwinds the stack of a program that has ended. */
const stopped = Symbol("the program has ended");
/** An endless loop that prints must not fill the memory before the watchdog ends it. */
const turnOutputMax = 64 * 1024 * 1024;

let current: { readonly turns: Turns; readonly hooks: Hooks } | null = null;

/** Returns the previous hooks. */
function install(hooks: Hooks): Hooks {
  const { nextTick, emit, emitWarning } = thread;
  const previous = { nextTick, emit, emitWarning, formatStack: Error.prepareStackTrace };
  thread.nextTick = hooks.nextTick;
  thread.emit = hooks.emit;
  thread.emitWarning = hooks.emitWarning;
  Error.prepareStackTrace = hooks.formatStack as FormatStack;
  return previous;
}

/** `_tickCallback` is undocumented, and does nothing inside a microtask. */
export function assertCanRunPromises(): void {
  let hasRun = false;
  void Promise.resolve().then(() => {
    hasRun = true;
  });
  thread._tickCallback?.();
  assert(hasRun, "cannot run a program's promises: start the simulation from `setImmediate`");
}

/** Ends the turn that the watchdog interrupted. Returns the program's ending if it already had one. */
export function abandonTurn(): Ending | null {
  if (current === null) return null;
  const { turns, hooks } = current;
  install(hooks);
  current = null;
  turns.kill();
  return turns.ending;
}

/**
 * The simulated event loop of a user's program. A turn runs one callback, and then ticks and promises until there are none.
 *
 * Programs share the thread's microtask queue, because they await promises of Node's own modules. It is empty between turns.
 */
export class Turns {
  /** Becomes the program's `process`. */
  readonly events: EventEmitter & { exitCode?: number } = new EventEmitter();
  ending: Ending | null = null;
  /** Counts the timers and operations that keep the program alive. */
  references = 0;
  isReading: () => boolean = () => false;
  readonly #host: Host;
  readonly #lines: Record<1 | 2, Lines>;
  readonly #rejections = new Map<unknown, unknown>();
  readonly #hooks: Hooks;
  #ticks: (() => void)[] = [];
  /** Output waits for the end of the turn, so that neither a stack overflow nor the watchdog interrupts the host. */
  #output: [1 | 2, string | Uint8Array][] = [];
  #outputLength = 0;
  #isKilled = false;
  #isExiting = false;

  constructor(host: Host, formatStack: FormatStack) {
    this.#host = host;
    this.#lines = {
      1: new Lines((line) => this.#isKilled || host.stdout(line)),
      2: new Lines((line) => this.#isKilled || host.stderr(line)),
    };
    const emit = (name: string, value: unknown, promise: unknown): boolean => {
      if (name === "unhandledRejection") this.#rejections.set(promise, value);
      if (name === "rejectionHandled") this.#rejections.delete(value);
      return true;
    };
    this.#hooks = { nextTick: this.nextTick, emit, emitWarning: this.warn, formatStack };
  }

  get isAlive(): boolean {
    return this.ending === null && !this.#isKilled;
  }

  run(callback: () => void): void {
    if (!this.isAlive) return;
    const hooks = install(this.#hooks);
    current = { turns: this, hooks };
    try {
      this.#settle(callback);
      if (this.#isDone()) this.#settle(() => this.events.emit("beforeExit", 0));
      if (this.#isDone()) this.#settle(() => this.exit());
    } finally {
      install(hooks);
      current = null;
    }
    this.#report();
  }

  /** Runs the program's code, and treats an error as uncaught. */
  guard(callback: () => void): void {
    try {
      if (this.isAlive) callback();
    } catch (error) {
      this.uncaught(error);
    }
  }

  uncaught(error: unknown, origin = "uncaughtException"): void {
    try {
      if (!this.isAlive || this.events.emit("uncaughtException", error, origin)) return;
      this.#emitExit(1);
      this.#crash(error);
    } catch (second) {
      this.#crash(second);
    }
  }

  readonly nextTick = (callback: Callback, ...args: unknown[]): void => {
    this.#ticks.push(() => callback(...args));
  };

  readonly warn = (warning: unknown): void => this.write(2, `Warning: ${warning}\n`);

  readonly exit = (code: number = this.events.exitCode ?? 0): never => {
    this.#emitExit(code);
    return this.#stop({ kind: "exit", code: code & 0xff });
  };

  /** Ends the program for good, even if it catches the error. */
  unsupported(call: string, more?: { readonly isDiskFull: true }): never {
    return this.#stop({ kind: "unsupported", call, ...more });
  }

  /** Promises that were already queued still run after the end. This keeps them from having effects. */
  assertAlive(): void {
    if (!this.isAlive) throw stopped;
  }

  write(descriptor: 1 | 2, chunk: string | Uint8Array): void {
    // A short write takes more memory than its text.
    this.#outputLength += chunk.length + 64;
    if (!this.isAlive || this.#outputLength > turnOutputMax) return;
    this.#output.push([descriptor, typeof chunk === "string" ? chunk : Buffer.from(chunk)]);
  }

  kill(): void {
    this.#isKilled = true;
  }

  #settle(callback: () => void): void {
    this.guard(callback);
    do {
      while (this.#ticks.length > 0) {
        const ticks = this.#ticks;
        this.#ticks = [];
        for (const tick of ticks) this.guard(tick);
      }
      thread._tickCallback?.();
    } while (this.#ticks.length > 0 || this.#reportRejections());
  }

  #reportRejections(): boolean {
    if (this.#rejections.size === 0) return false;
    for (const [promise, reason] of this.#rejections) {
      this.guard(() => {
        const isHandled = this.events.emit("unhandledRejection", reason, promise);
        if (!isHandled) this.uncaught(reason, "unhandledRejection");
      });
    }
    this.#rejections.clear();
    return true;
  }

  #report(): void {
    if (this.#outputLength > turnOutputMax) {
      this.ending = { kind: "unsupported", call: "printing more than 64 MB at once" };
      this.#output = [];
    }
    this.#outputLength = 0;
    for (const [descriptor, chunk] of this.#output.splice(0)) this.#lines[descriptor].write(chunk);
    if (this.ending === null) return;
    this.#lines[2].flush();
    // The rest of the line may have been cut off by Whitewater.
    if (this.ending.kind !== "unsupported") this.#lines[1].flush();
    if (!this.#isKilled) this.#host.ended(this.ending);
  }

  #isDone(): boolean {
    return this.references === 0 && !this.isReading();
  }

  #emitExit(code: number): void {
    if (this.#isExiting) return;
    this.#isExiting = true;
    this.events.emit("exit", code);
  }

  #crash(error: unknown): void {
    this.ending ??= { kind: "crash", reason: describeUncaught(error) };
  }

  #stop(ending: Ending): never {
    this.ending ??= ending;
    throw stopped;
  }
}
