import type { FaultIds } from "./fault-ids.ts";
import type { PlannedFault } from "./planned-fault.ts";

/** The limit per fault type, so that a fault that can never take effect does not fill a long run with retries. */
const madeUpForMax = 10;

/** Plans retries of failed instances, until one instance of that fault type takes effect. */
export class RetryPlanner {
  /** The start of the final quiet period, in milliseconds since the schedule started. */
  readonly #endMs: number;
  /** The fault types that have taken effect. */
  readonly #effective = new Set<string>();
  readonly #ids: FaultIds;
  /** The number of planned instances of each type that were retried, and the ids of the retries. */
  readonly #madeUpFor = new Map<string, number>();
  readonly #retries = new Set<string>();

  constructor(ids: FaultIds, endMs: number) {
    this.#endMs = endMs;
    this.#ids = ids;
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
      const count = this.#madeUpFor.get(fault) ?? 0;
      if (count === madeUpForMax) return null;
      this.#madeUpFor.set(fault, count + 1);
    }
    const id = this.#ids.next(fault);
    this.#retries.add(id);
    return { ...failed, id, fromMs, untilMs };
  }
}
