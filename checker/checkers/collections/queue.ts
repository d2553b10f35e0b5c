import { formatCount, listCounts, plural } from "../../base/plural.ts";
import { accountFor } from "../../contracts/accounting.ts";
import type { Budget, Checker, CheckOptions } from "../../contracts/checker.ts";
import { part, type ShownResult } from "../../contracts/parts.ts";
import { worstFirst } from "../../contracts/ranking.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { Allowance } from "../evidence/allowance.ts";
import { QueueFindings } from "../evidence/queues/queue-findings.ts";
import { matchDeliveries } from "../evidence/queues/queue-matching.ts";
import { isEmptyAt, QueueTimeline } from "../evidence/queues/queues.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks a queue with `enqueue`, `dequeue` (which may `fail` with `empty`) and `drain`. A drain dequeues until it finds the
 * queue empty, and returns the elements in that order. Each key is a separate queue.
 *
 * With exactly-once delivery, the queue must be linearizable, and with `order: any` a dequeue may take any message. With
 * at-least-once delivery, a message may be delivered again, and only a conclusive empty result proves a loss. FIFO order then
 * applies to the first time that each message is handed out, possibly to an interrupted dequeue.
 *
 * `vacuous`: no message was delivered. `unknown`: repeated elements left too many ways to match deliveries with enqueues.
 */
export const checker: Checker = columnChecker({
  name: "queue",
  summary: "no message of a queue is lost, duplicated, reordered or delivered without an enqueue",
  options: {
    delivery: {
      enum: ["exactly-once", "at-least-once"],
      default: "exactly-once",
      description: "Whether a message may be delivered more than once.",
    },
    order: {
      enum: ["fifo", "any"],
      default: "fifo",
      description: "Whether messages must be delivered in the order in which they were enqueued.",
    },
  },
  functions: ["enqueue", "dequeue", "drain"],
  parts: () => [part("all-delivered", "delivery of every acknowledged element")],
  checkOperations,
  // Such a queue may hide a message for a while, so an apparent loss is a reason to keep waiting.
  awaits: ({ delivery }) =>
    delivery === "at-least-once" ? ({ stats }) => Number(stats?.["lost"]) > 0 : undefined,
});

function checkOperations(
  operations: Operations,
  options: CheckOptions,
  budget: Budget,
): ShownResult {
  const isExact = options["delivery"] !== "at-least-once";
  const guarantee = { isExact, isFifo: options["order"] !== "any" };
  const allowance = new Allowance(budget, 2_000_000 + 5 * operations.count);
  const { failed, keys, outcome } = operations;
  const failedRows = Map.groupBy(failed?.key.keys() ?? [], (row) => keys[failed?.key[row] ?? -1]);
  const findings = new QueueFindings(operations, isExact);
  for (const timeline of timelines(operations)) {
    const queue = new QueueTimeline(
      operations,
      timeline,
      failedRows.get(timeline.key) ?? [],
      isExact,
    );
    findings.add(queue, matchDeliveries(queue, guarantee, allowance));
  }
  const { counts, forbidden, permitted } = findings;
  const { lost, duplicated, phantom, hidden, overtaken, taken, unaccounted, remaining } = counts;
  const stats = {
    ...counts,
    ...forbidden.totals(operations, unaccounted === 0 && remaining === 0),
  };
  const accounting = accountFor(operations, (row) =>
    outcome[row] === outcomes.refused && !isEmptyAt(operations, row) ? "failed" : null,
  );
  // What no option allows names the finding.
  forbidden.append(permitted);
  const { anomalies } = forbidden;
  const [first] = worstFirst(anomalies);
  if (first !== undefined) {
    const wrong = listCounts({ lost, duplicated, phantom, hidden, reordered: overtaken });
    const what = first.reason ?? `expected ${first.expected}; ${first.observed}`;
    const summary = `${wrong}; op ${first.operation}: ${what}`;
    return { verdict: "invalid", summary, anomalies, stats, accounting };
  }
  if (allowance.isSpent) {
    const summary =
      "the search for the enqueue behind each delivery reached its limit; enqueue unique values";
    return { verdict: "unknown", summary, anomalies, stats, accounting };
  }
  if (taken === 0) {
    const summary = "no element was dequeued";
    return { verdict: "vacuous", summary, anomalies, stats, accounting };
  }
  const left = `${formatCount(remaining)} may still be queued, ${formatCount(unaccounted)} may have gone to dequeues with an unknown outcome`;
  const late =
    counts.requeued === 0
      ? ""
      : `; ${formatCount(counts.requeued)} arrived late and may have been requeued`;
  const summary = `${plural(taken, "element")} dequeued correctly${late}`;
  const shown = { "all-delivered": remaining + unaccounted === 0 ? taken : left };
  return { verdict: "valid", summary, anomalies, stats, accounting, shown };
}
