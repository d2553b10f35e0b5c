import { canonicalJson } from "../base/json.ts";
import type { Operation } from "../history/operation.ts";
import type { Model } from "./model.ts";

/** The required parts of a custom model. The rest has defaults that are correct for any model. */
export type ModelSpec<State> = Pick<Model<State>, "init" | "step"> &
  Partial<Omit<Model<State>, "init" | "step">> & {
    /** Compares two states. Needed if states are not JSON values and there is no `key`. */
    equal?(a: State, b: State): boolean;
    /** Speeds up `equal`. Returns any number or string; equal states must have equal hashes. */
    hash?(state: State): number | string;
  };

/**
 * Defines a custom model. Only `init` and `step` are required.
 *
 * By default, any `f` is accepted, keys are independent, states must be JSON values (otherwise a `TypeError` is thrown), and
 * the search detects which operations are observers. Providing `isObserver` makes checks faster and cores smaller.
 */
export function defineModel<State>(spec: ModelSpec<State>): Model<State> {
  const { equal, hash, ...rest } = spec;
  return {
    name: "own",
    summary: spec.name ?? "a custom model",
    functions: [],
    partitionByKey: true,
    key: equal === undefined ? stateKey : keyByEqual(equal, hash),
    isObserver: () => false,
    findsObservers: spec.isObserver === undefined,
    describeState: (state) => JSON.stringify(state) ?? String(state),
    describeOperation,
    ...rest,
  };
}

/** The canonical JSON of a state. Throws for values that would make different states serialize alike. */
export function stateKey(state: unknown): string {
  refuseUnkeyable(state);
  return canonicalJson(state);
}

/** `within` lists the arrays and objects that contain the value. */
function refuseUnkeyable(value: unknown, within: readonly unknown[] = []): void {
  if (value === null || typeof value === "string" || typeof value === "boolean") return;
  if (typeof value === "number" && Number.isFinite(value)) return;
  if (typeof value === "number") {
    throw new TypeError(`a state contains ${value}, which is not JSON: define key or equal`);
  }
  if (within.includes(value)) {
    throw new TypeError("a state contains a circular reference: define key or equal");
  }
  const deeper = [...within, value];
  if (Array.isArray(value)) {
    for (const item of value) refuseUnkeyable(item, deeper);
    return;
  }
  const isRecord = typeof value === "object" && isPlainPrototype(Object.getPrototypeOf(value));
  if (!isRecord) {
    const what = typeof value === "object" ? (value?.constructor?.name ?? "object") : typeof value;
    throw new TypeError(`a state contains a ${what}, which is not JSON: define key or equal`);
  }
  // An absent field and one that is undefined are the same.
  for (const field of Object.values(value as object)) {
    if (field !== undefined) refuseUnkeyable(field, deeper);
  }
}

function isPlainPrototype(prototype: unknown): boolean {
  return prototype === null || prototype === Object.prototype;
}

/** Numbers states in order of appearance, and keeps them for the lifetime of the model. */
function keyByEqual<State>(
  equal: (a: State, b: State) => boolean,
  hash: (state: State) => number | string = () => 0,
): (state: State) => number {
  const buckets = new Map<number | string, { readonly state: State; readonly id: number }[]>();
  let count = 0;
  return (state) => {
    const name = hash(state);
    let bucket = buckets.get(name);
    if (bucket === undefined) {
      bucket = [];
      buckets.set(name, bucket);
    }
    const known = bucket.find((other) => equal(other.state, state));
    if (known !== undefined) return known.id;
    bucket.push({ state, id: count });
    return count++;
  };
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const asked = input === undefined ? "" : ` ${JSON.stringify(input)}`;
  const described = output === undefined ? outcome : JSON.stringify(output);
  return `client ${process}: ${f}${asked} -> ${error ?? described}`;
}
