import { plural, times } from "../../base/plural.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { SessionFindings } from "../evidence/sessions.ts";
import { positionsInLongest, SetTimeline } from "../evidence/sets.ts";
import { type Timeline, timelines } from "../evidence/timelines.ts";
import {
  emptyVersions,
  findVersions,
  roles,
  type Versions,
  versionedFunctions,
} from "../evidence/versions.ts";

/**
 * Checks what each process may expect of a key, given its own earlier operations (Terry et al. 1994):
 *
 * - monotonic reads: a read is not older than the process's earlier reads;
 * - read your writes: a read is not older than the process's earlier writes;
 * - monotonic writes: a write comes after the process's earlier writes;
 * - writes follow reads: a write comes after what the process had read.
 *
 * The operations on a key determine the version order. `get` and `put` with versions are ordered by version. For `read`,
 * `write` and `cas` of values written once, a value is older if it was acknowledged or read before the other's write was
 * called, and null is oldest (this uses real time, so only reads can be wrong). For `append` or `add` and `read` of lists, a
 * read must list what the process had read and written. In the key's longest read, an append must also follow what its process
 * had read and appended (for adds: if it is present, so are they). An unknown order is never a violation.
 *
 * A process is a session, and only its acknowledged operations on one key are compared. `invalid`: a guarantee is violated,
 * which no linearizable history does. `vacuous`: nothing could be compared.
 */
export const checker: Checker = columnChecker({
  name: "session-guarantees",
  summary: "no client reads or writes anything older than what it has already read or written",
  options: {},
  required: [],
  functions: versionedFunctions,
  checkOperations,
});

function checkOperations(operations: Operations): CheckResult {
  const findings = new SessionFindings(operations);
  const versions = emptyVersions(operations);
  for (const timeline of timelines(operations)) {
    const list = listOf(operations, timeline);
    if (list !== null) judgeLists(operations, timeline, list, findings);
    else if (findVersions(operations, timeline, versions) !== null) {
      judgeVersions(operations, timeline, versions, findings);
    }
  }
  const { compared, broken, anomalies } = findings;
  const stats = { compared, broken, ...findings.totals() };
  const [first] = anomalies;
  if (first !== undefined) {
    const counts = Object.entries(broken).filter(([, count]) => count > 0);
    const what = counts.map(([guarantee, count]) => `${guarantee} ${times(count)}`).join(", ");
    const summary = `violated ${what}; op ${first.operation}: expected ${first.expected}; ${first.observed}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (compared === 0) {
    const summary = "no client had two comparable operations on one key";
    return { verdict: "vacuous", summary, anomalies, stats };
  }
  const summary = `no violations in ${plural(compared, "operation")}`;
  return { verdict: "valid", summary, anomalies, stats };
}

/** The newest versions that a process has read and written on one key: their `from`, and their rows. */
type Session = { read: number; readRow: number; written: number; writtenRow: number };

function judgeVersions(
  { process }: Operations,
  timeline: Timeline,
  versions: Versions,
  findings: SessionFindings,
): void {
  const { role, from, to } = versions;
  const sessions = new Map<number, Session>();
  // The operations of one process do not overlap: their calls and returns are in the same order.
  for (const row of timeline.returns) {
    if (role[row] === roles.none) continue;
    const name = process[row] ?? 0;
    let session = sessions.get(name);
    if (session === undefined) {
      session = { read: -Infinity, readRow: -1, written: -Infinity, writtenRow: -1 };
      sessions.set(name, session);
    } else findings.compared++;
    const [first, last] = [from[row] ?? 0, to[row] ?? 0];
    const { read, readRow, written, writtenRow } = session;
    if (role[row] === roles.read) {
      if (last < read) findings.addViolation("monotonic-reads", row, readRow);
      if (last < written) findings.addViolation("read-your-writes", row, writtenRow);
      if (first > read) [session.read, session.readRow] = [first, row];
    } else {
      if (last <= written) findings.addViolation("monotonic-writes", row, writtenRow);
      if (last <= read) findings.addViolation("writes-follow-reads", row, readRow);
      if (first > written) [session.written, session.writtenRow] = [first, row];
    }
  }
}

/** Null for a key whose operations are not those of a list or a set. */
function listOf(operations: Operations, timeline: Timeline): SetTimeline | null {
  const { functions, f } = operations;
  const adds = [functions.indexOf("add"), functions.indexOf("append")];
  const read = functions.indexOf("read");
  const isAdd = (row: number): boolean => adds.includes(f[row] ?? -1);
  if (!timeline.calls.some(isAdd) || !timeline.calls.some((row) => f[row] === read)) return null;
  const list = new SetTimeline(operations, timeline);
  return list.holdsLists ? list : null;
}

type ListSession = {
  /** Its last read, or -1. */
  readRow: number;
  /** Adds acknowledged since that read. The next read must include them. */
  readonly own: number[];
  /** The last position in the longest read of anything that the process read or added, and the row responsible. */
  readPlace: number;
  ownPlace: number;
  ownRow: number;
};

function judgeLists(
  operations: Operations,
  timeline: Timeline,
  list: SetTimeline,
  findings: SessionFindings,
): void {
  const { process, outcome } = operations;
  for (const read of list.reads) list.listAt(read);
  const places = placesOf(list, operations);
  const elementOf = list.elementByAdd;
  const isRead = new Set(list.reads);
  const listedBy = new Int32Array(list.elements.count).fill(-1);
  const sessions = new Map<number, ListSession>();
  for (const row of timeline.calls) {
    const element = elementOf.get(row);
    if (element === undefined && !isRead.has(row)) continue;
    const name = process[row] ?? 0;
    const session = sessions.get(name) ?? {
      readRow: -1,
      own: [],
      readPlace: -1,
      ownPlace: -1,
      ownRow: -1,
    };
    if (sessions.has(name)) findings.compared++;
    else sessions.set(name, session);
    if (element === undefined) judgeRead(row, session);
    else judgeAdd(row, element, session);
  }

  function judgeRead(row: number, session: ListSession): void {
    const seen = list.listAt(row);
    for (const element of seen) {
      listedBy[element] = row;
      session.readPlace = Math.max(session.readPlace, places[element] ?? -1);
    }
    const lacks = (element: number): boolean => listedBy[element] !== row;
    const before = session.readRow < 0 ? [] : list.listAt(session.readRow);
    const unread = before.find(lacks);
    if (unread !== undefined) {
      findings.addViolation("monotonic-reads", row, session.readRow, list.elements.text(unread));
    }
    const unseen = session.own.find((add) => lacks(elementOf.get(add) ?? -1));
    if (unseen !== undefined) {
      const name = list.elements.text(elementOf.get(unseen) ?? 0);
      findings.addViolation("read-your-writes", row, unseen, name);
    }
    session.readRow = row;
    session.own.length = 0;
  }

  function judgeAdd(row: number, element: number, session: ListSession): void {
    const place = places[element] ?? -1;
    if (place >= 0 && place < Infinity) {
      if (place < session.ownPlace) findings.addViolation("monotonic-writes", row, session.ownRow);
      if (place < session.readPlace)
        findings.addViolation("writes-follow-reads", row, session.readRow);
    }
    if (outcome[row] !== outcomes.ok) return;
    session.own.push(row);
    if (place > session.ownPlace) [session.ownPlace, session.ownRow] = [place, row];
  }
}

/**
 * Each element's position in the longest read, which is a state of the key: Infinity if it is absent, -1 if that is unknown.
 * The elements of a set have no order, so all are at 0.
 */
function placesOf(list: SetTimeline, { functions, f }: Operations): Float64Array {
  const { longest, positions } = positionsInLongest(list);
  const isThere = new Set(longest);
  const add = functions.indexOf("add");
  return Float64Array.from(positions, (position, element) => {
    if (!isThere.has(element)) return Infinity;
    const isRepeated = position < 0 || (list.attempts[element] ?? 0) > 1;
    if (isRepeated) return -1;
    return f[list.firstAdd[element] ?? -1] === add ? 0 : position;
  });
}
