import { groupBy } from "../../../base/group-by.ts";
import { indexOf, isAcknowledged, type LookedUp } from "./lookups.ts";

/** Among fewer objects, a lost one is often the oldest by chance. */
const objectsMin = 10;

/**
 * The operations with an inferred `eventually` that lack exactly their oldest objects, as after an expiry or in a capped list.
 * A fault that wipes the data does that too, so for one of them the loss must end where no fault begins or ends.
 */
export function findExpiring(objects: readonly LookedUp[], faults: readonly number[]): Set<string> {
  const created = objects.flatMap(({ calls: [call], lookup, rules }) =>
    call && isAcknowledged(call) && rules[call.invocation.f]?.isInferred ? { call, ...lookup } : [],
  );
  if (created.length < objectsMin) return new Set();
  const gaps = [...groupBy(created, ({ call }) => call.invocation.f)].flatMap(([f, same]) => {
    let [lastLost, firstKept] = [-1, Infinity];
    for (const { call, holds, isAbsent } of same) {
      if (isAbsent && holds.length === 0) lastLost = Math.max(lastLost, indexOf(call));
      if (!isAbsent && holds.length > 0)
        firstKept = Math.min(firstKept, call.completion?.index ?? 0);
    }
    const hasFault = faults.some((at) => lastLost < at && at < firstKept);
    return lastLost >= 0 && lastLost < firstKept ? { f, hasFault } : [];
  });
  return new Set(gaps.every(({ hasFault }) => hasFault) ? [] : gaps.map(({ f }) => f));
}
