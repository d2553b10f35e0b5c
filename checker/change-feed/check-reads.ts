import { checker as causal } from "../checkers/order/causal.ts";
import { checker as linearizable } from "../checkers/order/linearizable.ts";
import { checker as sessions } from "../checkers/order/session-guarantees.ts";
import type { Budget, Checker, CheckResult } from "../contracts/checker.ts";
import type { Op } from "../history/history.ts";
import type { Operation } from "../history/operation.ts";
import { toColumns } from "../history/operations-of.ts";
import type { HadTime } from "./check-end.ts";
import {
  byRevision,
  byTime,
  type Change,
  type Feed,
  hasHappened,
  type Read,
  sourcesOf,
} from "./feed.ts";
import { changeText, shorten, type Violation, watcherOf } from "./violations.ts";

/** The checks of the keys as registers, by consistency level. `checkLastReads` covers convergence. */
export const registerChecks: Readonly<Record<string, readonly Checker[]>> = {
  linearizable: [linearizable],
  causal: [causal, sessions],
  session: [sessions],
  eventual: [],
};

/** Checks the reads and the writes without the feed. */
export function checkRegisters(
  ops: readonly Op[],
  feed: Feed,
  checks: readonly Checker[],
  { onInvalid: _, ...budget }: Budget,
): CheckResult[] {
  const operations = toColumns(registerOperations(feed, ops.length), ops);
  const options = { model: "register", order: "causal" };
  return checks.flatMap((one) => one.checkOperations?.(operations, options, budget) ?? []);
}

/**
 * Yields the reads and the writes in the order of their calls, so that they need not all be in memory. A deletion writes null, and
 * that of a missing key reads null. No client has a number from `unusedProcess` on.
 */
function* registerOperations(feed: Feed, unusedProcess: number): Generator<Operation> {
  const { isLinearizable } = feed.promises;
  let next = 0;
  for (const { id, key, value, write, outcome } of feed.changes) {
    const { call, end } = write;
    while (Number(feed.reads[next]?.call.index) < call.index)
      yield readOf(feed.reads[next++] as Read);
    if (outcome === "none") {
      if (end?.type === "ok" && isLinearizable) yield readOf({ key, value: null, call, end });
      continue;
    }
    const isOpen = outcome === "unknown";
    yield {
      index: call.index,
      // The steps of a transaction have no order, so none of them belongs to the session.
      process:
        call.key === undefined && !isLinearizable ? unusedProcess + id : Number(call.process),
      f: "write",
      key: key.name,
      input: value,
      outcome: isOpen ? "open" : "ok",
      call: call.index,
      return: isOpen ? Infinity : Number(end?.index),
    };
  }
  yield* feed.reads.slice(next).map(readOf);
}

function readOf({ key, value, call, end }: Read): Operation {
  return {
    index: call.index,
    process: Number(call.process),
    f: "read",
    key: key.name,
    input: null,
    output: value,
    outcome: "ok",
    call: call.index,
    return: end.index,
  };
}

/**
 * Finds what the checks of registers cannot: that only a watcher saw a lost write, or that a weaker store never caught up.
 * `start` is the first final poll.
 */
export function checkLastReads(feed: Feed, hadTime: HadTime, start: Op | undefined): Violation[] {
  const { isLinearizable } = feed.promises;
  const binds = (change: Change, { call }: Read): boolean => {
    if (isLinearizable)
      return change.outcome === "unknown" && Number(change.first?.poll.end.index) < call.index;
    const known = change.outcome === "changed" ? change.write.end : change.first?.poll.end;
    return !!known && !!start && hadTime(known.index > start.index ? known : start, call);
  };
  // Each client of a weaker store may read from another replica, and all of them must catch up.
  const reads = feed.reads.filter((read) =>
    isLinearizable ? read === read.key.lastRead : start && hadTime(start, read.call),
  );
  const lost = new Map<Change, Violation>();
  for (const read of reads) {
    const change = laterThan(read, (one) => binds(one, read));
    if (change !== undefined) lost.set(change, lostChange(change, read));
  }
  return [...lost.values(), ...(isLinearizable ? [] : feed.reads.flatMap(phantomRead))];
}

/** Describes a key of a weaker store whose last read after the writes is still stale. Only a later read can show that its change is lost. */
export function findUnsettledKey({ keys, promises }: Feed): string | undefined {
  for (const { lastRead, lastWrite } of promises.isLinearizable ? [] : keys.values()) {
    if (lastRead === undefined || lastRead.call.index < lastWrite) continue;
    const change = laterThan(lastRead, ({ outcome }) => outcome === "changed");
    if (change !== undefined) return lostChange(change, lastRead).reason;
  }
  return undefined;
}

/** A change that is due, and comes after everything that the read may have returned. */
function laterThan(read: Read, isDue: (one: Change) => boolean): Change | undefined {
  const { key, value } = read;
  const changes = [...key.puts.values(), ...key.deletions].filter(
    (one) => one.value !== value && hasHappened(one) && isDue(one),
  );
  const sources = sourcesOf(read);
  if (sources.length === 0) return value === null ? changes[0] : undefined;
  for (const order of [byRevision, byTime]) {
    const last = sources.reduce((most, one) => Math.max(most, order.end(one)), -Infinity);
    const later = changes.find((one) => last < order.start(one));
    if (later !== undefined) return later;
  }
  return undefined;
}

function lostChange(change: Change, { key, value, call }: Read): Violation {
  const { first, write } = change;
  const proof = first ? `${watcherOf(first.watch)} received` : `op ${write.call.index} wrote`;
  const result = value === null ? "found no key" : `returned the older value ${shorten(value)}`;
  return {
    name: "lost-change",
    key,
    reason: `${proof} ${changeText(change)}, but a final read of ${key.name} ${result}`,
    blamed: call,
    related: [write.call, first?.poll.call ?? []].flat(),
    ...(first && { entries: [first] }),
  };
}

function phantomRead({ key, value, call, end }: Read): Violation[] {
  const put = key.puts.get(value);
  if (value === null || (put && put.outcome !== "none" && put.write.call.index < end.index))
    return [];
  const reason = `a read of ${key.name} returned ${shorten(value)}, but no write may have stored that`;
  return [
    { name: "phantom-value", key, reason, blamed: call, related: put ? [put.write.call] : [] },
  ];
}
