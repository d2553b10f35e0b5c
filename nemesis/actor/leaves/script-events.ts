import type { RunEvent, Trigger } from "../../../cluster/interfaces/run-events.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type Routine, resultOf } from "../interpreter.ts";
import type { Scope } from "../scope.ts";

const keptMax = 100;

/** Keeps the events that a script waits for, because a step may cause one before the next step begins to wait. */
export class ScriptEvents {
  /** Earlier events do not count. */
  sinceNs = 0;
  readonly #scope: Scope;
  readonly #kept = new Map<string, RunEvent[]>();
  #onEvent: (() => void) | null = null;

  constructor(scope: Scope, triggers: readonly Trigger[], rng: Rng) {
    this.#scope = scope;
    for (const trigger of triggers) {
      if ("count" in trigger || this.#kept.has(JSON.stringify(trigger))) continue;
      const kept: RunEvent[] = [];
      this.#kept.set(JSON.stringify(trigger), kept);
      const keep = (event: RunEvent): void => {
        if (kept.push(event) > keptMax) kept.shift();
        this.#onEvent?.();
      };
      scope.watch(trigger, keep, rng);
    }
  }

  /** Waits for the first event that counts and is still unused. Writes count from now. */
  *next(trigger: Trigger): Routine<RunEvent> {
    const kept = this.#kept.get(JSON.stringify(trigger));
    let unwatch: (() => void) | undefined;
    const event = yield* resultOf<RunEvent>((done) => {
      if (kept === undefined) unwatch = this.#scope.watch(trigger, done);
      this.#onEvent = () => {
        const used = kept?.splice(0, kept.findIndex(({ atNs }) => atNs >= this.sinceNs) + 1).at(-1);
        if (used !== undefined) done(used);
      };
      this.#onEvent();
    });
    unwatch?.();
    this.#onEvent = null;
    this.sinceNs = event.atNs;
    return event;
  }
}
