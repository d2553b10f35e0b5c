import { forms, never, type Operations, outcomes } from "../../../history/operations.ts";
import type { Findings } from "../findings.ts";
import { expectedOfPhantom } from "../phantoms.ts";
import { hasAnswer } from "../reads.ts";
import type { Timeline } from "../timelines.ts";
import { ElementTable } from "./element-table.ts";

const notAList = new Int32Array(0);

/**
 * The adds and reads of one set, by element. `append` counts as `add`: a list is treated as a set in which an element appended
 * twice may appear twice.
 */
export class SetTimeline {
  readonly elements: ElementTable;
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
  /** For an element that may be listed more than once: the rows that supply its further copies, in call order. */
  readonly #repeats = new Map<number, number[]>();
  /** Whether an `add`, as opposed to an `append`, has supplied a copy. By element. */
  readonly #isAdded: boolean[] = [];
  /** The element of each add that may have happened, by its row. */
  readonly elementByAdd: Map<number, number> = new Map();
  readonly #lists = new Map<number, Int32Array>();

  constructor(operations: Operations, { calls }: Timeline) {
    this.#operations = operations;
    this.elements = new ElementTable(operations.values);
    const { functions, f } = operations;
    const [add, append, read] = ["add", "append", "read"].map((name) => functions.indexOf(name));
    for (let i = 0; i < calls.length; i++) {
      const row = calls[i] ?? 0;
      if (f[row] === add || f[row] === append) this.#add(row, f[row] === add);
      else if (f[row] === read && hasAnswer(operations, row)) this.reads.push(row);
    }
  }

  isList(row: number): boolean {
    return this.listAt(row) !== notAList;
  }

  /** The elements that a read listed, in its order. Empty if the result is not a list. */
  listAt(row: number): Int32Array {
    const { form, a } = this.#operations.output;
    // Reads with the same result share one list.
    const name = form[row] === forms.plain ? (a[row] ?? 0) : -1 - row;
    let list = this.#lists.get(name);
    if (list === undefined) {
      const ids = this.elements.listAt(this.#operations.output, row);
      this.#grow();
      list = ids === null ? notAList : new Int32Array(ids);
      this.#lists.set(name, list);
    }
    return list;
  }

  /** The add from whose call on a read may list this copy of the element; -1 for none. */
  addOf(element: number, copy: number): number {
    return (copy === 0 ? this.firstAdd[element] : this.#repeats.get(element)?.[copy - 1]) ?? -1;
  }

  #add(row: number, isSet: boolean): void {
    const { outcome, input, return: returned } = this.#operations;
    if (outcome[row] === outcomes.refused) return;
    const element = this.elements.idAt(input, row);
    this.#grow();
    this.elementByAdd.set(row, element);
    if (this.firstAdd[element] === -1) this.firstAdd[element] = row;
    else if (!isSet || !this.#isAdded[element]) {
      this.#repeats.getOrInsert(element, []).push(row);
    }
    this.#isAdded[element] ||= isSet;
    this.attempts[element] = (this.attempts[element] ?? 0) + 1;
    if (outcome[row] === outcomes.open) return;
    const at = returned[row] ?? 0;
    this.lastReturn = Math.max(this.lastReturn, at);
    if (outcome[row] !== outcomes.ok) return;
    const first = this.acknowledged[element] ?? -1;
    if (first === -1 || at < (returned[first] ?? 0)) this.acknowledged[element] = row;
  }

  #grow(): void {
    while (this.firstAdd.length < this.elements.count) {
      this.firstAdd.push(-1);
      this.acknowledged.push(-1);
      this.attempts.push(0);
      this.#isAdded.push(false);
    }
  }
}

/** Finds results that no choice of the adds explains, however stale a read may be. Reports each element once. */
export function findImpossible(
  operations: Operations,
  set: SetTimeline,
  reads: readonly number[],
  findings: Findings,
  onPossible?: (read: number, element: number, copy: number) => void,
): { readonly duplicated: number; readonly phantom: number } {
  const found = { duplicate: new Set<number>(), phantom: new Set<number>() };
  const report = (kind: keyof typeof found, element: number, row: number): void => {
    if (found[kind].has(element)) return;
    found[kind].add(element);
    const name = set.elements.text(element);
    const add = set.firstAdd[element] ?? -1;
    const expected = (): string =>
      kind === "duplicate"
        ? `${name} no more often than it was added`
        : (expectedOfPhantom(operations, row, set.elements.value(element)) ??
          `no client had added ${name} before the read${add < 0 ? "" : " returned"}`);
    findings.addAt(operations, row, kind, () => ({ related: [add], expected: expected() }));
  };
  const { call, return: returned } = operations;
  let malformed = 0;
  const lists = reads.map((row) => set.listAt(row));
  // By element: the read that listed it last, and how often that read had listed it before.
  const listedBy = set.firstAdd.map(() => -1);
  const repeats = set.firstAdd.map(() => 0);
  for (const [place, row] of reads.entries()) {
    const list = lists[place] ?? notAList;
    const end = returned[row] ?? 0;
    for (let i = 0; i < list.length; i++) {
      const element = list[i] ?? 0;
      const copy = listedBy[element] === row ? (repeats[element] ?? 0) + 1 : 0;
      listedBy[element] = row;
      repeats[element] = copy;
      if ((call[set.addOf(element, copy)] ?? never) < end) onPossible?.(row, element, copy);
      else report(copy === 0 ? "phantom" : "duplicate", element, row);
    }
    if (set.isList(row)) continue;
    malformed++;
    findings.addAt(operations, row, "phantom", () => ({ related: [], expected: "a list" }));
  }
  return { duplicated: found.duplicate.size, phantom: found.phantom.size + malformed };
}
