import { plural } from "../../base/plural.ts";
import { type Accounting, accountFor } from "../../contracts/accounting.ts";
import type { Checker, CheckOptions } from "../../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../../contracts/parts.ts";
import { worstFirst } from "../../contracts/ranking.ts";
import { refuseForeignLines } from "../../contracts/refuse-foreign.ts";
import { type Exchange, exchangesOf } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import {
  readAnswers,
  reads,
  sessionFunctions,
  writes,
  type ZnodeHistory,
} from "../../znodes/answers.ts";
import { anomalyOf } from "../../znodes/contradiction.ts";
import { checkExpiry } from "../../znodes/expiry.ts";
import {
  checkFresh,
  checkSessions,
  checkWrites,
  type FreshReads,
  freshReads,
} from "../../znodes/orders.ts";
import { checkStates } from "../../znodes/states.ts";
import { Watches } from "../../znodes/watches.ts";
import { Findings } from "../evidence/findings.ts";

const parts = [part("all-ordered", "the order of every response and event")];

/**
 * Checks any service that numbers its writes against ZooKeeper's guarantees (Hunt et al. 2010): writes have one order, reads
 * may be stale, no session goes backwards, watch events arrive first, and ephemerals end with their session. Uses only
 * sorting, never a search.
 */
export const checker: Checker = {
  name: "znodes",
  summary: "ZooKeeper's guarantees for write order, sessions, watches and ephemeral znodes",
  options: {
    fresh: {
      enum: freshReads,
      default: freshReads[0],
      description:
        "Which reads must see every committed write. `after-sync-in-epoch`: reads after a sync, unless a deposed leader serves them. `after-sync`: all reads after a sync. `all`: every read.",
    },
    expiresWithinMs: {
      type: "number",
      exclusiveMinimum: 0,
      description: "How long an ephemeral znode may outlive its client. Default: not checked.",
    },
  },
  required: [],
  reads: [...reads, ...sessionFunctions],
  functions: [...reads, ...writes, ...sessionFunctions],
  parts: () => parts,
  check: (ops, options) => withParts(check(ops, options), parts),
};

function check(
  ops: readonly Op[],
  { fresh = freshReads[0], expiresWithinMs }: CheckOptions,
): ShownResult {
  const exchanges = exchangesOf(ops);
  refuseForeignLines(checker, ops);
  const history = readAnswers(exchanges);
  const { answers, written, incomplete } = history;
  const watches = new Watches(ops, history);
  let overlaps = 0;
  const contradictions = [
    ...checkWrites(history),
    ...checkSessions(history, () => overlaps++),
    ...checkFresh(history, fresh as FreshReads),
    ...checkStates(history),
    ...watches.contradictions,
    ...(typeof expiresWithinMs === "number" ? checkExpiry(ops, history, expiresWithinMs) : []),
  ].sort((a, b) => a.wrong.end.index - b.wrong.end.index);
  const findings = new Findings();
  for (const one of contradictions) findings.add(one.kind, () => anomalyOf(one, answers));
  const { anomalies, count } = findings;
  const servers = new Map<string, string | undefined>();
  let moves = 0;
  for (const { session, end } of answers) {
    if ((servers.get(session) ?? end.node) !== end.node) moves += 1;
    servers.set(session, end.node);
  }
  const stats = { writes: written.length, sessions: servers.size, moves, events: watches.fired };
  const accounting = accountingOf(exchanges, history);
  if (count > 0) {
    const summary = `${plural(count, "contradiction")}: ${worstFirst(anomalies)[0]?.reason}`;
    return { verdict: "invalid", summary, anomalies, accounting, stats };
  }
  const kept = `${plural(written.length, "write")} in order, ${plural(servers.size, "session")} with ${plural(moves, "server change")}, ${plural(watches.fired, "watch event")}`;
  if (written.length === 0) {
    const summary =
      "no write has a zxid and a session, so order, sessions, watches and ephemerals cannot be checked";
    return { verdict: "vacuous", summary, anomalies, accounting, stats };
  }
  const gaps = [
    incomplete > 0 && `ignored ${plural(incomplete, "response")} without a zxid or session`,
    overlaps > 0 &&
      `session order not checked for ${plural(overlaps, "request")} in flight during a server change`,
    watches.unasked > 0 &&
      `ignored ${plural(watches.unasked, "event")} whose watch is not in the history`,
  ];
  const shown = { "all-ordered": gaps.filter(Boolean).join("; ") || answers.length };
  return { verdict: "valid", summary: kept, anomalies, accounting, stats, shown };
}

function accountingOf(exchanges: readonly Exchange[], { answers }: ZnodeHistory): Accounting {
  const answered = new Set(answers.map(({ call }) => call));
  return accountFor({ count: exchanges.length }, (row) => {
    const { call, end } = exchanges[row] as Exchange;
    if (answered.has(call)) return null;
    if (sessionFunctions.includes(call.f)) return "without-data";
    if (end?.type === "fail") return "failed";
    if (end?.type === "ok") return "without-a-zxid-or-session";
    // A write with an unknown outcome may explain what others saw.
    return writes.includes(call.f) ? null : "without-a-response";
  });
}
