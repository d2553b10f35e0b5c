import { canonicalJson } from "../../base/json.ts";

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
