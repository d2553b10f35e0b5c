import { formatCount, plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { worstFirst } from "../../contracts/ranking.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { never, type Operations } from "../../history/operations.ts";
import { model } from "../../models/counter.ts";
import { Allowance } from "../evidence/allowance.ts";
import { CounterReads, type Freshness, type WrongSum } from "../evidence/counters/counter-reads.ts";
import { CounterTimeline } from "../evidence/counters/counters.ts";
import { Findings } from "../evidence/findings.ts";
import { whyUnused } from "../evidence/reads.ts";
import {
  settledAfter,
  settledOption,
  settledParts,
  settledReads,
  withSettling,
} from "../evidence/settled-reads.ts";
import { timelines } from "../evidence/timelines.ts";
import { checkLinearizable } from "../order/linearizable.ts";

/**
 * Checks a counter that starts at 0, with `add` (any integer, also negative) and `read`. Each key is a separate counter.
 *
 * Without `settledMs`, the counter must be linearizable. With it, every read must return the sum of some adds that were called
 * before it returned. A settled read must include all acknowledged adds, and enough others to explain each read that returned
 * `settledMs` before its call. `vacuous`: no read had to include anything. A missing or non-integer amount is a `HistoryError`.
 */
export const checker: Checker = columnChecker({
  name: "counter",
  summary:
    "each read of a counter is the sum of the acknowledged adds and some of the possible adds",
  options: { settledMs: settledOption },
  separatesReads: true,
  functions: ["add", "read"],
  parts: settledParts,
  checkOperations: withSettling(checkCounter),
});

/** `isSettled` selects the reads that must have caught up. `convergence` passes it in place of `settledMs`. */
export function checkCounter(
  operations: Operations,
  { settledMs }: CheckOptions,
  budget: Budget,
  isSettled?: (row: number) => boolean,
): CheckResult {
  const mayLag = isSettled !== undefined || typeof settledMs === "number";
  const stepsMax = Math.min(budget.stepsMax, 5_000_000 + 100 * operations.count);
  const allowance = new Allowance(budget, stepsMax);
  const isFresh = isSettled ?? settledReads(operations, settledMs);
  const rules = { isFresh, follows: settledAfter(operations, settledMs), allowance };
  const { findings, counts, unread, isRounded } = examine(operations, rules, mayLag);
  const { anomalies } = findings;
  const stats = { ...counts, wrong: findings.count, ...findings.totals(operations) };
  const accounting = accountFor(operations, (row) =>
    unread.has(row) ? "never-read" : whyUnused(operations, row),
  );
  const common = { anomalies, stats, accounting };
  const [first] = worstFirst(anomalies);
  if (first !== undefined) {
    const summary = `${formatCount(findings.count)} of ${plural(counts.reads, "read")} returned an impossible value; op ${first.operation}: expected ${first.expected}; ${first.observed}`;
    // The other keys may be wrong too, unless their search was completed.
    const count = stats.totals?.keys.count ?? 1;
    const isExact = (mayLag && !allowance.isSpent && !isRounded) || count >= operations.keys.length;
    const totals = { keys: { ...stats.totals?.keys, count, isExact } };
    return { ...common, verdict: "invalid", summary, stats: { ...stats, totals } };
  }
  const order = mayLag ? null : checkLinearizable(model, operations, { ...budget, stepsMax });
  if (order?.verdict === "invalid") {
    return {
      ...order,
      anomalies: order.anomalies.map((anomaly) => ({ ...anomaly, kind: "wrong-count" })),
      stats: { ...stats, wrong: 1, totals: order.stats?.["totals"] },
      accounting,
    };
  }
  if (mayLag && isRounded) {
    const summary =
      "the amounts of a key add up to more than 2^53, so its sums cannot be checked; use smaller amounts";
    return { ...common, verdict: "unknown", summary };
  }
  if (mayLag ? allowance.isSpent : order?.verdict === "unknown") {
    const summary =
      "every read is within bounds, but the search for the adds behind each sum reached its limit; use fewer different amounts, or more keys";
    return { ...common, verdict: "unknown", summary };
  }
  if (counts.judged === 0) {
    const summary = `no read started ${mayLag ? "at least `settled` " : ""}after an acknowledged add`;
    return { ...common, verdict: "vacuous", summary };
  }
  const summary = `${plural(counts.reads, "read")} explained by the adds (widest range: ${formatCount(counts.widest)})`;
  return { ...common, verdict: "valid", summary };
}

function examine(operations: Operations, rules: Freshness, mayLag: boolean) {
  const { call, return: returned } = operations;
  const [findings, lagging] = [new Findings(), new Findings()];
  const counts = { adds: 0, reads: 0, judged: 0, widest: 0 };
  const unread = new Set<number>();
  let isRounded = false;
  const report = (read: number, wrong: WrongSum | null): void => {
    if (wrong !== null)
      (wrong.kind === "phantom" ? findings : lagging).addAt(
        operations,
        read,
        wrong.kind,
        () => wrong,
      );
  };
  for (const timeline of timelines(operations)) {
    const counter = new CounterTimeline(operations, timeline);
    const reads = new CounterReads(operations, counter, rules);
    const wrongBefore = findings.count + lagging.count;
    const shown = counter.reads.find((read) => counter.resultOf(read) !== 0) ?? -1;
    const acknowledgedAt = returned[counter.acknowledged[0] ?? -1] ?? never;
    let readUntil = -1;
    isRounded ||= !counter.isExact;
    counts.adds += counter.adds.length;
    counts.reads += counter.reads.length;
    for (const read of counter.reads) {
      const choices = reads.choicesOf(read);
      if (counter.isExact) report(read, reads.checkAlone(read, choices));
      readUntil = Math.max(readUntil, returned[read] ?? 0);
      if (!rules.isFresh(read)) continue;
      const [least, greatest] = counter.rangeOf(choices);
      counts.widest = Math.max(counts.widest, greatest - least);
      if (acknowledgedAt < (call[read] ?? 0) || rules.follows(read, shown)) counts.judged++;
    }
    for (const add of counter.adds) if ((call[add] ?? 0) > readUntil) unread.add(add);
    if (!mayLag || !counter.isExact || findings.count + lagging.count > wrongBefore) continue;
    for (const read of reads.finalReads(counter.reads))
      report(read, reads.checkAgainstEarlier(read));
  }
  // Waiting cannot cure a sum that no adds explain, so those come first.
  findings.append(lagging);
  return { findings, counts, unread, isRounded };
}
