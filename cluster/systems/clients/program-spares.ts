import type { ProgramProcess } from "./program-process.ts";

export type SparesOptions = {
  /** How many processes to keep ready when nobody is waiting for one. */
  readonly count: number;
  /** How long a process of this program is expected to need at most. */
  readonly expectedMs: () => number;
  /** The longest time that a process may need. */
  readonly startMs: number;
  readonly spawn: () => ProgramProcess;
  /** Whether the process responds within the timeout. */
  readonly probe: (program: ProgramProcess, timeoutMs: number) => Promise<boolean>;
};

type Waiter = {
  readonly slot: string;
  /** Ends the wait if the slot has a process now. */
  readonly retry: () => void;
};

/** An open-loop workload can ask for a hundred processes at once, and starting them all would starve the nodes. */
const startingMax = 4;
/** A program that exits while its node is down must not be restarted in a tight loop. */
const retryAfterMs = 500;

/** Starts replacement processes in the background, and hands out only those that have responded. */
export class ProgramSpares {
  readonly #options: SparesOptions;
  readonly #starting = new Set<ProgramProcess>();
  readonly #waiters = new Set<Waiter>();
  #ready: ProgramProcess[] = [];
  /** Starts in a row that timed out. The first start competes with all other clients, so it gets all of `startMs`. */
  #timeouts = Number.POSITIVE_INFINITY;
  #retryAtMs = 0;
  #hasEnded = false;

  constructor(options: SparesOptions) {
    this.#options = options;
  }

  /** Starts the processes that are missing. Resolves when each of them is ready or has been given up. */
  async fill(): Promise<void> {
    if (this.#hasEnded || performance.now() < this.#retryAtMs) return;
    const slots = new Set([...this.#waiters].map(({ slot }) => slot));
    const wanted = this.#options.count + slots.size - this.#alive().length;
    const length = Math.min(wanted, startingMax) - this.#starting.size;
    await Promise.all(Array.from({ length }, () => this.#startOne()));
  }

  /** A process that is ready, or null. */
  take(): ProgramProcess | null {
    const program = this.#alive().shift() ?? null;
    // Deferred until the waiter that takes this process has left the queue.
    if (program !== null) queueMicrotask(() => void this.fill());
    return program;
  }

  /** Resolves when `hasProcess` is true, or after `waitMs`. Waiters with the same `slot` share one process. */
  wait(slot: string, waitMs: number, hasProcess: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        this.#waiters.delete(waiter);
        resolve();
      };
      const retry = (): void => {
        if (this.#hasEnded || hasProcess()) finish();
      };
      const waiter = { slot, retry };
      const timer = setTimeout(finish, waitMs);
      this.#waiters.add(waiter);
      void this.fill();
    });
  }

  end(): void {
    this.#hasEnded = true;
    for (const program of [...this.#starting, ...this.#ready]) program.end("was closed");
    for (const { retry } of this.#waiters) retry();
  }

  #alive(): ProgramProcess[] {
    this.#ready = this.#ready.filter(({ fate }) => fate === null);
    return this.#ready;
  }

  async #startOne(): Promise<void> {
    const { spawn, probe, expectedMs, startMs } = this.#options;
    const program = spawn();
    this.#starting.add(program);
    // The probe may be blocked for good by a fault, so the first attempts do not get all of `startMs`.
    const limitMs = expectedMs() * 2 ** this.#timeouts;
    const isReady = await probe(program, Math.min(limitMs, startMs));
    this.#starting.delete(program);
    if (isReady) {
      this.#timeouts = 0;
      this.#ready.push(program);
      for (const { retry } of this.#waiters) retry();
    } else if (program.fate === null) {
      this.#timeouts += 1;
      program.end("did not start in time");
    } else {
      this.#retryAtMs = performance.now() + retryAfterMs;
      return;
    }
    void this.fill();
  }
}
