import { outcomes } from "../../history/operations.ts";
import type { Collection } from "./registers/collection.ts";
import { breachOf, type SessionJudgement } from "./sessions.ts";

type Session = {
  /** The copies that the client has read or added, in the order in which it first did, and the rows where it did. */
  readonly seen: number[];
  readonly rows: number[];
  lastRead: number;
  /** The first `placedCount` of `seen` are known to be in place in the read `placedIn`. */
  placedIn: number;
  placedCount: number;
};

/** An add depends on the first `count` copies that its session saw. */
type Dependencies = { readonly session: Session; readonly count: number };

/** Checks the session guarantees of a list or a set. */
export function sessionsOfCollection(collection: Collection, isCausal: boolean): SessionJudgement {
  const { operations, timeline, set, copies, isList } = collection;
  const judgement: SessionJudgement = { compared: 0, breaches: [] };
  const sessions = new Map<number | undefined, Session>();
  const dependencies = new Map<number, Dependencies>();
  const [reads, compared] = [new Set(set.reads), new Set<number>()];
  const newIn = new Int32Array(collection.elementOf.length).fill(-1);
  for (const row of timeline.calls) {
    const process = operations.process[row];
    const session = sessions.get(process) ?? {
      seen: [],
      rows: [],
      lastRead: -1,
      placedIn: -1,
      placedCount: 0,
    };
    sessions.set(process, session);
    if (reads.has(row)) judgeRead(row, session);
    const element = set.elementByAdd.get(row);
    if (element === undefined) continue;
    dependencies.set(row, { session, count: session.seen.length });
    if (operations.outcome[row] !== outcomes.ok) continue;
    const isOnly = collection.adds[element]?.length === 1;
    const seen = isOnly ? null : new Set(session.seen);
    const copy = copies[element]?.find((one) => !seen?.has(one));
    if (copy !== undefined) see(session, copy, row);
  }
  judgeDependencies(collection, dependencies, { judgement, compared });
  return { ...judgement, compared: compared.size };

  function judgeRead(row: number, session: Session): void {
    const { seen, rows, lastRead } = session;
    const listed = collection.copiesAt(row);
    if (seen.length > 0) compared.add(row);
    for (const copy of listed) newIn[copy] = row;
    const at = seen.findIndex((copy) => newIn[copy] !== row);
    if (at >= 0) {
      const demand = { row, before: rows[at] ?? -1, through: row };
      judgement.breaches.push(breachOf(operations, demand, nameOf(collection, seen[at])));
    } else if (
      isList &&
      !isCausal &&
      lastRead >= 0 &&
      !keepsOrder(set.listAt(lastRead), set.listAt(row))
    ) {
      judgement.breaches.push(
        breachOf(operations, { row, before: lastRead, through: row }, "the order that"),
      );
    }
    for (const copy of seen) newIn[copy] = -1;
    for (const copy of listed) if (newIn[copy] === row) see(session, copy, row);
    session.lastRead = row;
  }
}

function see({ seen, rows }: Session, copy: number, row: number): void {
  seen.push(copy);
  rows.push(row);
}

function keepsOrder(earlier: Int32Array, later: Int32Array): boolean {
  let matched = 0;
  for (const element of later)
    if (matched < earlier.length && element === earlier[matched]) matched++;
  return matched === earlier.length;
}

/**
 * Rebuilds each read from adds whose dependencies are already in place. Placing a copy only enables more adds, so it does not
 * matter which of several equal adds is taken.
 */
function judgeDependencies(
  collection: Collection,
  dependencies: ReadonlyMap<number, Dependencies>,
  { judgement, compared }: { readonly judgement: SessionJudgement; readonly compared: Set<number> },
): void {
  const { operations, set, elementOf, isList } = collection;
  const adds = collection.adds.map((rows) =>
    rows.map((row) => ({ row, usedIn: -1, needs: dependencies.get(row) as Dependencies })),
  );
  const placedIn = new Int32Array(elementOf.length).fill(-1);
  const reported = new Set<number>();
  let hasDependencies = false;
  for (const row of set.reads) {
    hasDependencies = false;
    const listed = collection.copiesAt(row);
    const stuck = isList ? listed.find((copy) => !place(copy, row)) : placeInAnyOrder(listed, row);
    if (hasDependencies) compared.add(row);
    const add = adds[elementOf[stuck ?? -1] ?? -1]?.find(({ usedIn }) => usedIn !== row);
    if (add === undefined || reported.has(add.row)) continue;
    reported.add(add.row);
    const { seen, rows, placedCount } = add.needs.session;
    const demand = { row, before: rows[placedCount] ?? -1, through: add.row };
    const what = `${isList ? "an earlier " : ""}${nameOf(collection, seen[placedCount])}`;
    judgement.breaches.push(breachOf(operations, demand, what));
  }

  /** Elements are numbered in the order of their first adds, so one pass is enough unless values repeat. */
  function placeInAnyOrder(listed: Int32Array, read: number): number | undefined {
    let left = listed.toSorted();
    for (let before = Infinity; left.length < before; ) {
      before = left.length;
      left = left.filter((copy) => !place(copy, read));
    }
    return left[0];
  }

  function place(copy: number, read: number): boolean {
    for (const add of adds[elementOf[copy] ?? 0] ?? []) {
      if (add.usedIn === read) continue;
      if ((operations.call[add.row] ?? 0) > (operations.return[read] ?? 0)) break;
      const { session, count } = add.needs;
      hasDependencies ||= count > 0;
      let at = session.placedIn === read ? session.placedCount : 0;
      while (at < count && placedIn[session.seen[at] ?? 0] === read) at++;
      session.placedIn = read;
      session.placedCount = at;
      if (at < count) continue;
      add.usedIn = read;
      placedIn[copy] = read;
      return true;
    }
    return false;
  }
}

function nameOf({ set, elementOf }: Collection, copy = 0): string {
  return `${set.elements.text(elementOf[copy] ?? 0)}, which`;
}
