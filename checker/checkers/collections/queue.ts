import { formatCount, listCounts, plural } from "../../base/plural.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { never, type Operations, outcomes } from "../../history/operations.ts";
import { anomalyAt, describeRow, Findings } from "../evidence/findings.ts";
import { expectedOfPhantom } from "../evidence/phantoms.ts";
import {
  InterruptedDequeues,
  type Permission,
  withPermission,
} from "../evidence/queue-redelivery.ts";
import { QueueTimeline, queueColumns } from "../evidence/queues.ts";
import { sweep, type Timeline, timelines } from "../evidence/timelines.ts";

/**
 * Checks a queue with `enqueue`, `dequeue` (which may `fail` with `empty`) and `drain`. A drain dequeues until it finds the
 * queue empty, and returns the elements in that order. Each key is a separate queue.
 *
 * With exactly-once delivery, no acknowledged element may be `lost` (enqueued before the queue was found empty, and never
 * dequeued). No element may be `duplicated` (dequeued more often than enqueued), `phantom` (dequeued before any enqueue of it)
 * or `hidden` (the queue was found empty between its enqueue and its dequeue). With at-least-once delivery, `duplicated` and
 * `hidden` are only counted, and only a drain or a last empty dequeue after all other operations ended proves the queue empty.
 * With `order: fifo`, no element may be `overtaken`: enqueued before another's enqueue was called, but left behind, or
 * dequeued after it (checked only for elements enqueued and dequeued once). With at-least-once delivery, an overtaken element
 * is only counted as `requeued` if an interrupted dequeue may have held it.
 *
 * `invalid`: one of these anomalies. A dequeue of unknown outcome may have taken one element, and a drain any number, so that
 * many missing elements are `unaccounted`, not lost. An element in a queue never seen empty `remains`. `recovered`: dequeued
 * although its enqueue was not acknowledged. `vacuous`: no element was dequeued and none was missing.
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
  required: [],
  functions: ["enqueue", "dequeue", "drain"],
  checkOperations,
});

class Counts {
  attempts: number = 0;
  acknowledged: number = 0;
  taken: number = 0;
  lost: number = 0;
  duplicated: number = 0;
  phantom: number = 0;
  hidden: number = 0;
  overtaken: number = 0;
  requeued: number = 0;
  unaccounted: number = 0;
  remaining: number = 0;
  recovered: number = 0;
}

const redelivery: Permission = "delivery: at-least-once";

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const isExact = options["delivery"] !== "at-least-once";
  const findings = new Findings();
  const permitted = new Findings();
  const counts = new Counts();
  const columns = queueColumns(operations);
  for (const timeline of timelines(operations)) {
    const queue = new QueueTimeline(operations, timeline, columns);
    if (queue.elements.count === 0) continue;
    const judge = new Judge(operations, { queue, isExact, counts, findings, permitted });
    judge.judgeElements();
    judge.judgeMissing(timeline);
    judge.judgeEmpties(timeline);
    if (options["order"] !== "any") judge.judgeOrder(timeline);
  }
  const { lost, duplicated, phantom, hidden, overtaken, taken, unaccounted, remaining } = counts;
  const stats = { ...counts, ...findings.totals(unaccounted === 0 && remaining === 0) };
  // A redelivery must not push a lost message out of the headline.
  const anomalies = [...findings.anomalies, ...permitted.anomalies];
  const [first] = anomalies;
  if (first !== undefined) {
    const wrong = listCounts({ lost, duplicated, phantom, hidden, reordered: overtaken });
    const what = first.reason ?? `expected ${first.expected}; ${first.observed}`;
    const summary = `${wrong}; op ${first.operation}: ${what}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (taken === 0 && unaccounted === 0) {
    const summary = "no element was dequeued";
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const left = `${formatCount(remaining)} may still be queued, ${formatCount(unaccounted)} may have gone to dequeues with an unknown outcome`;
  const late =
    counts.requeued === 0
      ? ""
      : `; ${formatCount(counts.requeued)} arrived late and may have been requeued`;
  const summary = `${plural(taken, "element")} dequeued correctly; ${left}${late}`;
  return { verdict: "valid", summary, anomalies: [], stats };
}

type Subject = {
  readonly queue: QueueTimeline;
  /** Whether delivery is exactly-once. */
  readonly isExact: boolean;
  readonly counts: Counts;
  readonly findings: Findings;
  /** Anomalies that another option would allow. */
  readonly permitted: Findings;
};

/** `element` was enqueued before `overtaker`, which was taken first. `row` took `element`; -1 if nothing did. */
type Overtaking = { readonly row: number; readonly element: number; readonly overtaker: number };

/** Checks one queue. */
class Judge {
  readonly #operations: Operations;
  readonly #queue: QueueTimeline;
  readonly #isExact: boolean;
  readonly #counts: Counts;
  readonly #findings: Findings;
  readonly #permitted: Findings;
  /** The call of the last operation that found the queue empty. No element enqueued before it can remain. */
  #provenUntil = -1;

  constructor(operations: Operations, { queue, isExact, counts, findings, permitted }: Subject) {
    this.#operations = operations;
    this.#queue = queue;
    this.#isExact = isExact;
    this.#counts = counts;
    this.#findings = findings;
    this.#permitted = permitted;
  }

  /** Finds elements that were dequeued without being enqueued, or dequeued too often. */
  judgeElements(): void {
    const { enqueuedBy, takenBy, attempts, acknowledged, taken } = this.#queue;
    const { call, return: returned } = this.#operations;
    for (let element = 0; element < takenBy.length; element++) {
      const [put = -1, taker = -1] = [enqueuedBy[element], takenBy[element]];
      const [enqueues = 0, times = 0] = [attempts[element], taken[element]];
      this.#counts.attempts += enqueues;
      this.#counts.acknowledged += acknowledged[element] ?? 0;
      this.#counts.taken += times;
      if (times > 0 && enqueues > 0 && acknowledged[element] === 0) this.#counts.recovered++;
      if (times > 0 && (put < 0 || (call[put] ?? 0) > (returned[taker] ?? never))) {
        this.#counts.phantom++;
        const value = this.#queue.elements.value(element);
        const expected =
          expectedOfPhantom(this.#operations, taker, value) ??
          `no client had enqueued ${this.#text(element)} by then`;
        this.#report("phantom", taker, { related: [put], expected });
      } else if (times > enqueues) {
        this.#counts.duplicated++;
        if (!this.#isExact) continue;
        const related = [put, taker];
        const expected = `${this.#text(element)} no more often than it was enqueued (${enqueues})`;
        const what = `${this.#text(element)} was delivered ${times} times`;
        const row = this.#queue.lastTakenBy[element] ?? -1;
        this.#report("duplicate", row, { related, expected }, { what, permission: redelivery });
      }
    }
  }

  /** Finds acknowledged elements that were never dequeued. */
  judgeMissing(timeline: Timeline): void {
    const { return: returned, call } = this.#operations;
    const { empties, openDequeues, openDrains, acknowledged, taken, enqueuedBy } = this.#queue;
    const final =
      empties.findLast((row) => this.#isDrain(row) || this.#isQuiet(row, timeline)) ?? -1;
    const proof = this.#isExact ? (empties.at(-1) ?? -1) : final;
    this.#provenUntil = call[proof] ?? -1;
    const missing: number[] = [];
    for (let element = 0; element < taken.length; element++) {
      if ((acknowledged[element] ?? 0) <= (taken[element] ?? 0)) continue;
      // For an element enqueued more than once, it is unknown which enqueue is missing.
      const isOnce = this.#queue.attempts[element] === 1;
      const put = enqueuedBy[element] ?? -1;
      const isDue = (returned[put] ?? never) < this.#provenUntil;
      if (isOnce && isDue) missing.push(element);
      else this.#counts.remaining++;
    }
    const mayHaveTaken = (row: number): boolean => (call[row] ?? 0) < (returned[proof] ?? 0);
    const excused = openDrains.some(mayHaveTaken)
      ? missing.length
      : Math.min(missing.length, openDequeues.filter(mayHaveTaken).length);
    this.#counts.unaccounted += excused;
    this.#counts.lost += missing.length - excused;
    if (missing.length === excused) return;
    const who =
      excused === 0
        ? ""
        : `; at most ${excused} of these ${missing.length} elements may be missing`;
    // Only a final drain proves the loss of a message that a consumer may still hold.
    const isProven = (element: number): boolean =>
      (returned[enqueuedBy[element] ?? -1] ?? never) < (call[final] ?? -1);
    const proven = Math.max(missing.filter(isProven).length - excused, 0);
    this.#findings.addLostWrites(proven, this.#operations.key[proof]);
    for (const element of missing) {
      const put = enqueuedBy[element] ?? -1;
      const expected = `${this.#text(element)} to be dequeued before the queue was empty (${this.#describe(put)})${who}`;
      const what = `the queue was reported empty before ${this.#text(element)} was delivered, and was not drained afterwards`;
      const allowed = isProven(element) ? undefined : { what, permission: redelivery };
      this.#report("lost-write", proof, { related: [put], expected }, allowed);
    }
  }

  /** Finds operations that saw an empty queue although it held an element the whole time. */
  judgeEmpties(timeline: Timeline): void {
    const { call, return: returned } = this.#operations;
    const { takenBy, enqueuedBy, empties } = this.#queue;
    const { element: elementOf } = this.#queue.columns;
    const isEmpty = new Set(empties);
    /** Among the elements enqueued so far, the one that was dequeued last. */
    let last = -1;
    const lastAt = new Map<number, number>();
    const takenAt = (element: number): number => call[takenBy[element] ?? -1] ?? -1;
    sweep(this.#operations, timeline, {
      onCall: (row) => {
        if (isEmpty.has(row)) lastAt.set(row, last);
      },
      onReturn: (row) => {
        const element = elementOf[row] ?? -1;
        if (enqueuedBy[element] !== row || !this.#queue.isUnique(element)) return;
        if (takenAt(element) > takenAt(last)) last = element;
      },
    });
    for (const [row, element] of lastAt) {
      if (element < 0 || takenAt(element) < (returned[row] ?? never)) continue;
      this.#counts.hidden++;
      if (!this.#isExact) continue;
      const put = this.#queue.enqueuedBy[element] ?? -1;
      const expected = `${this.#text(element)}, which was enqueued earlier (${this.#describe(put)}) and dequeued later`;
      const related = [put, takenBy[element] ?? -1];
      const what = `the queue was reported empty while it held ${this.#text(element)}, which was delivered later`;
      this.#report("stale-read", row, { related, expected }, { what, permission: redelivery });
    }
  }

  /** Finds elements that were dequeued after an element that was enqueued later. */
  judgeOrder(timeline: Timeline): void {
    const { call, return: returned } = this.#operations;
    const { enqueuedBy, takers } = this.#queue;
    const putCall = (element: number): number => call[enqueuedBy[element] ?? -1] ?? -1;
    const latest = (a: number, b: number): number => (putCall(b) > putCall(a) ? b : a);
    const { isTaker, ahead: aheadAt } = this.#queue.columns;
    /** Among the elements dequeued so far, the one that was enqueued last. */
    let ahead = -1;
    sweep(this.#operations, timeline, {
      onCall: (row) => {
        aheadAt[row] = ahead;
      },
      onReturn: (row) => {
        if (isTaker[row] !== 1) return;
        for (const element of this.#queue.takenAt(row)) {
          if (this.#queue.isUnique(element)) ahead = latest(ahead, element);
        }
      },
    });
    const found: Overtaking[] = [];
    for (const row of takers) {
      let overtaker = aheadAt[row] ?? -1;
      for (const element of this.#queue.takenAt(row)) {
        if (!this.#queue.isUnique(element)) continue;
        const isEarlier = (returned[enqueuedBy[element] ?? -1] ?? never) < putCall(overtaker);
        if (isEarlier) found.push({ row, element, overtaker });
        overtaker = latest(overtaker, element);
      }
    }
    this.#judgeOvertaken(timeline, found, this.#leftBehind(ahead));
  }

  #judgeOvertaken(timeline: Timeline, late: Overtaking[], left: readonly Overtaking[]): void {
    const { takenBy, openDequeues } = this.#queue;
    // Each dequeue of unknown outcome may have taken one of the elements left behind.
    const unexplained = left.length - openDequeues.length;
    const all = unexplained > 0 ? [...late, ...left] : late;
    if (all.length === 0) return;
    const passedAt = ({ overtaker }: Overtaking): number =>
      this.#operations.return[takenBy[overtaker] ?? -1] ?? never;
    const interrupted = new InterruptedDequeues(this.#operations, timeline, this.#queue);
    if (this.#isExact) this.#counts.overtaken += late.length + Math.max(unexplained, 0);
    for (const overtaking of all.sort((a, b) => passedAt(a) - passedAt(b))) {
      const mayBeRequeued = interrupted.claim(passedAt(overtaking));
      if (!this.#isExact) this.#counts[mayBeRequeued ? "requeued" : "overtaken"]++;
      if (this.#isExact || !mayBeRequeued) {
        this.#reportOvertaken(overtaking, mayBeRequeued ? redelivery : "order: any");
      }
    }
  }

  #reportOvertaken({ row, element, overtaker }: Overtaking, permission: Permission): void {
    const { enqueuedBy, takenBy } = this.#queue;
    const [put = -1, laterPut = -1] = [enqueuedBy[element], enqueuedBy[overtaker]];
    const taker = takenBy[overtaker] ?? -1;
    const [first, second] = [this.#text(element), this.#text(overtaker)];
    const expected = `${first} before ${second}, because it was enqueued first (${this.#describe(put)})`;
    const what = `${second} was delivered before ${first}, which was enqueued first`;
    const related = [put, laterPut, taker];
    this.#report("unordered", row < 0 ? taker : row, { related, expected }, { what, permission });
  }

  /** Elements acknowledged before the enqueue of `ahead` was called and never dequeued, although `ahead` was. */
  #leftBehind(ahead: number): Overtaking[] {
    const { call, return: returned } = this.#operations;
    const { enqueuedBy, attempts, acknowledged, taken, openDrains } = this.#queue;
    if (ahead < 0 || openDrains.length > 0) return [];
    const laterCall = call[enqueuedBy[ahead] ?? -1] ?? 0;
    const left: Overtaking[] = [];
    for (let element = 0; element < taken.length; element++) {
      if (attempts[element] !== 1 || acknowledged[element] !== 1 || taken[element] !== 0) continue;
      const at = returned[enqueuedBy[element] ?? -1] ?? never;
      if (at < laterCall && at > this.#provenUntil)
        left.push({ row: -1, element, overtaker: ahead });
    }
    return left;
  }

  /** Whether no other operation overlaps or follows the row. */
  #isQuiet(row: number, { calls, returns }: Timeline): boolean {
    const { call, return: returned } = this.#operations;
    const before = returns.at(-2) ?? -1;
    return calls.at(-1) === row && (returned[before] ?? -1) < (call[row] ?? 0);
  }

  #isDrain(row: number): boolean {
    return this.#operations.outcome[row] === outcomes.ok;
  }

  #text(element: number): string {
    return this.#queue.elements.text(element);
  }

  #describe(row: number): string {
    return describeRow(this.#operations, row);
  }

  #report(
    kind: "phantom" | "duplicate" | "lost-write" | "stale-read" | "unordered",
    row: number,
    { related, expected }: { readonly related: readonly number[]; readonly expected: string },
    allowed?: { readonly what: string; readonly permission: Permission },
  ): void {
    const operations = this.#operations;
    const describe = () =>
      anomalyAt(operations, row, { kind, related, expected, observed: this.#describe(row) });
    if (allowed === undefined) this.#findings.add(describe, operations.key[row]);
    else {
      const rows = [...related, row];
      this.#permitted.add(() => withPermission(operations, describe(), { ...allowed, rows }));
    }
  }
}
