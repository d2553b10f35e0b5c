import { groupBy } from "../../../base/group-by.ts";
import type { Op } from "../../../history/history.ts";
import { checkedLines } from "../../../history/nemesis-lines.ts";
import { indexOf, isAcknowledged, isIn, type LookedUp, type RecordedCall } from "./lookups.ts";

/** Among fewer objects, a lost one is often the oldest by chance. */
const objectsMin = 10;

/**
 * The operations with an inferred `eventually` that lack exactly their oldest objects, as after an expiry or in a capped list.
 * The state that an action has set may expire too, as when `paid` becomes `shipped`.
 * A restart that wipes the data does that too, so for one of them the loss must end at no such restart.
 */
export function findExpiring(objects: readonly LookedUp[], ops: readonly Op[]): Set<string> {
  const created = objects.flatMap((object) => {
    const {
      calls: [first],
      lookup: { isAbsent, holds },
      rules,
    } = object;
    const action = lastActionOf(object);
    const isShown = action && isIn(holds, action);
    return [
      {
        call: first,
        isAction: false,
        isLost: isAbsent && holds.length === 0,
        isKept: !isAbsent && holds.length > 0,
      },
      { call: action, isAction: true, isLost: !isShown, isKept: isShown },
    ].flatMap(({ call, ...state }) =>
      call && isAcknowledged(call) && rules[call.invocation.f]?.isInferred
        ? { call, ...state }
        : [],
    );
  });
  if (created.filter(({ isAction }) => !isAction).length < objectsMin) return new Set();
  const restarts = lastRestartsIn(ops);
  const lateOps = ops.slice(checkedLines.named(ops, "healed").at(-1)?.index ?? ops.length);
  const heldLate = new Set(
    checkedLines
      .named(lateOps, "lookups")
      .flatMap(({ value }) =>
        value.lookups.flatMap(({ holds, isAbsent }) => (isAbsent ? [] : holds)),
      ),
  );
  const gaps = [...groupBy(created, ({ call }) => call.invocation.f)].flatMap(([f, same]) => {
    let [lastLost, firstKept] = [-1, Infinity];
    for (const { call, isLost, isKept } of same) {
      if (isLost) lastLost = Math.max(lastLost, indexOf(call));
      if (isKept) firstKept = Math.min(firstKept, call.completion?.index ?? 0);
    }
    // No fault explains the loss of what a lookup still saw after the last one.
    const hasFaded = same.some(({ call, isLost }) => isLost && heldLate.has(indexOf(call)));
    // An action that never shows has not expired.
    if (firstKept === Infinity && same[0]?.isAction && !hasFaded) return [];
    const hasFault =
      !hasFaded && restarts.some(({ from, to }) => lastLost < to && from < firstKept);
    return lastLost >= 0 && lastLost < firstKept ? { f, hasFault } : [];
  });
  return new Set(gaps.every(({ hasFault }) => hasFault) ? [] : gaps.map(({ f }) => f));
}

/** Between which lines each node was last restarted by each kind of fault. An earlier wipe would have happened again. */
function lastRestartsIn(ops: readonly Op[]): { readonly from: number; readonly to: number }[] {
  const healed = checkedLines.named(ops, "healed");
  const all = checkedLines.named(ops, "inject").flatMap(({ index: from, value }) => {
    const { fault, detail, effect } = Object(value);
    const to = healed.find((one) => one.value.id === value.id)?.index ?? from;
    const nodes: unknown[] = [effect?.down ?? effect?.upgraded ?? effect?.impaired ?? []].flat();
    return nodes.map((node) => [`${node} ${fault} ${detail?.signal}`, { from, to }] as const);
  });
  return [...new Map(all).values()];
}

/** The last of several calls to an object that still exists, if that call has no arguments. */
export function lastActionOf({ calls, lookup }: LookedUp): RecordedCall | undefined {
  const last = calls.slice(1).at(-1);
  return !lookup.isAbsent && Object.keys(last?.invocation.value ?? {}).length === 0
    ? last
    : undefined;
}
