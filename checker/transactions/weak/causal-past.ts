import { endings, type Transactions } from "../history/transactions.ts";
import type { SearchLimits } from "../search/find-order.ts";
import type { OnHidden, ReadsAndWrites } from "./outside-reads.ts";

/** By lane: how many of its transactions are in the causal past. Missing lanes have none. */
type Clock = Int32Array;

/** By row: the committed transaction that its client ran before, or -1. */
export function sessionPredecessors({ count, process, ending }: Transactions): Int32Array {
  const latest = new Map<number, number>();
  return Int32Array.from({ length: count }, (_, row) => {
    const before = latest.get(process[row] as number) ?? -1;
    if (ending[row] === endings.committed) latest.set(process[row] as number, row);
    return before;
  });
}

/**
 * The visible writers are all that reach a transaction by reads and session order, which must have no cycle. Returns false if a
 * limit ended the check.
 */
export function emitCausalPast(
  transactions: Transactions,
  accesses: ReadsAndWrites,
  { stepsMax, shouldStop }: SearchLimits,
  emit: OnHidden,
): boolean {
  const previous = sessionPredecessors(transactions);
  const parents = accesses.reads.map((reads, row) =>
    [...new Set([previous[row] as number, ...reads.map(({ writer }) => writer)])].filter(
      (one) => one !== -1,
    ),
  );
  const children = parents.map((): number[] => []);
  for (const [row, own] of parents.entries()) for (const parent of own) children[parent]?.push(row);
  const past = new CausalPast(
    accesses,
    children.map(({ length }) => length),
  );
  const waiting = parents.map(({ length }) => length);
  const ready = [...parents.keys()].filter((row) => waiting[row] === 0);
  for (const [done, row] of ready.entries()) {
    if (past.steps > stepsMax || (done % 1024 === 0 && shouldStop())) return false;
    const hasSuccessor = children[row]?.some(
      (child) => previous[child] === row && transactions.ending[child] === endings.committed,
    );
    // A transaction that has no effect on any other needs no place.
    if (transactions.ending[row] === endings.committed || children[row]?.length !== 0)
      past.add(
        row,
        parents[row] ?? [],
        { previous: previous[row] as number, isLast: hasSuccessor !== true },
        emit,
      );
    else past.release(parents[row] ?? []);
    for (const child of children[row] ?? []) {
      waiting[child] = (waiting[child] as number) - 1;
      if (waiting[child] === 0) ready.push(child);
    }
  }
  return true;
}

/**
 * Vector clocks over lanes, which are sequences of causally ordered transactions. Every timeout starts a new session, so a
 * session continues the lane of one that has ended, if that is entirely in its past.
 */
class CausalPast {
  steps = 0;
  readonly #accesses: ReadsAndWrites;
  /** By row: how many transactions still need its clock. */
  readonly #uses: number[];
  readonly #clocks = new Map<number, Clock>();
  /** By row: its lane, and its place there from 1. */
  readonly #lane: Int32Array;
  readonly #place: Int32Array;
  readonly #lanes: { last: number; length: number; isFree: boolean }[] = [];
  /** By key and lane: the writers, oldest first. */
  readonly #writers = new Map<number, Map<number, number[]>>();

  constructor(accesses: ReadsAndWrites, uses: number[]) {
    this.#accesses = accesses;
    this.#uses = uses;
    this.#lane = new Int32Array(uses.length);
    this.#place = new Int32Array(uses.length);
  }

  add(
    row: number,
    parents: readonly number[],
    session: { readonly previous: number; readonly isLast: boolean },
    emit: OnHidden,
  ): void {
    const clock = new Int32Array(this.#lanes.length + 1);
    for (const parent of parents) {
      const other = this.#clocks.get(parent) as Clock;
      for (let lane = 0; lane < other.length; lane++)
        clock[lane] = Math.max(clock[lane] as number, other[lane] as number);
      this.steps += 1 + (other.length >> 3);
    }
    this.#emitHidden(row, clock, emit);
    // A session of one transaction that nobody read would only use up a lane.
    if (this.#uses[row] !== 0 || session.previous !== -1) this.#enter(row, clock, session);
    if (this.#uses[row] !== 0) this.#clocks.set(row, clock);
    this.release(parents);
  }

  release(parents: readonly number[]): void {
    for (const parent of parents) {
      this.#uses[parent] = (this.#uses[parent] as number) - 1;
      if (this.#uses[parent] === 0) this.#clocks.delete(parent);
    }
  }

  /** Only the latest visible writer of each lane matters, and only if the writer that was read has not seen it. */
  #emitHidden(row: number, clock: Clock, emit: OnHidden): void {
    for (const read of this.#accesses.reads[row] ?? []) {
      const known = this.#clocks.get(read.writer);
      for (const [lane, writers] of this.#writers.get(read.key) ?? []) {
        this.steps++;
        const visible = writers.findLast(
          (writer) => (this.#place[writer] as number) <= (clock[lane] as number),
        );
        if (visible !== undefined && (this.#place[visible] as number) > (known?.[lane] ?? 0))
          emit(row, read, visible);
      }
    }
  }

  #enter(
    row: number,
    clock: Clock,
    { previous, isLast }: { previous: number; isLast: boolean },
  ): void {
    const lanes = this.#lanes;
    let lane = this.#lane[previous] ?? -1;
    if (lanes[lane]?.last !== previous)
      lane = lanes.findIndex(({ isFree, length }, at) => isFree && clock[at] === length);
    if (lane === -1) lane = lanes.length;
    const length = (lanes[lane]?.length ?? 0) + 1;
    lanes[lane] = { last: row, length, isFree: isLast };
    this.#lane[row] = lane;
    this.#place[row] = length;
    clock[lane] = length;
    for (const key of this.#accesses.writes[row]?.keys() ?? []) {
      const byLane = this.#writers.get(key) ?? new Map<number, number[]>();
      const writers = byLane.get(lane) ?? [];
      writers.push(row);
      this.#writers.set(key, byLane.set(lane, writers));
    }
  }
}
