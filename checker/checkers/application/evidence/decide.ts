// Decides whether some legal order of an object's calls explains its final response.
//
// A legal order has every acknowledged call, any of the calls with an unknown outcome, and no rejected call. It respects real time.
// Each part of the object is a register, and a call without a part writes them all, so only the last writer of each matters.
//
// For example, `set 1` is acknowledged, then `set 2` times out, and then `set 3` is acknowledged. The object may end as 3, or as 2
// if that call was slow. If it ends as 1, `set 3` is unexplained.
import {
  isAcknowledged,
  isIn,
  type LookedUp,
  type Lookup,
  type LookupsLine,
  partOf,
  precedes,
  type RecordedCall,
} from "./lookups.ts";

export function isExplained(object: LookedUp): boolean {
  const { error, rejected, duplicateOf } = object.lookup;
  if (error !== undefined) return object.calls.length === 0;
  return (rejected ?? duplicateOf) === undefined && failedCalls(object).length === 0;
}

/**
 * The rejected calls that the response shows, and for each register that fits none of its writers, the last writer that is known
 * to have happened. `lookup.holds` has the calls whose `eventually.expect` is true for the response.
 */
export function failedCalls(object: LookedUp): RecordedCall[] {
  const { lookup, rejected, rules } = object;
  // An acknowledgement promises only the object that it names.
  const all = object.calls.map((call) =>
    isIn(lookup.found, call) ? { ...call, completion: null } : call,
  );
  const calls = withoutIgnored(lookup, all, rules);
  const failed = [...rejected, ...wrongParts({ ...object, calls })];
  if (failed.length > 0 || calls.length === 0) return failed;
  if (canPrevail(calls, rules).some((call) => isIn(lookup.holds, call))) return [];
  if (lookup.isAbsent && !all.some(isAcknowledged)) return [];
  const begun = canBeLast(calls).findLast((call) => isIn(lookup.traces, call));
  const last = begun ?? calls.findLast(isAcknowledged) ?? calls.at(-1);
  return object.calls.filter(({ invocation }) => invocation === last?.invocation);
}

function wrongParts(object: LookedUp): RecordedCall[] {
  const { lookup, calls, rules } = object;
  // What a call to the whole object expects may no longer hold, because other parts have changed since.
  const explains = (call: RecordedCall) =>
    partOf(call, object) === undefined || isIn(lookup.holds, call);
  const doubted = calls.filter((call) => !explains(call));
  return [...new Set(doubted.map((call) => partOf(call, object)))].flatMap((part) => {
    const begun = doubted.find(
      (call) => partOf(call, object) === part && isIn(lookup.partial, call),
    );
    const own = calls
      .filter((call) => (partOf(call, object) ?? part) === part)
      .filter((call) => begun === undefined || !precedes(call, begun));
    if (canPrevail(own, rules).some(explains)) return [];
    return own.findLast(isAcknowledged) ?? begun ?? [];
  });
}

/**
 * The writes that can have taken effect after all of an object's `calls`. An unknown outcome stays open for ever. The system may
 * ignore a repeated call, so a copy supersedes only what ended before the first copy started.
 */
export function canBeLast(
  calls: readonly RecordedCall[],
  writes: readonly RecordedCall[] = calls,
): RecordedCall[] {
  const starts = new Map<number, number>();
  let latest = -1;
  for (const call of calls) {
    const { index, callId } = call.invocation;
    const start = callId === undefined ? index : (starts.get(callId) ?? index);
    if (callId !== undefined) starts.set(callId, start);
    if (isAcknowledged(call)) latest = Math.max(latest, start);
  }
  return writes.filter(({ completion }) => completion?.type !== "ok" || completion.index > latest);
}

/** The calls that can be the last to have an effect. */
function canPrevail(calls: readonly RecordedCall[], rules: LookupsLine["rules"]): RecordedCall[] {
  return [...new Set(calls.map(({ invocation }) => invocation.f))].flatMap((f) =>
    canBeLast(
      calls.filter(({ invocation }) => !rules[invocation.f]?.ignoredAfter?.includes(f)),
      calls.filter(({ invocation }) => invocation.f === f),
    ),
  );
}

/** Leaves out each change of a part that does not show, if a call in its `ignoredAfter` may have closed the part by then. */
function withoutIgnored(
  { parts = {}, holds, partial = [] }: Lookup,
  calls: readonly RecordedCall[],
  rules: LookupsLine["rules"],
): RecordedCall[] {
  const partOf = ({ invocation }: RecordedCall) => parts[invocation.index];
  const shows = ({ invocation: { index } }: RecordedCall) =>
    holds.includes(index) || partial.includes(index);
  const isClosedBy = (call: RecordedCall, { invocation: { f } }: RecordedCall) =>
    rules[call.invocation.f]?.ignoredAfter?.includes(f);
  const excuses = (closing: RecordedCall, call: RecordedCall): boolean => {
    if (!isClosedBy(call, closing) || precedes(call, closing)) return false;
    if (!isAcknowledged(closing) && !shows(closing)) return false;
    const part = rules[closing.invocation.f]?.changesField ? partOf(closing) : partOf(call);
    const covers = (one: RecordedCall) => (partOf(one) ?? part) === part;
    const reopens = (one: RecordedCall) =>
      precedes(closing, one) && precedes(one, call) && covers(one) && !isClosedBy(one, closing);
    return covers(closing) && !calls.some(reopens);
  };
  return calls.filter(
    (call) => partOf(call) === undefined || shows(call) || !calls.some((one) => excuses(one, call)),
  );
}
