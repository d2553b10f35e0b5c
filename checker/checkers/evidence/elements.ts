import { canonicalJson } from "../../base/json.ts";
import { type Operations, outcomes } from "../../history/operations.ts";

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

/** Whether a read observed the state: it was acknowledged, or rejected because the key was absent. */
export function hasAnswer({ outcome, error, errors }: Operations, row: number): boolean {
  if (outcome[row] === outcomes.ok) return true;
  return outcome[row] === outcomes.refused && errors[error[row] ?? 0] === "ErrNoKey";
}

/** Why a row is neither a write that may have happened nor a read with a result; null if it is one of them. */
export function whyUnused(operations: Operations, row: number): string | null {
  const { functions, f, outcome } = operations;
  const isRead = functions[f[row] ?? 0] === "read";
  if (isRead && hasAnswer(operations, row)) return null;
  if (outcome[row] === outcomes.refused) return "failed";
  return isRead ? "without-a-response" : null;
}
