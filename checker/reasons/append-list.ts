import { canonicalJson } from "../base/json.ts";
import { plural, times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import { reasonOfPlaces } from "./list-places.ts";
import { countsOf, seenBy } from "./lists.ts";
import { firstReason, type OperationList, type Reason } from "./reason.ts";
import { at, isDone, orderOf, pairs, pairsInTime, whom } from "./wording.ts";

/** Explains why a core of appends and reads has no order. */
export function reasonOfList(core: OperationList, relaxed: OperationList): Reason {
  return (
    firstReason(pairsInTime(core), (pair) => reasonOfShort(...pair, relaxed)) ??
    firstReason(pairs(core), (pair) => reasonOfFork(...pair)) ??
    reasonOfPlaces(core, relaxed) ??
    (core.length === 1 ? firstReason(core, (only) => reasonOfOne(only, relaxed)) : undefined)
  );
}

/** A read that lacks an element that was acknowledged or read earlier. */
function reasonOfShort(first: Operation, second: Operation, relaxed: OperationList): Reason {
  const seen = seenBy(second);
  if (seen === undefined) return undefined;
  const earlier = seenBy(first);
  if (earlier !== undefined) {
    if (earlier.length <= seen.length) return undefined;
    return (
      `${at(second)} saw ${plural(seen.length, "element")}, but ${earlier.length} had been read by ${whom(first)} ` +
      `before it was called (${orderOf(first, second)})`
    );
  }
  if (first.f !== "append" || !isDone(first)) return undefined;
  const element = canonicalJson(first.input);
  if (seen.includes(element)) return undefined;
  const twins = relaxed.filter(
    ({ f, input }) => f === "append" && canonicalJson(input) === element,
  );
  const which = twins.length === 1 ? "" : " (one of several such appends)";
  return (
    `${at(second)} did not see ${element}, but its append${which} had been acknowledged to ${whom(first)} ` +
    `before the read was called (${orderOf(first, second)})`
  );
}

/** Two reads where neither is a prefix of the other. */
function reasonOfFork(first: Operation, second: Operation): Reason {
  const [one, other] = [seenBy(first), seenBy(second)];
  if (one === undefined || other === undefined) return undefined;
  const place = one.findIndex((element, i) => i < other.length && element !== other[i]);
  if (place === -1) return undefined;
  return (
    `a list only grows at its end, but element ${place + 1} is ${one[place]} for ${at(first)} ` +
    `and ${other[place]} for ${at(second)}`
  );
}

function reasonOfOne(only: Operation, relaxed: OperationList): Reason {
  const seen = seenBy(only);
  if (seen === undefined) return undefined;
  const appends = countsOf(
    relaxed
      .filter(({ f, call }) => f === "append" && call < only.return)
      .map(({ input }) => canonicalJson(input)),
  );
  const counts = countsOf(seen);
  const excess = seen.find((element) => (counts.get(element) ?? 0) > (appends.get(element) ?? 0));
  if (excess === undefined) return undefined;
  const known = appends.get(excess) ?? 0;
  if (known === 0) return `${at(only)} saw ${excess}, but no client had tried to append it by then`;
  return (
    `${at(only)} saw ${excess} ${counts.get(excess)} times, but it had been appended ` +
    `${times(known)} at most`
  );
}
