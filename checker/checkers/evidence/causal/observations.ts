import { canonicalJson } from "../../../base/json.ts";
import { forms, type Operations, valueAt } from "../../../history/operations.ts";
import { whyUnused } from "../reads.ts";
import { timelines } from "../timelines.ts";
import { dataTypesOf } from "../versions.ts";

// For the `causal` checker: translates each operation (a row of `Operations`) into the values that it saw and the value that it
// wrote, so that registers, versioned keys, lists and sets can be checked alike.

/** In place of a writer's row: the state of a register before its first write. */
export const initialState = -1;

/** A value, version or element of one key. `writers` are the rows that may have created it, in call order. */
export type Item = { readonly value: unknown; readonly writers: number[]; isRead: boolean };

/** What an operation saw and wrote, if it took effect. */
export type Observation = {
  readonly isCollection: boolean;
  readonly saw: readonly Item[];
  readonly wrote?: Item | undefined;
};

export const unsupported = "unsupported";

/** By row: the observation, or the reason why the operation has none. `initial` is the first value of every plain register. */
export function observationsOf(operations: Operations, initial: unknown): (Observation | string)[] {
  const { count, functions, f } = operations;
  const observations = new Array<Observation | string>(count).fill(unsupported);
  const keys = timelines(operations);
  for (const [at, type] of dataTypesOf(operations, keys).entries()) {
    const isCollection = type === "list" || type === "set";
    const isSupported =
      isCollection || type === "versioned" ? initial === null : type === "register";
    if (!isSupported) continue;
    const observe = observerOf(operations, isCollection, initial);
    for (const row of keys[at]?.calls ?? []) {
      observations[row] = whyUnused(operations, row) ?? observe(row, functions[f[row] ?? 0] ?? "");
    }
  }
  return observations;
}

/** Returns the function that interprets the operations of one key, which it must receive in call order. */
function observerOf(
  { values, input, output }: Operations,
  isCollection: boolean,
  initial: unknown,
): (row: number, f: string) => Observation {
  const [itemOf, versionOf] = [itemTable(), itemTable()];
  const first = itemOf(initial);
  if (!isCollection) first.writers.push(initialState);
  versionOf(0).writers.push(initialState);
  const empty = initial === null ? [itemOf(""), itemOf({ value: null, version: 0 })] : [];

  function read(result: unknown, f: string): Item[] {
    if (isCollection) {
      const list = result ?? [];
      return Array.isArray(list) ? list.map(itemOf) : [{ value: list, writers: [], isRead: true }];
    }
    const item = itemOf(result);
    // The models with `get` have their own values for a missing key.
    if (f === "get" && !item.isRead && empty.includes(item)) item.writers.unshift(initialState);
    return [item];
  }

  return (row, f) => {
    if (f === "read" || f === "get") {
      const saw = read(valueAt(values, output, row) ?? null, f);
      for (const item of saw) item.isRead = true;
      return { isCollection, saw };
    }
    const write = (value: unknown, ...saw: Item[]): Observation => {
      const wrote = itemOf(value);
      wrote.writers.push(row);
      return { isCollection, saw, wrote };
    };
    const given = valueAt(values, input, row);
    if (f === "cas" && Array.isArray(given)) return write(given[1], itemOf(given[0]));
    if (f !== "put" || input.form[row] !== forms.versioned) return write(given);
    const version = input.b[row] ?? 0;
    versionOf(version + 1).writers.push(row);
    return write({ ...(given as object), version: version + 1 }, versionOf(version));
  };
}

function itemTable(): (value: unknown) => Item {
  // Two maps, so that a compound value's JSON is not confused with an identical string.
  const [simple, compound] = [new Map<unknown, Item>(), new Map<unknown, Item>()];
  return (value) => {
    const isCompound = typeof value === "object" && value !== null;
    const items = isCompound ? compound : simple;
    const key = isCompound ? canonicalJson(value) : (value ?? null);
    return items.getOrInsertComputed(key, () => ({ value, writers: [], isRead: false }));
  };
}
