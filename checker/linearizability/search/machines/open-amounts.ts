import { commonDivisor, countWhile } from "../../../base/numbers.ts";
import type { Partition } from "../partition.ts";
import type { Configuration } from "./machine.ts";

// Part of the linearizability search for counters. An open add has an unknown outcome, so it may take effect late or never.

/** Open adds that follow each other directly. */
export type Run = {
  /** The group of the last one. */
  readonly last: number;
  /** Groups that were used, each followed by how often. */
  readonly counts: readonly number[];
};

/**
 * The open adds of a partition, grouped by amount, largest first. Within a group, the add called first goes first. A run uses
 * the groups in order, and contains no adds that cancel out, because it would reach the same sum without them.
 */
export class OpenAmounts {
  readonly #amounts: number[] = [];
  /** Ids by group, in the order of calls. */
  readonly #members: number[][] = [];
  /** The group of each open operation, indexed from the first open id. */
  readonly #groups: number[] = [];
  #completed = 0;
  readonly #runs = new Map<string, Run>();
  readonly #used: number[] = [];
  /** By group: the minimum and maximum sum of the remaining adds in this and later groups. */
  readonly #least: number[] = [];
  readonly #most: number[] = [];

  get count(): number {
    return this.#amounts.length;
  }

  get bytes(): number {
    return 16 * this.#groups.length + 96 * this.#runs.size;
  }

  /** `amountOf` returns 0 for an operation that adds nothing. */
  load({ completed, count }: Partition, amountOf: (id: number) => number): void {
    const groups = new Map<number, number[]>();
    for (let id = completed; id < count; id++) {
      const amount = amountOf(id);
      if (amount === 0) continue;
      const members = groups.get(amount);
      if (members === undefined) groups.set(amount, [id]);
      else members.push(id);
    }
    const sorted = [...groups].sort(([a], [b]) => Math.abs(b) - Math.abs(a));
    this.#completed = completed;
    this.#groups.length = 0;
    this.#members.length = 0;
    this.#amounts.length = 0;
    this.#runs.clear();
    for (let id = completed; id < count; id++) this.#groups.push(-1);
    for (const [group, [amount, members]] of sorted.entries()) {
      this.#amounts.push(amount);
      this.#members.push(members);
      for (const id of members) this.#groups[id - completed] = group;
    }
  }

  /** -1 if the operation is not open, or adds nothing. */
  groupOf(id: number): number {
    return this.#groups[id - this.#completed] ?? -1;
  }

  amountOf(group: number): number {
    return this.#amounts[group] ?? 0;
  }

  /** Extends the run by one add from `group`. Returns null if the group is out of order, or the add cancels out. */
  longer(run: Run | null, group: number): Run | null {
    const counts = run?.counts ?? [];
    if (run !== null && group < run.last) return null;
    const isSame = run !== null && run.last === group;
    const before = isSame ? (counts.at(-1) ?? 0) : 0;
    if (this.#cancelsOut(counts, group, before + 1)) return null;
    const others = isSame ? counts.slice(0, -2) : counts;
    const all = [...others, group, before + 1];
    const name = all.join();
    let longer = this.#runs.get(name);
    if (longer === undefined) {
      longer = { last: group, counts: all };
      this.#runs.set(name, longer);
    }
    return longer;
  }

  /** Scans the adds that remain in a configuration, for the groups from `first` on. */
  lookAt(partition: Partition, configuration: Configuration, first: number): void {
    const end = partition.completed + (partition.openBefore[configuration.e] ?? 0);
    let [least, most] = [0, 0];
    for (let group = this.count - 1; group >= first; group--) {
      const members = this.#members[group] ?? [];
      const called = countWhile(members.length, (at) => (members[at] ?? 0) < end);
      const used = countWhile(
        members.length,
        (at) => at < called && configuration.isSettled(members[at] ?? 0),
      );
      const left = (called - used) * this.amountOf(group);
      if (left > 0) most += left;
      else least += left;
      this.#used[group] = called === used ? -1 : used;
      this.#least[group] = least;
      this.#most[group] = most;
    }
  }

  /** After `lookAt`: the next one of a group, or -1. */
  nextOf(group: number): number {
    const used = this.#used[group] ?? -1;
    return used === -1 ? -1 : (this.#members[group]?.[used] ?? -1);
  }

  /** After `lookAt`: the bounds on what this and later groups can still add. */
  leastFrom(group: number): number {
    return group < this.count ? (this.#least[group] ?? 0) : 0;
  }

  mostFrom(group: number): number {
    return group < this.count ? (this.#most[group] ?? 0) : 0;
  }

  #cancelsOut(counts: readonly number[], group: number, count: number): boolean {
    const amount = this.amountOf(group);
    for (let at = 0; at < counts.length; at += 2) {
      const other = this.amountOf(counts[at] ?? 0);
      if (other > 0 === amount > 0) continue;
      const divisor = commonDivisor(other, amount);
      const isEnough = (counts[at + 1] ?? 0) >= Math.abs(amount) / divisor;
      if (isEnough && count >= Math.abs(other) / divisor) return true;
    }
    return false;
  }
}
