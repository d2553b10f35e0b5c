// A call with an unknown outcome has no result, so an `eventually` that uses the result cannot be evaluated for it.
// This file finds what the response to a lookup (`seen`) still shows about such calls. A call "holds" if its `expect` is true.
import { type Lookup, type LookupsLine, mayDelete } from "porcupine-ts/internal";
import type { LookupResponse } from "../../../../cluster/interfaces/custom-operations.ts";
import {
  type CalledObject,
  type CalledObjects,
  hasResult,
  type MadeCall,
} from "./called-objects.ts";
import { holdsIn, indexOf, isAbsent, quotedIn, showsOwnValue } from "./examine-object.ts";

/** Finds the calls that would have left their unique value in the response, or would have created the object that is absent. */
export function ruleOutCalls(
  { calls }: CalledObject,
  { holds, parts = {} }: Lookup,
  seen: LookupResponse,
): Pick<Lookup, "ruledOut"> {
  const open = calls.filter((call) => call.eventually.needsResult && !hasResult(call));
  if (open.length === 0) return {};
  const isQuoted = quotedIn(seen);
  const kindOf = (call: MadeCall): string => `${call.f} ${parts[indexOf(call)]}`;
  const openKinds = new Set(open.map(kindOf));
  const witnesses = calls
    .filter((call) => call.completion?.type === "ok" && openKinds.has(kindOf(call)))
    .filter((call) =>
      holds.includes(indexOf(call))
        ? isQuoted(call) && showsOwnValue(call, seen)
        : !call.eventually.declaresAbsent && isAbsent(call, seen),
    );
  const kinds = new Set(witnesses.map(kindOf));
  const ruledOut = open.filter((call) => kinds.has(kindOf(call)) && !isQuoted(call)).map(indexOf);
  return ruledOut.length > 0 ? { ruledOut } : {};
}

/** Finds a creation that may have got the id of a deleted object. Some databases reuse the highest id. */
export function findRecreation(
  { calls }: CalledObject,
  { creations }: CalledObjects,
  seen: LookupResponse,
  rules: LookupsLine["rules"],
): Pick<Lookup, "recreated"> {
  const created = calls.findLast(({ eventually }) => eventually.needsResult === "request");
  const isShown = (call: MadeCall) => holdsIn(seen, call) && showsOwnValue(call, seen);
  if (created === undefined || isShown(created) || calls.some(({ found }) => found)) return {};
  const gone = (status: number) => ({ ...seen, values: { ...seen.values, status, body: null } });
  const acceptsAbsence = (call: MadeCall) =>
    rules[call.f]?.control?.holds ||
    [404, ...call.eventually.statuses].some((status) => holdsIn(gone(status), call));
  const later = calls.filter(
    (call) => call.completion?.type !== "ok" || call.completion.index > indexOf(created),
  );
  // The control is left out, because a deletion that only marks its object may also free the id.
  if (!later.some((call) => mayDelete(call.eventually) || acceptsAbsence(call))) return {};
  const { f, result } = created;
  const unplaced = creations.filter(
    (call) => call.f === f && call.completion?.type !== "fail" && !hasResult(call),
  );
  const isQuoted = quotedIn(seen);
  if (unplaced.some(isQuoted) && !isQuoted(created)) return { recreated: "shown" };
  const successors = unplaced
    .map((call) => ({ ...call, result, decoy: call.decoy && { ...call.decoy, result } }))
    .filter((call) => rules[f]?.unproven || holdsIn(seen, call));
  if (successors.some(isShown)) return { recreated: "shown" };
  if (successors.length === 0 || !later.some(acceptsAbsence)) return {};
  // Only a unique value from before the deletion tells the old object from a new one.
  const isOld = calls.slice(0, calls.findLastIndex(acceptsAbsence)).some(isShown);
  return isOld ? {} : { recreated: "possible" };
}
