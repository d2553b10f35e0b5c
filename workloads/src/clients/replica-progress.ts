import { isReadOnly, isServed } from "porcupine-ts/internal";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { backlogLimits } from "../../../cluster/interfaces/timeouts.ts";

/** A read's result as text. A set may list its elements in a different order each time. */
export function stateOf(value: unknown): string {
  return JSON.stringify(Array.isArray(value) ? value.toSorted() : value);
}

/**
 * Tells replicas that are catching up from replicas that are stuck. A replica may apply its backlog key by key, so progress on
 * any key counts for all. A state that a node has returned before is no progress.
 */
export class ReplicaProgress {
  /** Until when the latest progress justifies waiting, on the run's clock. */
  untilNs = 0;
  readonly #states = new Map<string, Set<string>>();
  readonly #recentNs: number;
  readonly #endNs: number;

  constructor(startNs: number, withinMs: number) {
    this.#recentNs = withinMs * backlogLimits.recentShare * 1e6;
    this.#endNs = startNs + withinMs * backlogLimits.periods * 1e6;
  }

  add(node: string, read: Invocation, completion: Completion, nowNs: number): void {
    if (!isReadOnly(read) || !isServed(completion)) return;
    const [name, state] = [JSON.stringify([node, read.key]), stateOf(completion.value)];
    const states = this.#states.get(name) ?? new Set([state]);
    this.#states.set(name, states);
    if (states.has(state)) return;
    states.add(state);
    this.untilNs = Math.min(nowNs + this.#recentNs, this.#endNs);
  }

  /** Whether the longest wait is over, although the replicas were still making progress. */
  isBehindAt(nowNs: number): boolean {
    return Math.min(nowNs, this.untilNs) >= this.#endNs;
  }
}
