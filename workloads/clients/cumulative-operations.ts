import type { Call } from "../../cluster/interfaces/custom-operations.ts";
import { type MadeCall, unusedValue } from "./called-objects.ts";

/** Each call costs one evaluation for each of its values, and a list shows in any two calls. */
const sampleMax = 20;

/** One value of a call, and what the call would be without it. */
type Change<Whole> = { readonly path: string; readonly value: unknown; readonly without: Whole };

/**
 * The operations without a `part` of which one response shows several calls, so that these do not replace each other. `held` are
 * the `calls` for which `holds` is true.
 */
export function cumulativeOperations(
  calls: readonly MadeCall[],
  held: readonly MadeCall[],
  holds: (call: MadeCall, changed: Call) => boolean,
): string[] {
  const candidates = held.filter(({ eventually }) => !eventually.partOf);
  return [...new Set(candidates.map(({ f }) => f))].filter((f) => {
    const own = candidates.filter((call) => call.f === f);
    if (own.length < 2) return false;
    // A few calls without a unique value may expect the same state by chance, as the same sum of other terms.
    const acknowledged = calls.filter((call) => call.f === f && call.completion?.type === "ok");
    const isMost = own.length * 2 >= acknowledged.length;
    const shown = new Map<string, unknown>();
    for (const call of own.slice(-sampleMax)) {
      for (const { path, value, without } of changesOf(call, isMost)) {
        if (holds(call, without)) continue;
        if (shown.has(path) && shown.get(path) !== value) return true;
        shown.set(path, value);
      }
    }
    return false;
  });
}

function* changesOf(call: MadeCall, ofAllValues: boolean): Generator<Change<Call>> {
  const { decoy, key, value, result, journey } = call;
  if (decoy) yield { path: "unique", value: JSON.stringify(value), without: decoy };
  if (!ofAllValues) return;
  for (const change of changedLeaves({ key, value, result, journey }, ""))
    yield { ...change, without: { ...call, ...(change.without as Partial<Call>) } };
}

/** A list counts as one value, because a result may repeat the whole object. */
function changedLeaves(whole: unknown, path: string): Change<unknown>[] {
  if (whole === undefined) return [];
  if (typeof whole !== "object" || whole === null || Array.isArray(whole))
    return [{ path, value: JSON.stringify(whole), without: unusedValue }];
  return Object.entries(whole).flatMap(([name, inner]) =>
    changedLeaves(inner, `${path}.${name}`).map((change) => ({
      ...change,
      without: { ...whole, [name]: change.without },
    })),
  );
}
