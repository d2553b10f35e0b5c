import { type Answer, epochOf, lastUpTo, reads, type ZnodeHistory } from "./answers.ts";
import { type Contradiction, describe } from "./contradiction.ts";

// The rules of the `znodes` checker for order. An `Answer` is a response with its zxid, which is ZooKeeper's position in the
// order of all writes. `told` has the fields of the response, and an epoch is the term of one leader.

/** Which reads must see every write that was acknowledged before their call. */
export const freshReads = ["after-sync-in-epoch", "after-sync", "all"] as const;
export type FreshReads = (typeof freshReads)[number];

/** Returns a function, to be used in call order, that finds the highest-zxid response in `earlier` before a given call. */
function newestBefore(earlier: readonly Answer[]): (answer: Answer) => Answer | undefined {
  const byEnd = [...earlier].sort((a, b) => a.end.index - b.end.index);
  let at = 0;
  let newest: Answer | undefined;
  return ({ call }) => {
    for (
      let next = byEnd[at];
      next !== undefined && next.end.index < call.index;
      next = byEnd[++at]
    ) {
      if (newest === undefined || next.zxid >= newest.zxid) newest = next;
    }
    return newest;
  };
}

/** Checks that writes have one order that respects real time, and that sequential names increase in that order. */
export function* checkWrites({ answers, written }: ZnodeHistory): Generator<Contradiction> {
  const before = newestBefore(answers);
  for (const wrong of answers) {
    const other = wrong.kind === "write" ? before(wrong) : undefined;
    if (other === undefined || other.zxid < wrong.zxid) continue;
    const why = `started after ${describe(other)} completed, but is not ordered after it`;
    yield { kind: "unordered", wrong, others: [other], why };
  }
  const named = new Map<string, Answer>();
  for (const [at, wrong] of written.entries()) {
    const twin = written[at - 1];
    if (twin?.zxid === wrong.zxid) {
      const why = `has the same zxid as ${describe(twin)}`;
      yield { kind: "unordered", wrong, others: [twin], why };
    }
    if (wrong.call.f !== "create-sequential") continue;
    const last = named.get(wrong.key);
    named.set(wrong.key, wrong);
    if (last === undefined || !(Number(wrong.told.number) <= Number(last.told.number))) continue;
    const why = `did not get a higher sequence number than ${describe(last)}`;
    yield { kind: "reused-name", wrong, others: [last], why };
  }
}

/** Checks that rejected writes, and reads that must be fresh, missed no write of their key. */
export function* checkFresh(
  { answers, written }: ZnodeHistory,
  fresh: FreshReads,
): Generator<Contradiction> {
  const before = newestBefore(written);
  const missedBy = missedWrites(written);
  for (const wrong of answers) {
    const isRead = reads.includes(wrong.call.f);
    if (wrong.kind === "write" || (isRead && fresh !== "all" && wrong.call.f !== "sync-get"))
      continue;
    const newest = before(wrong);
    const missed = newest && missedBy(wrong, newest.zxid);
    if (missed === undefined) continue;
    // A deposed leader that does not know it yet responds to a sync on its own.
    if (isRead && fresh === "after-sync-in-epoch" && epochOf(wrong.zxid) < epochOf(missed.zxid))
      continue;
    const why = `does not reflect ${describe(missed)}, which was committed before the read started`;
    yield { kind: "stale-read", wrong, others: [missed], why };
  }
}

/** The last write of a read's key up to a zxid, if the read predates it. */
function missedWrites(
  written: readonly Answer[],
): (read: Answer, zxid: number) => Answer | undefined {
  const byKey = Map.groupBy(
    written.filter(({ call }) => call.f !== "create-sequential"),
    ({ key }) => key,
  );
  return (read, zxid) => {
    const last = lastUpTo(byKey.get(read.key) ?? [], zxid);
    return last !== undefined && last.zxid > read.zxid ? last : undefined;
  };
}

/**
 * Checks that a session never goes backwards on any server, and that its outstanding requests execute in the order sent. A
 * session that has seen a "ready" znode therefore sees everything written before it. `onOverlap` is called for two requests
 * that were in flight at different servers, which have no order.
 */
export function* checkSessions(
  { answers, written }: ZnodeHistory,
  onOverlap: () => void,
): Generator<Contradiction> {
  const missedBy = missedWrites(written);
  for (const own of Map.groupBy(answers, ({ session }) => session).values()) {
    const before = newestBefore(own);
    for (const [at, answer] of own.entries()) {
      const [seen, sent] = [before(answer), own[at - 1]];
      const isOutstanding = sent !== undefined && sent.end.index > answer.call.index;
      if (isOutstanding && sent.end.node !== answer.end.node) onOverlap();
      else if (isOutstanding) yield* overtook(answer, sent);
      if (seen !== undefined) yield* wentBack(answer, seen, missedBy(answer, seen.zxid));
    }
  }
}

function isBehind({ told, zxid, kind }: Answer, other: Answer): boolean {
  return (
    told.zxid !== undefined && (zxid < other.zxid || (zxid === other.zxid && kind === "write"))
  );
}

function* overtook(wrong: Answer, sent: Answer): Generator<Contradiction> {
  if (!isBehind(wrong, sent)) return;
  const why = `overtook ${describe(sent)}, which was sent first`;
  yield { kind: "broken-session", wrong, others: [sent], why };
}

function* wentBack(
  wrong: Answer,
  seen: Answer,
  missed: Answer | undefined,
): Generator<Contradiction> {
  if (!isBehind(wrong, seen) && missed === undefined) return;
  const lacks = missed === undefined || missed === seen ? [] : [missed];
  const why = [
    `is older than ${describe(seen)}`,
    ...lacks.map((one) => `does not reflect ${describe(one)}`),
  ].join(", and ");
  yield { kind: "broken-session", wrong, others: [seen, ...lacks], why };
}
