import { forms, never, type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { Elements, hasAnswer, listAt } from "./elements.ts";
import type { Findings } from "./findings.ts";
import { expectedOfPhantom } from "./phantoms.ts";
import type { Timeline } from "./timelines.ts";

/**
 * The adds and reads of one set, by element. `append` counts as `add`: a list is treated as a set in which an element appended
 * twice may appear twice.
 */
export class SetTimeline {
  readonly elements: Elements = new Elements();
  /** Row of the add that was called first; -1 for an element that nobody added. By element. */
  readonly firstAdd: number[] = [];
  /** Row of the add that was acknowledged first; -1 for none. By element. */
  readonly acknowledged: number[] = [];
  /** The rows of the reads that observed the state, in call order. */
  readonly reads: number[] = [];
  /** The latest return of an add; -1 for none. */
  lastReturn: number = -1;
  readonly #operations: Operations;
  /** How many adds of it may have happened. By element. */
  readonly attempts: number[] = [];
  /** How often a read may list it: once if it was added, as often as it was appended. By element. */
  readonly #timesMax: number[] = [];
  readonly #times: number[] = [];
  /** The element of each add that may have happened, by its row. */
  readonly elementByAdd: Map<number, number> = new Map();
  readonly #lists = new Map<number, Int32Array>();

  constructor(operations: Operations, { calls }: Timeline) {
    this.#operations = operations;
    const { functions, f } = operations;
    const [add, append, read] = ["add", "append", "read"].map((name) => functions.indexOf(name));
    for (let i = 0; i < calls.length; i++) {
      const row = calls[i] ?? 0;
      if (f[row] === add || f[row] === append) this.#add(row, f[row] === add);
      else if (f[row] === read && hasAnswer(operations, row)) this.reads.push(row);
    }
  }

  /** False for a key without adds whose reads returned something other than lists. */
  get isSet(): boolean {
    return this.elements.count > 0 || this.holdsLists;
  }

  get holdsLists(): boolean {
    const { output, values } = this.#operations;
    return this.reads.every((row) => Array.isArray(valueAt(values, output, row) ?? []));
  }

  /** The elements that a read listed, in its order. */
  listAt(row: number): Int32Array {
    const { form, a } = this.#operations.output;
    // Reads with the same result share one list.
    const name = form[row] === forms.plain ? (a[row] ?? 0) : -1 - row;
    let list = this.#lists.get(name);
    if (list === undefined) {
      list = Int32Array.from(listAt(this.#operations, row), (element) => this.#idOf(element));
      this.#lists.set(name, list);
    }
    return list;
  }

  /** Whether any add of the element was called before `row` returned. */
  isPossible(element: number, row: number): boolean {
    const { call, return: returned } = this.#operations;
    const add = this.firstAdd[element] ?? -1;
    return add >= 0 && (call[add] ?? 0) < (returned[row] ?? 0);
  }

  /** Elements that a read lists too often, each once. */
  repeatedAt(row: number): number[] {
    const repeated: number[] = [];
    const list = this.listAt(row);
    for (const element of list) this.#times[element] = 0;
    for (const element of list) {
      const times = (this.#times[element] ?? 0) + 1;
      this.#times[element] = times;
      if (times === Math.max(1, this.#timesMax[element] ?? 0) + 1) repeated.push(element);
    }
    return repeated;
  }

  #add(row: number, isSet: boolean): void {
    const { outcome, input, values, return: returned } = this.#operations;
    if (outcome[row] === outcomes.refused) return;
    const element = this.#idOf(valueAt(values, input, row));
    this.elementByAdd.set(row, element);
    if (this.firstAdd[element] === -1) this.firstAdd[element] = row;
    this.attempts[element] = (this.attempts[element] ?? 0) + 1;
    this.#timesMax[element] = isSet ? 1 : (this.#timesMax[element] ?? 0) + 1;
    if (outcome[row] === outcomes.open) return;
    const at = returned[row] ?? 0;
    this.lastReturn = Math.max(this.lastReturn, at);
    if (outcome[row] !== outcomes.ok) return;
    const first = this.acknowledged[element] ?? -1;
    if (first === -1 || at < (returned[first] ?? 0)) this.acknowledged[element] = row;
  }

  #idOf(value: unknown): number {
    const id = this.elements.idOf(value);
    if (id === this.firstAdd.length) {
      this.firstAdd.push(-1);
      this.acknowledged.push(-1);
      this.attempts.push(0);
      this.#timesMax.push(0);
      this.#times.push(0);
    }
    return id;
  }
}

/** Finds elements that no correct set can return, even one that lost data. Reports each element once. */
export function findImpossible(
  operations: Operations,
  set: SetTimeline,
  reads: readonly number[],
  findings: Findings,
): { readonly duplicated: number; readonly phantom: number } {
  const found = { duplicate: new Set<number>(), phantom: new Set<number>() };
  const report = (kind: keyof typeof found, element: number, row: number): void => {
    if (found[kind].has(element)) return;
    found[kind].add(element);
    const name = set.elements.text(element);
    const add = set.firstAdd[element] ?? -1;
    const expected =
      kind === "duplicate"
        ? `${name} no more often than it was added`
        : (expectedOfPhantom(operations, row, set.elements.value(element)) ??
          `no client had added ${name} before the read${add < 0 ? "" : " returned"}`);
    findings.addAt(operations, row, () => ({ kind, related: [add], expected }));
  };
  for (const row of reads) {
    for (const element of set.repeatedAt(row)) report("duplicate", element, row);
    for (const element of set.listAt(row)) {
      if (!set.isPossible(element, row)) report("phantom", element, row);
    }
  }
  return { duplicated: found.duplicate.size, phantom: found.phantom.size };
}

/**
 * For each element, the row of the last of `reads` that lacks it although it was called after `knownBy` returned; -1 for none.
 * `knownBy` holds a row per element, or -1. `reads` must be in call order.
 *
 * Scans the reads backwards, tracking the elements that all later reads list. These are never more than the next read lists,
 * so the time is linear in the listed elements.
 */
export function lastAbsences(
  { call, return: returned }: Operations,
  set: SetTimeline,
  { reads, knownBy }: { reads: readonly number[]; knownBy: ArrayLike<number> },
): Int32Array {
  const absentAt = new Int32Array(knownBy.length).fill(-1);
  const listedBy = new Int32Array(knownBy.length).fill(-1);
  let open: number[] = [];
  for (let element = 0; element < knownBy.length; element++) {
    if ((knownBy[element] ?? -1) >= 0) open.push(element);
  }
  for (let i = reads.length - 1; i >= 0 && open.length > 0; i--) {
    const read = reads[i] ?? 0;
    const at = call[read] ?? 0;
    for (const element of set.listAt(read)) listedBy[element] = read;
    const left: number[] = [];
    for (const element of open) {
      // An element that was not yet known at this read was not known at an earlier read either.
      if ((returned[knownBy[element] ?? 0] ?? never) > at) continue;
      if (listedBy[element] === read) left.push(element);
      else absentAt[element] = read;
    }
    open = left;
  }
  return absentAt;
}

/** The longest read of a list, and each element's position in it (-1 if it is absent or appears twice). */
export function positionsInLongest(list: SetTimeline): {
  readonly longest: Int32Array;
  readonly positions: Int32Array;
} {
  let longest: Int32Array = new Int32Array(0);
  for (const read of list.reads) {
    const seen = list.listAt(read);
    if (seen.length > longest.length) longest = seen;
  }
  const positions = new Int32Array(list.elements.count).fill(-1);
  const times = new Uint8Array(positions.length);
  for (const [position, element] of longest.entries()) {
    const isFirst = times[element] === 0;
    times[element] = 1;
    positions[element] = isFirst ? position : -1;
  }
  return { longest, positions };
}
