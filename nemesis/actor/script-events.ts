import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { RunEvent, RunEvents, Trigger } from "../../cluster/interfaces/run-events.ts";

const keptMax = 100;

/** Keeps the events that a script waits for, because a step may cause one before the next step begins to wait. */
export class ScriptEvents {
  readonly #events: RunEvents | undefined;
  readonly #rng: Rng;
  readonly #kept = new Map<string, RunEvent[]>();
  readonly #unwatch = new Set<() => void>();
  #sinceNs = 0;
  #onEvent: (() => void) | null = null;

  constructor(events: RunEvents | undefined, triggers: readonly Trigger[], rng: Rng) {
    this.#rng = rng;
    this.#events = events;
    for (const trigger of triggers) {
      if (trigger.kind === "writes" || this.#kept.has(JSON.stringify(trigger))) continue;
      const kept: RunEvent[] = [];
      this.#kept.set(JSON.stringify(trigger), kept);
      this.#watch(trigger, (event) => {
        if (kept.push(event) > keptMax) kept.shift();
        this.#onEvent?.();
      });
    }
  }

  /** Earlier events no longer count. */
  ignoreBefore(ns: number): void {
    this.#sinceNs = ns;
  }

  /** Passes on the first event that counts and is still unused. Writes count from now. */
  next(trigger: Trigger, done: (event: RunEvent) => void): void {
    const finish = (event: RunEvent): void => {
      this.#onEvent = null;
      this.ignoreBefore(event.atNs);
      done(event);
    };
    const kept = this.#kept.get(JSON.stringify(trigger));
    if (kept === undefined) {
      const unwatch = this.#watch(trigger, (event) => {
        unwatch();
        finish(event);
      });
      return;
    }
    this.#onEvent = () => {
      const event = kept.splice(0, kept.findIndex(({ atNs }) => atNs >= this.#sinceNs) + 1).at(-1);
      if (event !== undefined) finish(event);
    };
    this.#onEvent();
  }

  stop(): void {
    for (const unwatch of this.#unwatch) unwatch();
  }

  #watch(trigger: Trigger, onEvent: (event: RunEvent) => void): () => void {
    const unwatch = this.#events?.watch(trigger, onEvent, this.#rng) ?? (() => undefined);
    this.#unwatch.add(unwatch);
    return unwatch;
  }
}
