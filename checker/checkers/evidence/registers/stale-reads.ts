import { countWhile } from "../../../base/numbers.ts";
import { never, type Operations, outcomes } from "../../../history/operations.ts";
import { describeRow } from "../findings.ts";
import type { Collection } from "./collection.ts";
import type { Violation } from "./effects.ts";
import { linkWrites, someNewer } from "./precedence.ts";
import type { Access, Register } from "./register.ts";

// Measures the lag of each read for `staleness`. A write is known once it was acknowledged or read (by `knownBy`), and due at a
// read that must reflect it. `shown` has the writes that a read returned. A copy is one occurrence of an element in a list or
// set.

/** What `staleness` requires. A bound that is not set is Infinity. */
export type Freshness = {
  readonly versionsMax: number;
  readonly withinMs: number;
  readonly isBounded: boolean;
  readonly isCausal: boolean;
  readonly mustAgree: boolean;
  readonly isSettled: (row: number) => boolean;
  readonly isDue: DueTest;
};

/** A read that missed writes that were known at its call. */
export type StaleRead = {
  readonly row: number;
  /** The row of the operation whose return first made a missed write known. */
  readonly since: number;
  /** The rows of that write, and of the write that it superseded. */
  readonly writes: readonly number[];
  /** The number of missed writes, at least 1. */
  readonly versions: number;
  /** How many of them were acknowledged, if their rows are known. */
  readonly acknowledged?: number;
  /** The time from the return of `since` until the read's call; NaN without times. */
  readonly ms: number;
};

export type Lags = {
  readonly reads: number;
  /** Whether a read started after a write was known. */
  readonly couldLag: boolean;
  readonly stale: readonly StaleRead[];
  readonly disagreements: readonly Violation[];
};

/** Counting stops here once the verdict is certain. Otherwise a frozen replica would take quadratic time. */
const countedMax = 1000;

export function lagsOfRegister(register: Register, freshness: Freshness): Lags {
  const { operations, accesses } = register;
  const { versionsMax, withinMs, isBounded, isSettled, isDue } = freshness;
  const reads = accesses.filter(({ kind, row }) => kind === "read" && isSettled(row));
  if (reads.length > 0) linkWrites(register, freshness.isCausal);
  const stale: StaleRead[] = [];
  const fresh: Answer[] = [];
  const lagByNumber = register.type === "numbered" ? lagsByNumber(register, isDue) : undefined;
  for (const { row, call, shown, value, version } of reads) {
    const numbered = lagByNumber?.(row, version);
    if (shown === null || shown.length === 0) {
      if (numbered !== undefined) stale.push(numbered);
      continue;
    }
    const lag = { row, since: -1, writes: [-1], versions: 0, acknowledged: 0, ms: 0 };
    someNewer(shown, call, ({ row: missed, knownBy }) => {
      if (knownBy === null || !isDue(knownBy.row, row)) return false;
      if (operations.outcome[missed] === outcomes.ok) lag.acknowledged++;
      if (knownBy.end < (operations.return[lag.since] ?? never)) {
        lag.since = knownBy.row;
        lag.writes = [shown.at(-1)?.row ?? -1, missed];
        lag.ms = msBetween(operations, knownBy.row, row);
      }
      return (
        ++lag.versions >= countedMax &&
        (lag.versions > versionsMax || lag.ms > withinMs || !isBounded)
      );
    });
    if (numbered !== undefined) {
      const longer = lag.ms > numbered.ms ? lag : numbered;
      stale.push({ ...lag, ...longer, versions: Math.max(lag.versions, numbered.versions) });
    } else if (lag.versions > 0) stale.push(lag);
    else if (freshness.mustAgree) {
      const newest = shown.reduce((a, b) =>
        (a.knownBy?.end ?? -1) > (b.knownBy?.end ?? -1) ? a : b,
      );
      // Null and the empty string may both stand for the initial state.
      const state = `${version} ${shown.length === 1 ? newest.value : value}`;
      fresh.push({ row, state, knownBy: newest.knownBy?.row ?? -1 });
    }
  }
  const lastCall = reads.at(-1)?.call ?? -1;
  const couldLag = accesses.some(({ knownBy }) => (knownBy?.end ?? never) < lastCall);
  return {
    reads: reads.length,
    couldLag,
    stale,
    disagreements: findDisagreement(operations, fresh, isDue),
  };
}

/** Returns a function that measures a read's lag from version numbers alone. */
function lagsByNumber({ operations, witnesses }: Register, isDue: DueTest) {
  const raises: Access[] = [];
  for (const one of witnesses) if (one.version > (raises.at(-1)?.version ?? 0)) raises.push(one);
  return (row: number, version: number): StaleRead | undefined => {
    const dueCount = countWhile(raises.length, (at) => isDue(raises[at]?.row ?? -1, row));
    const versions = (raises[dueCount - 1]?.version ?? 0) - version;
    if (versions <= 0) return undefined;
    const since =
      raises[countWhile(dueCount, (at) => (raises[at]?.version ?? 0) <= version)]?.row ?? -1;
    return { row, since, writes: [], versions, ms: msBetween(operations, since, row) };
  };
}

export function lagsOfCollection(collection: Collection, freshness: Freshness): Lags {
  const { operations, set, isList } = collection;
  const { isDue } = freshness;
  const reads = set.reads.filter(freshness.isSettled);
  const { known, placeOf } = knownCopies(collection);
  const listedBy = new Int32Array(known.length).fill(-1);
  const stale: StaleRead[] = [];
  const fresh: Answer[] = [];
  let couldLag = false;
  for (const row of reads) {
    const dueCount = countWhile(known.length, (at) => isDue(known[at]?.by ?? -1, row));
    couldLag ||= dueCount > 0;
    const copies = collection.copiesAt(row);
    let [versions, newest] = [dueCount, -1];
    for (const copy of copies) {
      const place = placeOf[copy] ?? 0;
      listedBy[place] = row;
      newest = Math.max(newest, place);
      if (place < dueCount) versions--;
    }
    const missed = versions > 0 ? known.find((_, place) => listedBy[place] !== row) : undefined;
    if (missed !== undefined) {
      const { by: since, add } = missed;
      stale.push({ row, since, writes: [add], versions, ms: msBetween(operations, since, row) });
    } else if (freshness.mustAgree && isList && !freshness.isCausal) {
      // Reads that miss nothing have the same elements, so only their order is left to compare.
      fresh.push({ row, state: copies.join(), knownBy: known[newest]?.by ?? -1 });
    }
  }
  return {
    reads: reads.length,
    couldLag,
    stale,
    disagreements: findDisagreement(operations, fresh, isDue),
  };
}

/** The copies in the order in which they became known, and the place of each in that order. */
function knownCopies({ operations, timeline, set, copiesOf, elementOf, copiesAt }: Collection) {
  const { call, outcome, return: returned } = operations;
  const known: { readonly add: number; readonly by: number }[] = [];
  const placeOf = new Int32Array(elementOf.length).fill(-1);
  const [reads, counted] = [new Set(set.reads), new Set<number>()];
  const acknowledgedAt = (add: number): number =>
    outcome[add] === outcomes.ok ? (returned[add] ?? 0) : never;
  for (const by of timeline.returns) {
    if (reads.has(by)) {
      const listed = copiesAt(by);
      for (let at = 0; at < listed.length; at++) {
        const copy = listed[at] ?? 0;
        if (placeOf[copy] === -1) learn(copy, { add: addBehind(elementOf[copy] ?? 0, by), by });
      }
    } else if (outcome[by] === outcomes.ok && !counted.has(by)) {
      const copy = copiesOf(set.elementByAdd.get(by) ?? -1).find((one) => placeOf[one] === -1);
      if (copy !== undefined) learn(copy, { add: by, by });
    }
  }
  return { known, placeOf };

  /** Of several equal appends, the one that is acknowledged next demands the least of later reads. */
  function addBehind(element: number, read: number): number {
    const [add = -1] = copiesOf(element)
      .map((_, copy) => set.addOf(element, copy))
      .filter((one) => !counted.has(one) && (call[one] ?? 0) < (returned[read] ?? 0))
      .sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b));
    return add;
  }

  function learn(copy: number, proof: (typeof known)[number]): void {
    placeOf[copy] = known.push(proof) - 1;
    if (copiesOf(elementOf[copy] ?? 0).length > 1) counted.add(proof.add);
  }
}

/** A read's result, and the row that made the last of its writes known; -1 for the initial state. */
type Answer = { readonly row: number; readonly state: string; readonly knownBy: number };

/** Finds two reads that differ although the writes of each were due at the other. */
function findDisagreement(
  operations: Operations,
  answers: readonly Answer[],
  isDue: DueTest,
): Violation[] {
  // Of equal answers, the last has the fewest excuses.
  const distinct = new Map(answers.map((one) => [`${one.knownBy} ${one.state}`, one]));
  const earlier: Answer[] = [];
  for (const answer of [...distinct.values()].sort((a, b) => a.row - b.row)) {
    const { row, state, knownBy } = answer;
    const other = earlier.find(
      (one) => one.state !== state && isDue(one.knownBy, row) && isDue(knownBy, one.row),
    );
    earlier.push(answer);
    if (other === undefined) continue;
    const expected = (): string =>
      `the same value as another read after the last write (${describeRow(operations, other.row)})`;
    return [{ kind: "stale-read", row, related: [other.row, other.knownBy, knownBy], expected }];
  }
  return [];
}

/** Whether a read must reflect the write that the row `knownBy` made known. */
type DueTest = (knownBy: number, read: number) => boolean;

function msBetween({ callTime, returnTime }: Operations, since: number, read: number): number {
  return ((callTime[read] ?? NaN) - (returnTime[since] ?? NaN)) / 1_000_000;
}
