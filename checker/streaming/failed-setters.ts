import { canonicalJson } from "../base/json.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import { valuesSetBy } from "../history/failed-calls.ts";
import { valuesSeenBy, whyFailed } from "../reasons/recorded-as-failed.ts";
import { type StreamOperation, toOperation } from "./stream-operation.ts";

/** The limit across all keys. An anomaly cannot name a failed operation that is older than this. */
const keptMax = 10_000;

/** The latest operations that were recorded as failed, by key and by the value that each would have set. */
export class FailedSetters {
  readonly #setters = new Map<string, { readonly f: string; readonly index: number }>();

  add(operation: StreamOperation): void {
    const { f, index, key } = operation;
    if (operation.input === undefined) return;
    for (const value of valuesSetBy(toOperation(operation).input)) {
      this.#setters.set(nameOf(key, value), { f, index });
    }
    for (const oldest of this.#setters.keys()) {
      if (this.#setters.size <= keptMax) break;
      this.#setters.delete(oldest);
    }
  }

  /** If `operation` saw a value that one of the failed operations would have set, names that one in the anomaly. */
  nameIn(anomaly: Anomaly, operation: StreamOperation): Anomaly {
    if (this.#setters.size === 0 || anomaly.operation !== operation.index) return anomaly;
    for (const value of valuesSeenBy(toOperation(operation), true)) {
      const failed = this.#setters.get(nameOf(operation.key, value));
      if (failed === undefined) continue;
      const which = `the ${failed.f} of ${JSON.stringify(value)} at index ${failed.index}`;
      const reason = `${which} was recorded as failed: ${whyFailed(failed.f)}`;
      return { ...anomaly, expected: `${anomaly.expected}; ${reason}`, reason };
    }
    return anomaly;
  }
}

function nameOf(key: string | undefined, value: unknown): string {
  return canonicalJson([key ?? null, value]);
}
