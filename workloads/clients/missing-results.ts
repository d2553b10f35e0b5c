// A call with an unknown outcome has no result, so an `eventually` that uses the result cannot be evaluated for it.
import type { Lookup, LookupsLine } from "porcupine-ts";
import type { LookupResponse } from "../../cluster/interfaces/custom-operations.ts";
import type { CalledObject, CalledObjects, MadeCall } from "./called-objects.ts";
import { areCopies, holdsIn, indexOf, isAbsent, partOf, showsOwnValue } from "./examine-object.ts";

/** What a response shows about such calls nevertheless. */
export function weighMissingResults(
  object: CalledObject,
  objects: CalledObjects,
  seen: LookupResponse,
  rules: LookupsLine["rules"],
): Pick<Lookup, "ruledOut" | "isRecreated"> {
  const ruledOut = notLast(object, seen).map(indexOf);
  const gone = { ...seen, values: { ...seen.values, status: 404, body: null } };
  const created = object.calls.findLast(isCreation);
  const isRecreated =
    created !== undefined &&
    object.calls
      .slice(object.calls.indexOf(created) + 1)
      .some((call) => rules[call.f]?.control?.holds || holdsIn(gone, call)) &&
    hasSuccessor(created, objects, seen);
  return { ...(ruledOut.length > 0 && { ruledOut }), ...(isRecreated && { isRecreated }) };
}

/** These would have replaced the unique value that shows, or would have created the object that is absent. */
function notLast({ calls }: CalledObject, seen: LookupResponse): MadeCall[] {
  const open = calls.filter(
    (call) => call.eventually.needsResult && call.completion?.type !== "ok",
  );
  if (open.length === 0) return [];
  const acknowledged = calls.filter(({ completion }) => completion?.type === "ok");
  const witnesses = acknowledged.filter((call) =>
    holdsIn(seen, call)
      ? showsOwnValue(call, seen)
      : !call.eventually.declaresAbsent && isAbsent(call, seen),
  );
  return open.filter((call) =>
    witnesses.some(
      (one) => one.f === call.f && partOf(one) === partOf(call) && !areCopies(one, call),
    ),
  );
}

/** Whether the object fits a creation that may have got its id. Some databases reuse the highest id after a deletion. */
function hasSuccessor(created: MadeCall, objects: CalledObjects, seen: LookupResponse): boolean {
  const reusesIds = () =>
    [...objects.byRequest.values()].some(({ calls }) => {
      const [first, ...later] = calls.filter(isCreation);
      return first && later.some((one) => one.f === first.f && !areCopies(one, first));
    });
  if (holdsIn(seen, created) && (showsOwnValue(created, seen) || !reusesIds())) return false;
  return objects.unplaced.some(
    (call) =>
      call.f === created.f && holdsIn(seen, { ...created, ...call, result: created.result }),
  );
}

function isCreation({ eventually }: MadeCall): boolean {
  return eventually.needsResult === "request";
}
