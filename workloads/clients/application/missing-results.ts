// A call with an unknown outcome has no result, so an `eventually` that uses the result cannot be evaluated for it.
import { type Lookup, type LookupsLine, leavesOf } from "porcupine-ts";
import type { LookupResponse } from "../../../cluster/interfaces/custom-operations.ts";
import type { CalledObject, CalledObjects, MadeCall } from "./called-objects.ts";
import { holdsIn, indexOf, isAbsent, showsOwnValue } from "./examine-object.ts";

/** Finds the calls that would have left their unique value in the response, or would have created the object that is absent. */
export function ruleOutCalls(
  { calls }: CalledObject,
  { holds, parts = {} }: Lookup,
  seen: LookupResponse,
): Pick<Lookup, "ruledOut"> {
  const open = calls.filter(
    (call) => call.eventually.needsResult && call.completion?.type !== "ok",
  );
  if (open.length === 0) return {};
  // Only a whole word counts, because the number of a value can match an id or a time by chance.
  const words = new Set<unknown>(JSON.stringify(seen.values).match(/[a-z\d]+/gi));
  const isQuoted = ({ value, decoy }: MadeCall): boolean =>
    leavesOf(value).some((one) => words.has(one) && !leavesOf(decoy?.value ?? value).includes(one));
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
  { unplaced }: CalledObjects,
  seen: LookupResponse,
  rules: LookupsLine["rules"],
): Pick<Lookup, "recreated"> {
  const at = calls.findLastIndex(({ eventually }) => eventually.needsResult === "request");
  const created = calls[at];
  const isShown = (call: MadeCall) => holdsIn(seen, call) && showsOwnValue(call, seen);
  if (created === undefined || isShown(created)) return {};
  const gone = { ...seen, values: { ...seen.values, status: 404, body: null } };
  const isDeletion = (call: MadeCall) => rules[call.f]?.control?.holds || holdsIn(gone, call);
  if (!calls.slice(at + 1).some(isDeletion)) return {};
  const { f, result } = created;
  const successor = unplaced.find((call) => call.f === f && holdsIn(seen, { ...call, result }));
  if (successor === undefined) return {};
  const decoy = successor.decoy && { ...successor.decoy, result };
  if (showsOwnValue({ ...successor, decoy }, seen)) return { recreated: "shown" };
  // Only a unique value from before the deletion tells the old object from a new one.
  const isOld = calls.slice(0, calls.findLastIndex(isDeletion)).some(isShown);
  return isOld ? {} : { recreated: "possible" };
}
