import type { NodeName, Timer } from "../../../cluster/interfaces/node-env.ts";
import { forEach } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Target } from "../admission.ts";
import { againMs } from "../fault-run.ts";
import type { Baseline } from "../injector.ts";
import type { Scope } from "../scope.ts";

// A baseline is the probe before an injection. It is clean if it does not show the fault's effect yet.

const refreshMs = 1000;

/** Each baseline is used once, so two steps that ask for the same instance need different ids. */
export type Candidate = Target & { readonly id?: string };

/** While a fault waits for an event, probes each instance that it may become, so that the injection need not wait for a probe. */
export class Baselines {
  readonly #scope: Scope;
  readonly #candidates: () => readonly Candidate[];
  /** The last clean probe of each candidate. It is not current if a later one was not clean, or a fault has run since. */
  readonly #kept = new Map<string, { readonly baseline: Baseline; isCurrent: boolean }>();
  #timer: Timer | null = null;
  /** A probe that started before the latest `stop` is outdated. */
  #stops = 0;

  constructor(scope: Scope, candidates: () => readonly Candidate[]) {
    this.#scope = scope;
    this.#candidates = candidates;
  }

  /** Probes now, and then repeatedly until `stop`. */
  start(): void {
    const { injector, options } = this.#scope;
    const stops = this.#stops;
    const targets = new Map(this.#candidates().map((target) => [keyOf(target), target]));
    for (const key of this.#kept.keys()) if (!targets.has(key)) this.#kept.delete(key);
    forEach(
      injector.needsQuiet() ? [] : [...targets],
      ([key, target], next) =>
        injector.probeAhead(target, (baseline) => {
          if (stops !== this.#stops) return;
          const last = baseline ?? this.#kept.get(key)?.baseline;
          if (last) this.#kept.set(key, { baseline: last, isCurrent: baseline !== null });
          next(null);
        }),
      () => {
        const isComplete = [...targets.keys()].every((key) => this.#kept.get(key)?.isCurrent);
        this.#timer = options.clock.setTimer(isComplete ? refreshMs : againMs, () => this.start());
      },
    );
  }

  stop(): void {
    this.#stops += 1;
    this.#timer?.cancel();
    for (const kept of this.#kept.values()) kept.isCurrent = false;
  }

  /** Undefined if the instance needs a probe of its own. */
  take(target: Candidate, eventNode: NodeName | null): Baseline | undefined {
    const key = keyOf(target);
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    // A node that is starting does not respond yet, but its event shows that there is a process to stop.
    const isRunning = target.instance.effect.down?.every((node) => node === eventNode) === true;
    return kept?.isCurrent === true || isRunning ? kept?.baseline : undefined;
  }
}

function keyOf({ id, fault, instance }: Candidate): string {
  return JSON.stringify([id, fault.name, instance]);
}
