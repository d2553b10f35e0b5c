import { groupBy } from "../../../base/group-by.ts";
import { leavesOf, namedFields } from "./call-values.ts";
import { isAcknowledged, type LookupRule, precedes, type RecordedCall } from "./lookups.ts";
import { describe, type LookedUp } from "./unsettled-objects.ts";

/**
 * Why an object may have replaced another one, or undefined. Two calls that each create an object got the same result, and
 * nothing may have deleted the first. The lookup cannot tell a reused id from an operation that also updates.
 */
export function findReusedId({ lookup, calls, others, rules }: LookedUp): string | undefined {
  const ruleOf = ({ invocation }: RecordedCall) => rules[invocation.f];
  const creations = calls.filter(
    (call) =>
      isAcknowledged(call) &&
      ruleOf(call)?.needsResult === "request" &&
      lookup.parts?.[call.invocation.index] === undefined,
  );
  // A call is no deletion if its `expect` is known to be false for an absent object.
  const deletions = [...others, ...calls].filter(
    (call) => ruleOf(call)?.needsResult !== "request" && ruleOf(call)?.control?.holds !== false,
  );
  for (const [at, later] of creations.entries()) {
    const earlier = creations[at - 1];
    if (earlier?.invocation.f !== later.invocation.f || describe(earlier) === describe(later))
      continue;
    const [from, to] = [earlier.invocation.index, later.completion?.index ?? Infinity];
    const mayBeDeleted = deletions.some(
      (one) => one.invocation.index < to && !precedes(one, earlier),
    );
    const showsBoth = [from, later.invocation.index].every((one) => lookup.holds.includes(one));
    if (!mayBeDeleted && !showsBoth)
      return `${describe(earlier)} and ${describe(later)} both lead to ${lookup.request}`;
  }
  return undefined;
}

/**
 * The same for two passes of a journey, and for two users: both completed the same object, so the later one hides whether the
 * earlier one was lost. `faults` are indexes of lines.
 */
export function findReusedAcrossFaults(
  objects: readonly LookedUp[],
  faults: readonly number[],
): string[] {
  const merged = [...groupBy(objects, ({ lookup }) => lookup.sharedRequest)].flatMap(
    ([request, all]) => {
      if (request === undefined || all[0] === undefined) return [];
      const calls = all
        .flatMap((one) => one.calls)
        .sort((a, b) => a.invocation.index - b.invocation.index);
      return { ...all[0], lookup: { ...all[0].lookup, request }, calls };
    },
  );
  const ofPasses = findRepeats(objects, faults, (rule) => rule?.createdBy !== undefined);
  if (ofPasses.length > 0) return ofPasses;
  return findRepeats(
    merged,
    faults,
    (rule) => rule?.createdBy !== undefined || rule?.needsResult === "request",
  );
}

/** The same for the items of a list, which `expect` finds by a call's result. `cumulative` are the operations that need no `part` to have items. */
export function findReusedItems(
  objects: readonly LookedUp[],
  faults: readonly number[],
  cumulative: ReadonlySet<string>,
): string[] {
  const items = objects.flatMap(({ lookup, calls, ...object }) => {
    const adds = calls.filter(({ invocation: { f, index } }) =>
      lookup.parts?.[index] === undefined ? cumulative.has(f) : !object.rules[f]?.changesField,
    );
    const idOf = ({ invocation, completion }: RecordedCall) =>
      readBy(object.rules[invocation.f]?.expect ?? "", completion?.value, ["result", invocation.f]);
    const isEcho = (call: RecordedCall) =>
      idOf(call).every((value) => leavesOf(call.invocation.value).includes(value));
    // Random arguments repeat by chance.
    if (adds.every(isEcho)) return [];
    const byId = groupBy(adds, (call) => idOf(call).join(", "));
    return [...byId].map(([id, same]) => ({
      ...object,
      lookup: { ...lookup, request: `item ${id} of ${lookup.request}` },
      calls: same,
    }));
  });
  return findRepeats(items, faults, (rule) => rule?.needsResult === "expect");
}

/** What `expect` reads of a value that has one of these names. In a journey, the step's name stands for its result. */
function readBy(expect: string, value: unknown, names: readonly string[]): unknown[] {
  const dotted = expect.replaceAll(/\??\.?\[['"]?|\?\./g, ".").replaceAll(/['"]?\]/g, "");
  const named = namedFields(value, expect);
  // The response often has fields of the same names. Only destructuring reads a field without its path.
  const direct = named.filter(([field]) =>
    names.some((name) => dotted.includes(`${name}.${field}`)),
  );
  if (named.length === 0) return leavesOf(value);
  return (direct.length > 0 ? direct : named).flatMap(([field, one]) =>
    readBy(
      expect,
      one,
      names.map((name) => `${name}.${field}`),
    ),
  );
}

/** If an id also repeats without a fault in between, its step does not create objects, or each user has separate ids. */
function findRepeats(
  objects: readonly LookedUp[],
  faults: readonly number[],
  hasNewObject: (rule: LookupRule | undefined) => boolean,
): string[] {
  const passOf = ({ journey, callId, index }: RecordedCall["invocation"]) =>
    journey?.id ?? callId ?? index;
  const pairs = objects.flatMap(({ lookup, calls, rules }) => {
    const ends = calls
      .filter(isAcknowledged)
      .map(({ invocation }) => invocation)
      .filter(({ f }) => hasNewObject(rules[f]));
    const latest = new Map<string, RecordedCall["invocation"]>();
    return ends.flatMap((later) => {
      const { f, index, journey } = later;
      const earlier = latest.get(f);
      latest.set(f, later);
      if (earlier === undefined || passOf(earlier) === passOf(later)) return [];
      const both = journey
        ? `the ${rules[f]?.createdBy ?? f} steps of two ${journey.name} journeys`
        : `two ${f} calls`;
      const text = `${both} both lead to ${lookup.request}`;
      return {
        f,
        text,
        spansFault: faults.some((fault) => earlier.index < fault && fault < index),
      };
    });
  });
  const usual = new Set(pairs.flatMap(({ f, spansFault }) => (spansFault ? [] : f)));
  return pairs.flatMap(({ f, text }) => (usual.has(f) ? [] : text));
}
