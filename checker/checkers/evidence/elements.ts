import { HistoryError } from "../../base/errors.ts";
import { canonicalJson } from "../../base/json.ts";
import { type Operations, outcomes, valueAt } from "../../history/operations.ts";

/** Numbers JSON values from 0 in order of appearance. Two ids are equal iff their values are. */
export class Elements {
  readonly #simple = new Map<unknown, number>();
  /** Kept separately, so that a compound value's JSON is not confused with an identical string. */
  readonly #compound = new Map<string, number>();
  readonly #values: unknown[] = [];

  get count(): number {
    return this.#values.length;
  }

  idOf(value: unknown): number {
    if (typeof value === "object" && value !== null) {
      return this.#intern(this.#compound, canonicalJson(value), value);
    }
    return this.#intern(this.#simple, value ?? null, value);
  }

  value(id: number): unknown {
    return this.#values[id];
  }

  /** The element as JSON, for display. */
  text(id: number): string {
    return canonicalJson(this.value(id));
  }

  #intern<K>(ids: Map<K, number>, key: K, value: unknown): number {
    let id = ids.get(key);
    if (id === undefined) {
      id = this.#values.length;
      ids.set(key, id);
      this.#values.push(value);
    }
    return id;
  }
}

/** The list that an operation returned. Null or no value means an empty list. Throws `HistoryError`. */
export function listAt(operations: Operations, row: number): readonly unknown[] {
  const output = valueAt(operations.values, operations.output, row) ?? [];
  if (Array.isArray(output)) return output;
  const index = operations.index[row] ?? 0;
  throw new HistoryError(`op ${index}: expected a list, got ${JSON.stringify(output)}`, { index });
}

/** Whether a read observed the state: it was acknowledged, or rejected because the key was absent. */
export function hasAnswer({ outcome, error, errors }: Operations, row: number): boolean {
  if (outcome[row] === outcomes.ok) return true;
  return outcome[row] === outcomes.refused && errors[error[row] ?? 0] === "ErrNoKey";
}
