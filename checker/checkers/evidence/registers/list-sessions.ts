import { outcomes } from "../../../history/operations.ts";
import type { Collection } from "./collection.ts";
import { breachOf, type SessionEvaluation } from "./sessions.ts";

// `session-guarantees` for lists and sets. A session is one client, and a copy is one occurrence of an element. A read must list
// what its client has seen, and each listed add needs what its own client had seen before. A build is one attempt to assemble a
// read from such adds. Builds are numbered, so that `placedIn` and `usedIn` never need clearing.

type Session = {
  /** The copies that the client has read or added, in the order in which it first did, and the rows where it did. */
  readonly seen: number[];
  readonly rows: number[];
  /** Its last read that lacked nothing, or -1. */
  lastRead: number;
  /** The first `placedCount` of `seen` are known to be in place in the build `placedIn`. */
  placedIn: number;
  placedCount: number;
};

/** An add depends on the first `count` copies that its session saw. `usedIn` is the last build that took it. */
type Add = {
  readonly row: number;
  readonly session: Session;
  readonly count: number;
  usedIn: number;
};

/** Checks the session guarantees of a list or a set. */
export function sessionsOfCollection(collection: Collection, isCausal: boolean): SessionEvaluation {
  const { operations, timeline, set, isList } = collection;
  const evaluation: SessionEvaluation = { compared: 0, breaches: [] };
  const sessions = new Map<number | undefined, Session>();
  const adds: Add[][] = [];
  const [reads, compared] = [new Set(set.reads), new Set<number>()];
  const newIn = new Int32Array(collection.elementOf.length).fill(-1);
  for (const row of timeline.calls) {
    const session = sessions.getOrInsertComputed(operations.process[row], newSession);
    if (reads.has(row)) checkRead(row, session);
    const element = set.elementByAdd.get(row);
    if (element === undefined) continue;
    const add = { row, session, count: session.seen.length, usedIn: -1 };
    if (adds[element] === undefined) adds[element] = [add];
    else adds[element].push(add);
    if (operations.outcome[row] !== outcomes.ok) continue;
    const copy =
      set.attempts[element] === 1 ? element : firstUnseen(collection.copiesOf(element), session);
    if (copy !== undefined) see(session, copy, row);
  }
  checkDependencies(collection, adds, { evaluation, compared });
  return { ...evaluation, compared: compared.size };

  function checkRead(row: number, session: Session): void {
    const { seen, rows, lastRead } = session;
    const listed = collection.copiesAt(row);
    if (seen.length > 0) compared.add(row);
    // The usual read extends the last one, so only its end needs a look.
    const last = lastRead < 0 ? nothing : collection.copiesAt(lastRead);
    const from = startsWith(listed, last) ? last.length : 0;
    for (let at = from; at < listed.length; at++) newIn[listed[at] ?? 0] = row;
    let lacked = -1;
    for (let at = seen.length - 1; at >= from; at--) {
      if (newIn[seen[at] ?? 0] !== row) lacked = at;
      newIn[seen[at] ?? 0] = -1;
    }
    for (let at = from; at < listed.length; at++) {
      if (newIn[listed[at] ?? 0] === row) see(session, listed[at] ?? 0, row);
    }
    if (lacked >= 0) {
      const demand = { row, before: rows[lacked] ?? -1, through: row };
      evaluation.breaches.push(breachOf(operations, demand, nameOf(collection, seen[lacked])));
      return;
    }
    session.lastRead = row;
    if (!isList || isCausal || from === last.length) return;
    if (keepsOrder(set.listAt(lastRead), set.listAt(row))) return;
    const demand = { row, before: lastRead, through: row };
    evaluation.breaches.push(breachOf(operations, demand, "the order that"));
  }
}

function newSession(): Session {
  return { seen: [], rows: [], lastRead: -1, placedIn: -1, placedCount: 0 };
}

const nothing: Int32Array = new Int32Array(0);

function startsWith(list: Int32Array, start: Int32Array): boolean {
  if (start.length > list.length) return false;
  for (let at = 0; at < start.length; at++) if (list[at] !== start[at]) return false;
  return true;
}

function firstUnseen(copies: readonly number[], session: Session): number | undefined {
  const seen = new Set(session.seen);
  return copies.find((copy) => !seen.has(copy));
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
function checkDependencies(
  collection: Collection,
  adds: readonly (readonly Add[])[],
  {
    evaluation,
    compared,
  }: { readonly evaluation: SessionEvaluation; readonly compared: Set<number> },
): void {
  const { operations, set, elementOf, isList } = collection;
  const placedIn = new Int32Array(elementOf.length).fill(-1);
  const reported = new Set<number>();
  let hasDependencies = false;
  // A read that extends the previous one continues its build. If values repeat, a read's time limits the adds that it may take.
  const isUnique = set.attempts.every((count) => count <= 1);
  const reads = set.reads.map((row) => ({
    row,
    listed: collection.copiesAt(row),
    end: operations.return[row] ?? 0,
  }));
  reads.sort((a, b) => (isUnique ? a.listed.length - b.listed.length : a.end - b.end));
  let [build, built] = [0, nothing];
  for (const { row, listed, end } of reads) {
    let rest = unplaced(listed, placedIn, build);
    const isExtension = isList
      ? startsWith(listed, built)
      : listed.length - rest.length === built.length;
    if (!isExtension || built === nothing)
      [build, hasDependencies, rest] = [build + 1, false, [...listed]];
    const stuck = isList ? rest.find((copy) => !place(copy, end)) : placeInAnyOrder(rest, end);
    built = stuck === undefined ? listed : nothing;
    if (hasDependencies) compared.add(row);
    if (stuck === undefined) continue;
    const add = adds[elementOf[stuck] ?? 0]?.find(({ usedIn }) => usedIn !== build);
    if (add === undefined || reported.has(add.row)) continue;
    reported.add(add.row);
    const { seen, rows, placedCount } = add.session;
    const demand = { row, before: rows[placedCount] ?? -1, through: add.row };
    const what = `${isList ? "an earlier " : ""}${nameOf(collection, seen[placedCount])}`;
    evaluation.breaches.push(breachOf(operations, demand, what));
  }

  /** Elements are numbered in the order of their first adds, so one pass is enough unless values repeat. */
  function placeInAnyOrder(copies: number[], end: number): number | undefined {
    let left = copies.sort((a, b) => a - b);
    for (let before = Infinity; left.length < before;) {
      before = left.length;
      left = left.filter((copy) => !place(copy, end));
    }
    return left[0];
  }

  function place(copy: number, end: number): boolean {
    for (const add of adds[elementOf[copy] ?? 0] ?? []) {
      if (add.usedIn === build) continue;
      if ((operations.call[add.row] ?? 0) > end) break;
      const { session, count } = add;
      hasDependencies ||= count > 0;
      let at = session.placedIn === build ? session.placedCount : 0;
      while (at < count && placedIn[session.seen[at] ?? 0] === build) at++;
      session.placedIn = build;
      session.placedCount = at;
      if (at < count) continue;
      add.usedIn = build;
      placedIn[copy] = build;
      return true;
    }
    return false;
  }
}

function unplaced(listed: Int32Array, placedIn: Int32Array, build: number): number[] {
  const rest: number[] = [];
  for (let at = 0; at < listed.length; at++) {
    if (placedIn[listed[at] ?? 0] !== build) rest.push(listed[at] ?? 0);
  }
  return rest;
}

function nameOf({ set, elementOf }: Collection, copy = 0): string {
  return `${set.elements.text(elementOf[copy] ?? 0)}, which`;
}
