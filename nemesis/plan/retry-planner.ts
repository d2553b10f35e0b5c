import type { PlannedFault } from "./planned-fault.ts";

/** The limit per fault type, so that a fault that can never take effect does not fill a long run with retries. */
const madeUpForMax = 10;

/** Plans retries of failed instances, until one instance of that fault type takes effect. */
export class RetryPlanner {
  /** The start of the final quiet period, in milliseconds since the nemesis started. */
  readonly #endMs: number;
  /** The fault types that have taken effect. */
  readonly #effective = new Set<string>();
  /** The number of instances of each fault type. */
  readonly #countByFault = new Map<string, number>();
  /** The number of planned instances of each type that were retried, and the ids of the retries. */
  readonly #madeUpFor = new Map<string, number>();
  readonly #retries = new Set<string>();

  constructor(planned: readonly PlannedFault[], endMs: number) {
    this.#endMs = endMs;
    for (const { fault } of planned) countOneMore(this.#countByFault, fault);
  }

  tookEffect(fault: string): void {
    this.#effective.add(fault);
  }

  /** Plans a copy of a failed instance that starts at `fromMs`. Returns null if it should not be retried. */
  planRetry(failed: PlannedFault, fromMs: number): PlannedFault | null {
    const { fault, what } = failed;
    const untilMs = fromMs + failed.untilMs - failed.fromMs;
    if (this.#effective.has(fault) || what.kind !== "draw" || untilMs > this.#endMs) return null;
    if (!this.#retries.has(failed.id)) {
      if (this.#madeUpFor.get(fault) === madeUpForMax) return null;
      countOneMore(this.#madeUpFor, fault);
    }
    const id = `${fault}-${countOneMore(this.#countByFault, fault)}`;
    this.#retries.add(id);
    return { ...failed, id, fromMs, untilMs };
  }
}

/** Increments the count of this fault type and returns the new count. */
export function countOneMore(counts: Map<string, number>, fault: string): number {
  const counted = (counts.get(fault) ?? 0) + 1;
  counts.set(fault, counted);
  return counted;
}
