// For the `eventually` checker: finds the calls that may rightly have undone, blocked or hidden another call to an object. A call
// changes the whole object or one `part` of it, such as an item. It holds if its `expect` is true for the final response.
import { leavesOf, placedLeaves } from "./call-values.ts";
import { canBeLast, failedCalls } from "./decide.ts";
import {
  isAcknowledged,
  isIn,
  type LookedUp,
  partOf,
  precedes,
  type RecordedCall,
} from "./lookups.ts";

/** The superseded call that the response fits. */
export function staleCall(object: LookedUp, failed: RecordedCall): RecordedCall | undefined {
  const part = partOf(failed, object);
  return object.calls.findLast(
    (call) => isIn(object.lookup.holds, call) && (partOf(call, object) ?? part) === part,
  );
}

/** An API may accept a change to a deleted or closed object, and then drop it. The call that creates an object does not close it. */
export function adviceIfIgnored(object: LookedUp, failed: RecordedCall): string | undefined {
  const { f } = failed.invocation;
  const earlier = staleCall(object, failed)?.invocation.f ?? f;
  const { isAbsent, lacksOnlyItems } = object.lookup;
  const isCreation = earlier === object.calls[0]?.invocation.f && (!isAbsent || lacksOnlyItems);
  if (earlier === f || isCreation || object.rules[f]?.ignoredAfter) return undefined;
  return `If the system may ignore ${f} after ${earlier}, add \`ignoredAfter: [${earlier}]\` to the \`eventually\` of ${f}`;
}

/** The last calls to the whole object, if their `expect` is false, and the later changes of parts do not account for that. */
export function hiddenByParts(object: LookedUp): RecordedCall[] {
  const { lookup, calls } = object;
  const isWhole = (call: RecordedCall) => partOf(call, object) === undefined;
  const shows = (call: RecordedCall) => isIn(lookup.holds, call);
  const whole = canBeLast(calls.filter(isWhole));
  const unconfirmed = whole.filter((call) => isIn(lookup.unconfirmed, call));
  const last = whole.findLast(isAcknowledged);
  const keepsEarlier =
    last &&
    !shows(last) &&
    calls.some((call) => !isWhole(call) && shows(call) && precedes(call, last));
  if (last && (keepsEarlier || unconfirmed.length === whole.length)) return [last];
  // Such a call may also be the only explanation for a missing part.
  const rest = { ...object, calls: calls.filter((call) => !unconfirmed.includes(call)) };
  return unconfirmed.length > 0 && failedCalls(rest).length > 0 ? unconfirmed : [];
}

/** The calls that left their unique value, although they do not hold and nothing is known to have replaced them. */
export function begunCalls(object: LookedUp): RecordedCall[] {
  const { lookup, calls } = object;
  const isWhole = (call: RecordedCall) => partOf(call, object) === undefined;
  const replaces = (one: RecordedCall, call: RecordedCall) =>
    partOf(one, object) === partOf(call, object)
      ? isIn(lookup.holds, one) && !precedes(one, call)
      : isWhole(one) && isAcknowledged(one) && precedes(call, one);
  return calls
    .filter((call) => isIn(lookup.traces, call) && !(isWhole(call) && isAcknowledged(call)))
    .filter((call) => !calls.some((one) => replaces(one, call)));
}

/** A removal that names its item by another `part` than the creation makes the item look lost. Returns its operation. */
export function removalByResult(object: LookedUp): string | undefined {
  const { lookup, calls } = object;
  const failed = failedCalls(object);
  const [first] = failed;
  if (first === undefined || partOf(first, object) === undefined) return undefined;
  const { f } = first.invocation;
  const byOperation = Map.groupBy(calls, ({ invocation }) => invocation.f);
  const own = byOperation.get(f) ?? [];
  const ownParts = new Set([undefined, ...own.map((call) => partOf(call, object))]);
  const strangers = [...byOperation]
    .filter(([other]) => !object.rules[other]?.changesField)
    .flatMap(([, theirs]) =>
      theirs.some((call) => ownParts.has(partOf(call, object))) ? [] : theirs,
    )
    .map(({ invocation }) => invocation)
    .filter(({ index }) => lookup.holds.includes(index));
  const users = new Map(
    strangers.flatMap((one) =>
      leavesOf([one.value, one.journey?.results]).map((id) => [id, one.f]),
    ),
  );
  // A value that several items got in the same field, such as a version, is no id.
  const results = calls.flatMap((call) => chosenBySystem(call).map((one) => ({ ...one, call })));
  const ids = [
    ...Map.groupBy(
      results,
      ({ call, path, leaf }) => `${call.invocation.f}${path} ${leaf}`,
    ).values(),
  ]
    .filter((same) => new Set(same.map(({ call }) => partOf(call, object))).size === 1)
    .flat();
  const userOf = new Map(
    ids.filter(({ leaf }) => users.has(leaf)).map(({ call, leaf }) => [call, users.get(leaf)]),
  );
  const others = failed.map((call) => userOf.get(call));
  return others.includes(undefined) ? undefined : others[0];
}

function chosenBySystem({ invocation, completion }: RecordedCall) {
  const sent = leavesOf(invocation.value);
  return placedLeaves(completion?.value).filter(({ leaf }) => !sent.includes(leaf));
}
