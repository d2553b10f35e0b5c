import { describe } from "./call-text.ts";
import { guessPaths, leavesOf, namedFields, type Paths } from "./call-values.ts";
import {
  isAcknowledged,
  isIn,
  type LookedUp,
  type LookupRule,
  mayDelete,
  precedes,
  type RecordedCall,
} from "./lookups.ts";

// An application that loses an object may give its id to the next one. The lookup of that id then succeeds, and hides the loss
// from the `eventually` checker. This file finds such calls, which make the verdict `unknown`.

/** The index of a call whose object may have replaced another one, and the evidence. */
type Reuse = readonly [index: number, text: string];

/** `faults` are indexes of lines. `cumulative` are the operations that need no `part` to have items. */
export function findReusedIds(
  objects: readonly LookedUp[],
  faults: readonly number[],
  cumulative: ReadonlySet<string>,
): Map<number, string> {
  return new Map([
    ...findReusedItems(objects, faults, cumulative),
    ...findReusedAcrossFaults(objects, faults),
    ...objects.flatMap(findReusedId),
  ]);
}

/**
 * Two calls that each create an object got the same result, and nothing may have deleted the first.
 * The lookup cannot tell a reused id from an operation that also updates.
 */
function findReusedId({ lookup, calls, others, rules }: LookedUp): Reuse[] {
  const ruleOf = ({ invocation }: RecordedCall) => rules[invocation.f];
  const creations = calls.filter(
    (call) =>
      isAcknowledged(call) &&
      !isIn(lookup.found, call) &&
      ruleOf(call)?.needsResult === "request" &&
      lookup.parts?.[call.invocation.index] === undefined,
  );
  const deletions = [...others, ...calls].filter((call) => mayDelete(ruleOf(call)));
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
      return [
        [
          later.invocation.index,
          `${describe(earlier)} and ${describe(later)} both lead to ${lookup.request}`,
        ],
      ];
  }
  return [];
}

/**
 * The same for two passes of a journey, and for two users: both completed the same object, so the later one hides whether the
 * earlier one was lost.
 */
function findReusedAcrossFaults(objects: readonly LookedUp[], faults: readonly number[]): Reuse[] {
  const merged = [...Map.groupBy(objects, ({ lookup }) => lookup.sharedRequest)].flatMap(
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

/** The same for the items of a list, which `expect` finds by a call's result. */
function findReusedItems(
  objects: readonly LookedUp[],
  faults: readonly number[],
  cumulative: ReadonlySet<string>,
): Reuse[] {
  const items = objects.flatMap(({ lookup, calls, ...object }) => {
    const adds = calls.filter(({ invocation: { f, index } }) =>
      lookup.parts?.[index] === undefined ? cumulative.has(f) : !object.rules[f]?.changesField,
    );
    const idOf = ({ invocation: { f }, completion }: RecordedCall) => {
      const { expect = "", reads = guessPaths(expect) } = object.rules[f] ?? {};
      // In a journey, the step's name stands for its result.
      return readBy(
        completion?.value,
        reads,
        reads.filter(([name]) => name === "result" || name === f),
      );
    };
    const isEcho = (call: RecordedCall) =>
      idOf(call).every((value) => leavesOf(call.invocation.value).includes(value));
    // Random arguments repeat by chance.
    if (adds.every(isEcho)) return [];
    const byId = Map.groupBy(adds, (call) => idOf(call).join(", "));
    return [...byId].map(([id, same]) => ({
      ...object,
      lookup: { ...lookup, request: `item ${id} of ${lookup.request}` },
      calls: same,
    }));
  });
  return findRepeats(items, faults, (rule) => rule?.needsResult === "expect");
}

/** What `expect` reads of a value. `own` are the paths that start at this value. */
function readBy(value: unknown, reads: Paths, own: Paths): unknown[] {
  const named = namedFields(value, reads);
  if (named.length === 0) return leavesOf(value);
  const below = (field: string) =>
    own.flatMap((path) => (path[1] === field ? [path.slice(1)] : []));
  // The response often has fields of the same names. Only destructuring reads a field without its path.
  const direct = named.filter(([field]) => below(field).length > 0);
  return (direct.length > 0 ? direct : named).flatMap(([field, one]) =>
    readBy(one, reads, below(field)),
  );
}

/** If an id also repeats without a fault in between, its step does not create objects, or each user has separate ids. */
function findRepeats(
  objects: readonly LookedUp[],
  faults: readonly number[],
  hasNewObject: (rule: LookupRule | undefined) => boolean,
): Reuse[] {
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
        : `two ${f} operations`;
      const text = `${both} both lead to ${lookup.request}`;
      return {
        f,
        reuse: [index, text] as const,
        spansFault: faults.some((fault) => earlier.index < fault && fault < index),
      };
    });
  });
  const usual = new Set(pairs.flatMap(({ f, spansFault }) => (spansFault ? [] : f)));
  return pairs.flatMap(({ f, reuse }) => (usual.has(f) ? [] : [reuse]));
}
