import { countWhile } from "../../../base/numbers.ts";
import { never, type Operations } from "../../../history/operations.ts";
import type { Allowance } from "../allowance.ts";
import { describeRow } from "../findings.ts";
import { type Choice, type Choices, type CounterTimeline, maySum } from "./counters.ts";

// For the `counter` checker. A choice is a set of adds, stored as a count for each amount. A fresh read must include the adds
// that were acknowledged before its call, and any other read may lag. Reads and adds are rows of `Operations`.

/** Why a read is wrong. `related` are rows. */
export type WrongSum = {
  readonly kind: "phantom" | "wrong-count";
  readonly related: readonly number[];
  readonly expected: string;
};

export type Freshness = {
  readonly isFresh: (row: number) => boolean;
  /** Whether a fresh read must include the adds that an earlier read included. */
  readonly follows: (row: number, earlier: number) => boolean;
  readonly allowance: Allowance;
};

const relatedMax = 6;

/** Looks for the adds that each read of one counter included. */
export class CounterReads {
  readonly #operations: Operations;
  readonly #counter: CounterTimeline;
  readonly #rules: Freshness;
  /** All acknowledged adds. */
  readonly #certain: Choice;
  readonly #explained = new Map<string, boolean>();

  constructor(operations: Operations, counter: CounterTimeline, rules: Freshness) {
    this.#operations = operations;
    this.#counter = counter;
    this.#rules = rules;
    this.#certain = counter.certainBy(never);
  }

  /** The adds that a read must include, and those that it may include. */
  choicesOf(read: number): Choices {
    const { call, return: returned } = this.#operations;
    const { acknowledgedBy, calledBy, none } = this.#counter;
    const low = this.#rules.isFresh(read) ? acknowledgedBy(call[read] ?? 0) : none;
    return { low, high: calledBy(returned[read] ?? 0) };
  }

  /** Checks a read against the adds alone. */
  checkAlone(read: number, { low, high }: Choices): WrongSum | null {
    const { call, return: returned } = this.#operations;
    const counter = this.#counter;
    const { allowance } = this.#rules;
    const sum = counter.resultOf(read);
    if (Number.isNaN(sum)) return { kind: "phantom", related: [], expected: "an integer" };
    if (maySum(counter, { low, high, sum }, allowance)) return null;
    const mayLag = maySum(counter, { low: counter.none, high, sum }, allowance);
    const { acknowledged } = counter;
    const before = countWhile(
      acknowledged.length,
      (i) => (returned[acknowledged[i] ?? 0] ?? 0) < (call[read] ?? 0),
    );
    const [least, greatest] = counter.rangeOf({ low, high });
    const optional = counter.amounts.flatMap((amount, i) => {
      const count = (high[i] ?? 0) - (low[i] ?? 0);
      return count === 0 ? [] : count === 1 ? `${amount}` : `${amount} (${count} times)`;
    });
    const listed = `${optional.slice(0, relatedMax).join(", ")}${optional.length > relatedMax ? ", ..." : ""}`;
    const reasons = [
      ...(this.#rules.isFresh(read)
        ? [`the adds acknowledged earlier sum to ${counter.sumOf(low)}`]
        : []),
      listed === "" ? "no other add had started" : `the read may include adds of ${listed}`,
    ];
    const range = least === greatest ? `${least}` : `${least} to ${greatest}`;
    return {
      kind: mayLag ? "wrong-count" : "phantom",
      related: [acknowledged[before - 1] ?? -1],
      expected: `${sum < least || sum > greatest ? range : "a sum of whole adds"}: ${reasons.join(", and ")}`,
    };
  }

  /** The fresh reads after the last add. Of those with one result, the last has the most to explain, so it stands for all. */
  finalReads(reads: readonly number[]): number[] {
    const final = reads.filter((read) => this.#isFinal(read));
    return [...new Map(final.map((read) => [this.#counter.resultOf(read), read])).values()];
  }

  /** Checks that a final read includes enough adds to explain the reads that it follows. All reads must be right alone. */
  checkAgainstEarlier(read: number): WrongSum | null {
    const counter = this.#counter;
    if (counter.adds.length === counter.acknowledged.length) return null;
    const all = counter.calledBy(never);
    const obstacles = new Set<number>();
    const isExplained = this.#explains(all, read, obstacles);
    if (isExplained && !this.#rules.allowance.isSpent) return null;
    const earlier = this.#readsBefore(read);
    // Usually one earlier read is enough for a contradiction, which needs little search and is easy to verify.
    const witness = earlier.findLast((other) => {
      const sum = counter.resultOf(read) - counter.resultOf(other);
      const high = this.#isFinal(other) ? minus(all, this.#certain) : all;
      return !maySum(counter, { low: this.#certainAfter(other), high, sum }, this.#rules.allowance);
    });
    if (witness !== undefined) {
      const since = counter.sumOf(this.#certainAfter(witness));
      const expected = `a sum that builds on an earlier read (${describeRow(this.#operations, witness)})${since === 0 ? "" : ` and on the later acknowledged adds, which sum to ${since}`}`;
      return { kind: "wrong-count", related: [witness], expected };
    }
    if (isExplained) return null;
    const related = [...obstacles].slice(0, relatedMax);
    const results = related.map((row) => counter.resultOf(row)).join(", ");
    return {
      kind: "wrong-count",
      related,
      expected: `a sum of adds that also explain the earlier reads of ${results}`,
    };
  }

  /** Whether some of the adds in `within` explain a read. Collects the earlier reads that ruled out a choice. */
  #explains(within: Choice, read: number, obstacles: Set<number>): boolean {
    const counter = this.#counter;
    const { allowance } = this.#rules;
    const { low, high: called } = this.choicesOf(read);
    const high = minus(within, this.#certainAfter(read)).map((count, i) =>
      Math.min(count, called[i] ?? 0),
    );
    const sum = counter.resultOf(read);
    if (!this.#isFinal(read)) return maySum(counter, { low, high, sum }, allowance);
    const accepts = (choice: Choice): boolean => {
      if (allowance.isSpent) return true;
      return this.#explained.getOrInsertComputed(`${read} ${choice}`, () => {
        const obstacle = this.#readsBefore(read).findLast(
          (other) => !this.#explains(choice, other, obstacles),
        );
        if (obstacle !== undefined) obstacles.add(obstacle);
        return obstacle === undefined;
      });
    };
    return maySum(counter, { low, high, sum, near: this.#earliestFor(sum), accepts }, allowance);
  }

  /** The acknowledged adds, and the earliest others up to a sum. Early adds help to explain the most reads. */
  #earliestFor(sum: number): Choice {
    const until = (position: number): Choice =>
      minus(
        this.#counter.calledBy(position),
        minus(this.#counter.certainBy(position), this.#certain),
      );
    const end = (this.#operations.call[this.#counter.adds.at(-1) ?? 0] ?? 0) + 1;
    return until(countWhile(end, (position) => this.#counter.sumOf(until(position)) < sum));
  }

  #readsBefore(read: number): number[] {
    const counter = this.#counter;
    this.#rules.allowance.spend(counter.reads.length);
    const reads = counter.reads.filter((other) => this.#rules.follows(read, other));
    const final = this.finalReads(reads).filter(
      (other) => counter.resultOf(other) !== counter.resultOf(read),
    );
    return [...reads.filter((other) => !this.#isFinal(other)), ...final];
  }

  /** The acknowledged adds that were called after a read had returned. */
  #certainAfter(read: number): Choice {
    return minus(this.#certain, this.#counter.certainBy(this.#operations.return[read] ?? 0));
  }

  #isFinal(read: number): boolean {
    const { call, return: returned } = this.#operations;
    const { adds, acknowledged } = this.#counter;
    const isLate =
      read > (adds.at(-1) ?? -1) && (call[read] ?? 0) > (returned[acknowledged.at(-1) ?? -1] ?? -1);
    return isLate && this.#rules.isFresh(read);
  }
}

function minus(choice: Choice, part: Choice): Choice {
  return choice.map((count, i) => count - (part[i] ?? 0));
}
