import { type FastDecision, type FastPath, invalid } from "../../contracts/fast-path.ts";
import { forms, never, type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { orderOf } from "./moments.ts";

/**
 * Decides `append-list` if every observed element was appended once.
 *
 * All reads must be prefixes of the longest read, which gives each observed element its position. Element i cannot be present
 * before its append was called, before its predecessor, or before a read of i - 1 elements was called. It must be present by
 * the return of its append and of each read of i. Acknowledged appends that were never observed come last, and other
 * unobserved appends are omitted. The earliest times that satisfy the lower bounds decide the verdict. Linear in the elements
 * of all distinct lists read.
 *
 * Left to the search: an observed element that was appended twice, and elements that are arrays or objects.
 */
export const fastPath: FastPath = {
  name: "prefixes",
  prepare: (operations) => {
    const path = new AppendList(operations);
    return (rows) => path.decide(rows);
  },
};

/** A bound on a time, and the row that it comes from. */
type Bound = { readonly at: number; readonly row: number };

type Layout = {
  /** By place in the longest list, from 1: the row that appended the element there. */
  readonly writers: readonly number[];
  /** The earliest time at which the element at each position is present, and the row that implies it. */
  readonly earliest: readonly Bound[];
  readonly unseen: readonly number[];
};

class AppendList {
  readonly #operations: Operations;
  readonly #append: number;
  /** A cache of lists by form and ids, because the same lists are read repeatedly. */
  readonly #lists = new Map<number, readonly unknown[] | null>();

  constructor(operations: Operations) {
    this.#operations = operations;
    this.#append = operations.functions.indexOf("append");
  }

  decide(rows: Int32Array): FastDecision | null {
    const longest = this.#longest(rows);
    if (longest === null) return null;
    const appends = this.#appends(rows, longest.elements);
    if (appends === null) return null;
    const broken = this.#compare(rows, longest, appends);
    if (broken !== null) return invalid(broken);
    const layout = this.#layOut(rows, longest.elements, appends);
    const late = this.#findLate(rows, layout);
    if (late === null) return { verdict: "valid", witness: () => this.#order(rows, layout) };
    return invalid(this.#explainLate(late, layout, longest.row));
  }

  /** The longest list read; null if a result has another form. */
  #longest(rows: Int32Array): { row: number; elements: readonly unknown[] } | null {
    let row = -1;
    let elements: readonly unknown[] = [];
    for (const read of rows) {
      if (!this.#isRead(read)) continue;
      const list = this.#listAt(read);
      if (list === null) return null;
      if (list.length <= elements.length) continue;
      elements = list;
      row = read;
    }
    return { row, elements };
  }

  /** Whether the row is a read that observed the state. */
  #isRead(row: number): boolean {
    const { f, outcome } = this.#operations;
    return f[row] !== this.#append && (outcome[row] ?? 0) <= outcomes.refused;
  }

  #listAt(row: number): readonly unknown[] | null {
    const { output, outcome, values } = this.#operations;
    const form = output.form[row];
    if (outcome[row] !== outcomes.ok || form === forms.none) return [];
    if (form === forms.pair) return valueAt(values, output, row) as readonly unknown[];
    if (form !== forms.plain) return null;
    const id = output.a[row] ?? 0;
    let list = this.#lists.get(id);
    if (list === undefined) {
      const value = values.value(id) ?? [];
      list = Array.isArray(value) ? value : null;
      this.#lists.set(id, list);
    }
    return list;
  }

  /** Appends by element; null if an observed element occurs twice or is not a plain value. */
  #appends(rows: Int32Array, seen: readonly unknown[]): Map<unknown, number> | null {
    const { f, outcome, input, values } = this.#operations;
    const appends = new Map<unknown, number>();
    const twice = new Set<unknown>();
    for (const row of rows) {
      if (f[row] !== this.#append || outcome[row] === outcomes.refused) continue;
      const element = valueAt(values, input, row) ?? null;
      if (!isPlain(element)) return null;
      if (appends.has(element)) twice.add(element);
      else appends.set(element, row);
    }
    const isClear = seen.every((element) => isPlain(element) && !twice.has(element));
    return isClear ? appends : null;
  }

  /** Returns a core if the lists contradict each other or contain an element that was never appended; otherwise null. */
  #compare(
    rows: Int32Array,
    longest: { row: number; elements: readonly unknown[] },
    appends: ReadonlyMap<unknown, number>,
  ): readonly number[] | null {
    const { elements, row } = longest;
    if (elements.some((element) => !appends.has(element))) return [row];
    // Each was appended once.
    if (new Set(elements).size < elements.length) return [row];
    const compared = new Set<readonly unknown[]>([elements]);
    for (const read of rows) {
      if (!this.#isRead(read)) continue;
      const list = this.#listAt(read) ?? [];
      if (compared.has(list)) continue;
      compared.add(list);
      if (list.some((element, place) => element !== elements[place])) return [read, row];
    }
    return null;
  }

  #layOut(
    rows: Int32Array,
    elements: readonly unknown[],
    appends: ReadonlyMap<unknown, number>,
  ): Layout {
    const { call, f, outcome } = this.#operations;
    const writers = [-1, ...elements.map((element) => appends.get(element) ?? -1)];
    const seen = new Set(writers);
    const unseen: number[] = [];
    const low: Bound[] = writers.map((row) => ({ at: row === -1 ? -1 : (call[row] ?? 0), row }));
    low.push({ at: -1, row: -1 });
    for (const row of rows) {
      if (this.#isRead(row)) {
        const place = (this.#listAt(row)?.length ?? 0) + 1;
        const at = call[row] ?? 0;
        if (at > (low[place]?.at ?? 0)) low[place] = { at, row };
      } else if (f[row] === this.#append && outcome[row] === outcomes.ok && !seen.has(row)) {
        unseen.push(row);
      }
    }
    let latest: Bound = { at: -1, row: -1 };
    const earliest = low.map((own) => {
      if (own.at > latest.at) latest = own;
      return latest;
    });
    return { writers, earliest, unseen };
  }

  /** Finds an operation that returned before the state it shows could have existed; null if there is none. */
  #findLate(rows: Int32Array, { writers, earliest, unseen }: Layout): Late | null {
    const end = this.#operations.return;
    const isLate = (row: number, place: number): boolean => {
      return (end[row] ?? never) < (earliest[place]?.at ?? -1);
    };
    for (let place = 1; place < writers.length; place++) {
      const row = writers[place] ?? 0;
      if (isLate(row, place)) return { row, place };
    }
    for (const row of rows) {
      if (!this.#isRead(row)) continue;
      const place = this.#listAt(row)?.length ?? 0;
      if (isLate(row, place)) return { row, place };
    }
    for (const row of unseen)
      if (isLate(row, writers.length)) return { row, place: writers.length };
    return null;
  }

  #explainLate({ row, place }: Late, { earliest }: Layout, longest: number): readonly number[] {
    const { f, outcome } = this.#operations;
    const cause = earliest[place]?.row ?? -1;
    const isAppend = f[row] === this.#append;
    // Relaxed operations keep their call times, so the core does not need an append that began too late.
    const isRead = this.#isRead(cause);
    const core = isRead ? [row, cause] : [row];
    // An append's position is known from a list that contains its element, or should.
    if (isAppend && (!isRead || outcome[row] !== outcomes.ok)) core.push(longest);
    return core;
  }

  #order(rows: Int32Array, { writers, earliest, unseen }: Layout): Int32Array {
    const { call } = this.#operations;
    const places = new Map(writers.map((row, place) => [row, place]));
    for (const row of unseen) places.set(row, writers.length);
    return orderOf(rows, (row) => {
      const place = places.get(row);
      const from = call[row] ?? 0;
      if (place !== undefined) {
        const at = earliest[place]?.at ?? 0;
        // Unobserved appends may go in any order, but not before their calls.
        const time = place === writers.length ? Math.max(at, from) : at;
        return { row, time, version: place, isWrite: true };
      }
      if (this.#operations.f[row] === this.#append)
        return refusedAppend(row, from, this.#operations);
      if (!this.#isRead(row)) return null;
      const version = this.#listAt(row)?.length ?? 0;
      return { row, time: Math.max(from, earliest[version]?.at ?? 0), version, isWrite: false };
    });
  }
}

type Late = { readonly row: number; readonly place: number };

function refusedAppend(row: number, time: number, { outcome }: Operations) {
  return outcome[row] === outcomes.refused ? { row, time, version: 0, isWrite: false } : null;
}

function isPlain(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}
