import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { type Effect, marked } from "../effect.ts";
import type { Instance } from "../fault.ts";
import { traitsOf } from "../known-faults.ts";
import { lastingOf } from "../verdict/survivable.ts";
import type { FaultRun } from "./fault-run.ts";

// An instance is one injection of a fault, and a `FaultRun` is its life cycle. Its effect lists the nodes and links that it
// affects under marks, such as `down`. A lasting effect, such as lost data, remains after the heal.

const nobody: ReadonlySet<NodeName> = new Set();

/** Tracks the fault instances in progress, and the permanent effects of all injected instances. */
export class ActiveFaults {
  readonly #runs = new Set<FaultRun>();
  readonly #lastingById = new Map<string, Effect>();

  get size(): number {
    return this.#runs.size;
  }

  add(run: FaultRun): void {
    this.#runs.add(run);
  }

  remove(run: FaultRun): void {
    this.#runs.delete(run);
  }

  /** Records the effects that no heal can undo. Called when the injection begins. */
  keepLasting({ id, instance }: FaultRun): void {
    const lasting = lastingOf(instance.effect);
    if (lasting !== null) this.#lastingById.set(id, lasting);
  }

  /** For an instance that the cluster refused. */
  dropLasting({ id }: FaultRun): void {
    this.#lastingById.delete(id);
  }

  /** Heals every instance as soon as possible. */
  endAll(): void {
    for (const run of this.#runs) run.end();
  }

  /**
   * The permanent effects plus those of all instances in progress, including instances that have only reserved their targets.
   * With `isInjected`, an instance in progress counts only from its injection until it is healed.
   */
  effects({ isInjected = false }: { readonly isInjected?: boolean } = {}): Effect[] {
    const effects = [...this.#lastingById.values()];
    for (const { phase, instance, holdsTargets } of this.#runs) {
      if (isInjected ? phase === "active" : holdsTargets) effects.push(instance.effect);
    }
    return effects;
  }

  hasUnprovenLoss(): boolean {
    return [...this.#runs].some((run) => traitsOf(run.fault).onClientTraffic && run.isUnproven);
  }

  /** Links on which a round trip can take `timeoutMs` or longer. To a client, they are as good as cut. */
  tooSlow(timeoutMs: number): Effect[] {
    return [...this.#runs].flatMap(({ phase, instance: { effect, detail } }) =>
      phase === "active" && effect.slow && 2 * Number(detail["delayMaxMs"]) >= timeoutMs
        ? { cut: effect.slow }
        : [],
    );
  }

  /** Kills that are healed, but whose nodes do not respond yet. */
  restarting(): FaultRun[] {
    return [...this.#runs].filter(
      ({ phase, instance }) => phase === "verifying" && instance.effect.down !== undefined,
    );
  }

  failing(): Instance[] {
    return [...this.#runs].filter((run) => run.isFailing).map(({ instance }) => instance);
  }

  /** The other instances that are injected and not yet healed. */
  othersThan(id: string): Instance[] {
    const others = [...this.#runs].filter((other) => other.id !== id && other.phase === "active");
    return others.map(({ instance }) => instance);
  }

  /** The nodes that other instances have permanently taken out of the cluster. */
  goneBut(id: string): ReadonlySet<NodeName> {
    if (this.#lastingById.size === 0) return nobody;
    const others = [...this.#lastingById].flatMap(([other, effect]) =>
      other === id ? [] : effect,
    );
    // A node that lost data may detect the loss and refuse to start.
    return new Set([
      ...marked(others, "retired"),
      ...marked(others, "forgets"),
      ...marked(others, "damaged"),
    ]);
  }
}
