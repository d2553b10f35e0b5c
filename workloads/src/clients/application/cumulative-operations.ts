// Tells writes that add to an object, such as comments, from writes that replace each other, such as renames. It changes each
// value of a call in turn: if the call's `expect` then fails, the response shows that value.
import { namedFields } from "porcupine-ts/internal";
import type { Call } from "../../../../cluster/interfaces/custom-operations.ts";
import { type MadeCall, unusedValue } from "./called-objects.ts";

/** Each call costs some evaluations for each of its values, and a list shows in any two calls. */
const sampleMax = 20;

/** One value of a call, and the same call with other values in its place. */
type Change = { readonly path: string; readonly value: unknown; readonly others: Call[] };

/**
 * The operations without a `part` of which one response shows several calls, so that these do not replace each other. `held` are
 * the calls for which `holds` is true.
 */
export function cumulativeOperations(
  held: readonly MadeCall[],
  holds: (call: MadeCall, changed: Call) => boolean,
): string[] {
  const candidates = held.filter(({ eventually }) => !eventually.partOf);
  return [...new Set(candidates.map(({ f }) => f))].filter((f) => {
    const own = candidates.filter((call) => call.f === f).slice(-sampleMax);
    if (own.length < 2) return false;
    const shown = new Map<string, string>();
    for (const call of own) {
      for (const { path, value, others } of changesOf(call)) {
        if (others.some((other) => holds(call, other))) continue;
        const text = JSON.stringify(value);
        if ((shown.get(path) ?? text) !== text) return true;
        shown.set(path, text);
      }
    }
    return false;
  });
}

function* changesOf(call: MadeCall): Generator<Change> {
  const { decoy, journey, eventually } = call;
  function* within(whole: unknown, path: string, put: (value: unknown) => Call): Generator<Change> {
    const fields = namedFields(whole, eventually.reads);
    if (fields.length === 0 && whole !== undefined)
      yield { path, value: whole, others: extremesLike(whole).map(put) };
    for (const [name, inner] of fields)
      yield* within(inner, `${path}.${name}`, (value) => put({ ...Object(whole), [name]: value }));
  }
  if (decoy) yield { path: "unique", value: call.value, others: [decoy] };
  for (const name of ["key", "value", "result"] as const)
    yield* within(call[name], name, (value) => ({ ...call, [name]: value }));
  if (journey)
    yield* within(journey.results, "steps", (results) => ({
      ...call,
      journey: { ...journey, results: Object(results) },
    }));
}

/** A value that `expect` only compares with a bound, such as a version, names no item. One of these then holds in its place. */
function extremesLike(value: unknown): unknown[] {
  return typeof value === "number"
    ? [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER]
    : [`!${unusedValue}`, unusedValue];
}
