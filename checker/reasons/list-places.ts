import { plural, times } from "../base/plural.ts";
import type { Operation } from "../history/operation.ts";
import { countsOf, elementOf, seenBy } from "./elements.ts";
import type { OperationList, Reason } from "./reason.ts";
import { at, indexesOf, isBefore, isDone, orderOf, pairsInTime, whom } from "./wording.ts";

// For `append-list`. A core is a few operations that are not linearizable, and `relaxed` also has all other possible appends.

/** Explains why a read fits no order, based on how often elements occur in it and which comes first. */
export function reasonOfPlaces(core: OperationList, relaxed: OperationList): Reason {
  const appends = new Appends(core, relaxed);
  for (const read of core) {
    const seen = seenBy(read);
    if (seen === undefined) continue;
    const reason =
      reasonOfShort(read, seen, core) ??
      reasonOfFew(read, seen, core) ??
      reasonOfTurn(read, seen, core) ??
      reasonOfPlace(read, seen, appends) ??
      reasonOfVanished(read, seen, core, appends);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

class Appends {
  /** The core's appends by element, in return order. */
  readonly own: ReadonlyMap<string, OperationList>;
  readonly #all: ReadonlyMap<string, OperationList>;

  constructor(core: OperationList, relaxed: OperationList) {
    const byReturn = core.filter(isAppend).sort((a, b) => a.return - b.return);
    this.own = Map.groupBy(byReturn, elementOf);
    this.#all = Map.groupBy(relaxed.filter(isAppend), elementOf);
  }

  /** How many appends of an element had been called by then. */
  called(element: string, end: number): number {
    return (this.#all.get(element) ?? []).filter(({ call }) => call < end).length;
  }
}

function isAppend({ f, outcome }: Operation): boolean {
  return f === "append" && outcome !== "refused";
}

/** A read that is shorter than an earlier read, although it lacks none of its elements. */
function reasonOfShort(read: Operation, seen: readonly string[], core: OperationList): Reason {
  const longer = core.find(
    (one) => isBefore(one, read) && (seenBy(one) ?? []).length > seen.length,
  );
  if (longer === undefined) return undefined;
  return (
    `${at(read)} saw ${plural(seen.length, "element")}, but ${seenBy(longer)?.length} had been read by ${whom(longer)} ` +
    `before it was called (${orderOf(longer, read)})`
  );
}

/** A read that saw an element fewer times than it had certainly been appended, in total or since an earlier read. */
function reasonOfFew(read: Operation, seen: readonly string[], core: OperationList): Reason {
  const appends = core.filter((one) => isAppend(one) && isDone(one) && isBefore(one, read));
  const earlier = core.filter((one) => seenBy(one) !== undefined && isBefore(one, read));
  for (const first of [null, ...earlier]) {
    const known = first === null ? 0 : (seenBy(first) ?? []).length;
    const since = appends.filter((one) => first === null || isBefore(first, one));
    const counts = countsOf(seen.slice(known));
    for (const [element, count] of countsOf(since.map(elementOf))) {
      const seenCount = counts.get(element) ?? 0;
      if (seenCount >= count) continue;
      const own = since.filter((one) => elementOf(one) === element);
      const which = count === 1 ? "an append of it" : `${count} appends of it`;
      const behind = first === null ? "" : ` after the ${known} elements that ${at(first)} saw`;
      const later = first === null ? "" : `, and called after ${first.index} had returned`;
      return (
        `${at(read)} saw ${element} ${times(seenCount)}${behind}, but ${which} (${indexesOf(own)}) had been ` +
        `acknowledged before it was called${later}`
      );
    }
  }
  return undefined;
}

/** A read that has an element only before another element whose append had ended earlier. */
function reasonOfTurn(read: Operation, seen: readonly string[], core: OperationList): Reason {
  for (const [first, second] of pairsInTime(core)) {
    if (![first, second].every((one) => isAppend(one) && isDone(one))) continue;
    const [before, after] = [elementOf(first), elementOf(second)];
    if (before === after || !isBefore(second, read)) continue;
    const places = [seen.indexOf(before), seen.lastIndexOf(after)];
    const [start = -1, last = -1] = places;
    if (places.includes(-1) || last > start) continue;
    return (
      `${at(read)} saw ${after} only before the first ${before}, but an append of ${after} was called after an append ` +
      `of ${before} had been acknowledged (${orderOf(first, second)}), and was acknowledged before the read`
    );
  }
  return undefined;
}

/** A read in which an element precedes elements whose appends had ended before it was appended. */
function reasonOfPlace(read: Operation, seen: readonly string[], appends: Appends): Reason {
  for (const [own, all] of appends.own) {
    // Appends of unknown outcome took effect if the read needs all appends of their element.
    const total = seen.filter((element) => element === own).length;
    const isThere = total >= appends.called(own, read.return);
    const certain = all.filter((one) => isDone(one) || isThere);
    for (const [ended, append] of certain.entries()) {
      const place = firstLater(seen, { own, ended }, (element) =>
        appends.called(element, append.return),
      );
      if (place === -1) continue;
      const element = seen[place] ?? "";
      const called = appends.called(element, append.return);
      const number = called === 0 ? "no append" : `only ${plural(called, "append")}`;
      const often = ended === 0 ? "" : ` ${ended + 1} times`;
      const returned = indexesOf(certain.slice(0, ended + 1));
      return (
        `${number} of ${element} had been called when ${own} had been appended${often} (${returned}), so ${own} must come ` +
        `before element ${place + 1} (${element}) in the list that ${at(read)} saw, but it does not`
      );
    }
  }
  return undefined;
}

/** The first position where an element occurs more often than it was called, with `own` at most `ended` times before. */
function firstLater(
  seen: readonly string[],
  { own, ended }: { readonly own: string; readonly ended: number },
  calledOf: (element: string) => number,
): number {
  const before = new Map<string, number>();
  for (const [place, element] of seen.entries()) {
    if ((before.get(own) ?? 0) > ended) return -1;
    const count = (before.get(element) ?? 0) + 1;
    before.set(element, count);
    if (count > calledOf(element)) return place;
  }
  return -1;
}

/** A read that lacks an element that another read saw, although every append of it had ended earlier. */
function reasonOfVanished(
  read: Operation,
  seen: readonly string[],
  core: OperationList,
  appends: Appends,
): Reason {
  for (const other of core) {
    const shown = seenBy(other);
    if (shown === undefined) continue;
    for (const [element, own] of appends.own) {
      const [only] = own;
      const isOnly = own.length === 1 && appends.called(element, other.return) === 1;
      if (only === undefined || !isOnly || !isBefore(only, read)) continue;
      if (!shown.includes(element) || seen.includes(element)) continue;
      return (
        `${at(read)} did not see ${element}, but it was read by ${whom(other)}, and the only append of it ` +
        `had completed before (${orderOf(only, read)})`
      );
    }
  }
  return undefined;
}
