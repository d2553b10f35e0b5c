import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { type Effect, marked } from "../effect.ts";
import type { Instance } from "../fault.ts";
import { lastingOf } from "../verdict/survivable.ts";
import type { FaultRun } from "./fault-run.ts";

const nobody: ReadonlySet<NodeName> = new Set();

/** The instances that are under way, and what is left for ever of those that were injected. */
export class ActiveFaults {
  readonly #runs = new Set<FaultRun>();
  readonly #lastingById = new Map<string, Effect>();

  get isEmpty(): boolean {
    return this.#runs.size === 0;
  }

  get size(): number {
    return this.#runs.size;
  }

  add(run: FaultRun): void {
    this.#runs.add(run);
  }

  remove(run: FaultRun): void {
    this.#runs.delete(run);
  }

  /** Its injection begins: whatever no heal takes away is there from now on. */
  keepLasting({ id, instance }: FaultRun): void {
    const lasting = lastingOf(instance.effect);
    if (lasting !== null) this.#lastingById.set(id, lasting);
  }

  /** Heals each as soon as possible. */
  endAll(): void {
    for (const run of this.#runs) run.end();
  }

  /**
   * What lasts, and the effects of all that are under way: those whose targets are only reserved
   * included, unless only those count that have begun and are not healed.
   */
  effects({ isInjected = false }: { readonly isInjected?: boolean } = {}): Effect[] {
    const effects = [...this.#lastingById.values()];
    for (const { phase, instance } of this.#runs) {
      if (!isInjected || phase === "active") effects.push(instance.effect);
    }
    return effects;
  }

  isUnproven(fault: string): boolean {
    return [...this.#runs].some((run) => run.fault === fault && run.isUnproven);
  }

  /** Kills that are healed, but whose nodes do not respond yet. */
  restarting(): FaultRun[] {
    return [...this.#runs].filter(
      ({ phase, instance }) => phase === "verifying" && instance.effect.down !== undefined,
    );
  }

  /** What else has begun and is not healed. */
  othersThan(run: FaultRun): Instance[] {
    const others: Instance[] = [];
    for (const other of this.#runs) {
      if (other !== run && other.phase === "active") others.push(other.instance);
    }
    return others;
  }

  /** Nodes that others than this instance keep from ever coming back. */
  goneBut(id: string): ReadonlySet<NodeName> {
    if (this.#lastingById.size === 0) return nobody;
    const others = [...this.#lastingById].flatMap(([other, effect]) =>
      other === id ? [] : effect,
    );
    // One that forgets may find out, and stay away.
    return new Set([...marked(others, "retired"), ...marked(others, "forgets")]);
  }
}
