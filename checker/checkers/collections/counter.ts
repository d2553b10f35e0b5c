import { HistoryError } from "../../base/errors.ts";
import { commonDivisor } from "../../base/numbers.ts";
import { formatCount, plural } from "../../base/plural.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { hasAnswer } from "../evidence/elements.ts";
import { describeRow, Findings } from "../evidence/findings.ts";
import { settledOption, settledReads } from "../evidence/settled-reads.ts";
import { sweep, timelines } from "../evidence/timelines.ts";

/**
 * Checks a counter that starts at 0, with `add` (any integer, also negative) and `read`. Each key is a separate counter.
 *
 * A read must return the sum of the adds acknowledged before its call, plus any adds that may have happened by its return
 * (concurrent, or of unknown outcome). The same applies relative to the last read that returned before its call, with the adds
 * since then. The result must also be a multiple of the greatest common divisor of all adds. `invalid`: a read breaks these
 * bounds, so the history is not linearizable. The bounds are necessary but not sufficient; the `counter` model of
 * `linearizable` is exact but slower. `vacuous`: no read was called after an acknowledged add. A non-integer amount or result
 * is a `HistoryError`. With `settledMs`, only reads called at least that long after the last add count.
 */
export const checker: Checker = columnChecker({
  name: "counter",
  summary: "each read of a counter is between the sums of the acknowledged and the attempted adds",
  options: { settledMs: settledOption },
  required: [],
  functions: ["add", "read"],
  checkOperations,
});

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const findings = new Findings();
  const counts = settledReads(operations, options["settledMs"]);
  const judges = timelines(operations).map((timeline) => {
    const judged = new Judge(operations, findings, counts);
    sweep(operations, timeline, judged);
    return judged;
  });
  const sum = (field: "adds" | "reads" | "judged"): number =>
    judges.reduce((total, judged) => total + judged[field], 0);
  const stats = {
    adds: sum("adds"),
    reads: sum("reads"),
    judged: sum("judged"),
    wrong: findings.count,
    widest: judges.reduce((widest, judged) => Math.max(widest, judged.widest), 0),
    ...findings.totals(),
  };
  const [first] = findings.anomalies;
  if (first !== undefined) {
    const summary = `${formatCount(findings.count)} of ${plural(stats.reads, "read")} returned an impossible value; op ${first.operation}: expected ${first.expected}; ${first.observed}`;
    return { verdict: "invalid", summary, anomalies: findings.anomalies, stats };
  }
  if (stats.judged === 0) {
    const summary = "no read started after an acknowledged add";
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const summary = `${plural(stats.reads, "read")} within bounds (widest range: ${formatCount(stats.widest)})`;
  return { verdict: "valid", summary, anomalies: [], stats };
}

/** The sums of positive and negative amounts, kept separately. */
type Sums = { up: number; down: number };

/** The counter's state at the time a read is called. */
type Begun = {
  /** The sums of the adds acknowledged so far. */
  readonly done: Readonly<Sums>;
  /** The last read that had returned, if any. */
  readonly before: Returned | null;
  /** The sums of the adds called after `before` returned and acknowledged so far. */
  readonly since: Readonly<Sums>;
};

type Returned = { readonly row: number; readonly value: number; readonly done: Readonly<Sums> };

/** Checks the events of one counter. */
class Judge {
  adds: number = 0;
  reads: number = 0;
  judged: number = 0;
  /** The widest gap between the upper and lower bound of a read. */
  widest: number = 0;
  readonly #operations: Operations;
  readonly #findings: Findings;
  /** Whether a read counts. */
  readonly #counts: (row: number) => boolean;
  readonly #add: number;
  readonly #read: number;
  /** The sums of all adds that were called. */
  readonly #called: Sums = { up: 0, down: 0 };
  readonly #done: Sums = { up: 0, down: 0 };
  #since: Sums = { up: 0, down: 0 };
  #before: Returned | null = null;
  #lastDone = -1;
  #divisor = 0;
  /** Reads in flight. By row. */
  readonly #begun = new Map<number, Begun>();
  /** Adds called since `#before` returned and not returned. By row. */
  readonly #fresh = new Set<number>();

  constructor(operations: Operations, findings: Findings, counts: (row: number) => boolean) {
    this.#operations = operations;
    this.#findings = findings;
    this.#counts = counts;
    this.#add = operations.functions.indexOf("add");
    this.#read = operations.functions.indexOf("read");
  }

  readonly onCall = (row: number): void => {
    const { f, outcome, input } = this.#operations;
    if (f[row] === this.#add && outcome[row] !== outcomes.refused) {
      const amount = this.#integerAt(input, row);
      this.adds++;
      grow(this.#called, amount);
      this.#divisor = commonDivisor(this.#divisor, amount);
      this.#fresh.add(row);
    } else if (f[row] === this.#read && hasAnswer(this.#operations, row) && this.#counts(row)) {
      if (this.#lastDone >= 0) this.judged++;
      this.reads++;
      const [done, since] = [{ ...this.#done }, { ...this.#since }];
      this.#begun.set(row, { done, before: this.#before, since });
    }
  };

  readonly onReturn = (row: number): void => {
    const { f, outcome, input } = this.#operations;
    if (f[row] === this.#add && outcome[row] === outcomes.ok) {
      const amount = this.#integerAt(input, row);
      grow(this.#done, amount);
      if (this.#fresh.delete(row)) grow(this.#since, amount);
      this.#lastDone = row;
    }
    const begun = this.#begun.get(row);
    if (begun === undefined) return;
    this.#begun.delete(row);
    const { output, values } = this.#operations;
    // A register or list without adds is not a counter, so skip it.
    if (this.adds === 0 && !Number.isSafeInteger(valueAt(values, output, row) ?? 0)) return;
    const value = this.#integerAt(output, row);
    this.#judgeRead(row, value, begun);
    this.#before = { row, value, done: begun.done };
    this.#since = { up: 0, down: 0 };
    this.#fresh.clear();
  };

  #judgeRead(row: number, value: number, { done, before, since }: Begun): void {
    const { up, down } = this.#called;
    // Every add called by now may have happened, but only those acknowledged before the call must have.
    const [least, greatest] = [done.up + down, done.down + up];
    this.widest = Math.max(this.widest, greatest - least);
    if (value < least || value > greatest) {
      const expected = `${range(least, greatest)}: the adds acknowledged earlier sum to ${done.up + done.down}`;
      this.#report(row, this.#lastDone, expected);
      return;
    }
    if (value % (this.#divisor || 1) !== 0) {
      this.#report(row, this.#lastDone, `a multiple of ${this.#divisor}, like every add`);
      return;
    }
    if (before === null) return;
    const lower = before.value + since.up + down - before.done.down;
    const upper = before.value + since.down + up - before.done.up;
    if (value >= lower && value <= upper) return;
    const earlier = describeRow(this.#operations, before.row);
    const bounds = range(Math.max(lower, least), Math.min(upper, greatest));
    this.#report(row, before.row, `${bounds}, given an earlier read (${earlier})`);
  }

  #report(row: number, related: number, expected: string): void {
    const anomaly = { kind: "wrong-count", related: [related], expected } as const;
    this.#findings.addAt(this.#operations, row, () => anomaly);
  }

  #integerAt(column: Operations["input"], row: number): number {
    const value = valueAt(this.#operations.values, column, row) ?? 0;
    if (Number.isSafeInteger(value)) return value as number;
    const index = this.#operations.index[row] ?? 0;
    const got = JSON.stringify(value);
    throw new HistoryError(`op ${index}: expected an integer, got ${got}`, { index });
  }
}

function grow(sums: Sums, amount: number): void {
  if (amount > 0) sums.up += amount;
  else sums.down += amount;
}

function range(least: number, greatest: number): string {
  return least === greatest ? `${least}` : `${least} to ${greatest}`;
}
