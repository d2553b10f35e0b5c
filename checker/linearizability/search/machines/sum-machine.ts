import type { Model } from "../../../contracts/model.ts";
import { type SumForm, type SumRule, sumKinds } from "../../../contracts/sum-form.ts";
import type { Operations } from "../../../history/operations.ts";
import type { Partition } from "../partition.ts";
import {
  type ChoiceList,
  type Configuration,
  impossible,
  Machine,
  neverHappened,
  stride,
} from "./machine.ts";
import { OpenAmounts, type Run } from "./open-amounts.ts";

// Runs counters in the linearizability search. An open add has an unknown outcome. The due operation `e` is the first to return
// among those that are not ordered yet.

/**
 * A machine for a model whose state is a sum. Adds commute and are always possible, so it can prune more than other machines.
 * It is enough to find one of the orders with the fewest open adds:
 *
 * - An open add can be moved after an add that follows it. So all open adds form *runs* that end with a read, and their order
 *   within a run is free (see `OpenAmounts`). A run is a separate state that allows only open adds and a read of its sum,
 *   which ends it.
 * - Two equal adds in flight can swap places, so the first to return goes first if it must happen, or if neither must. An open
 *   add therefore waits for equal adds that are in flight.
 * - When a read is due, the remaining called adds must be able to make up the difference.
 *
 * The add that comes closest to the due sum is tried first, and open adds are tried after the others.
 */
export class SumMachine extends Machine {
  readonly #form: SumForm;
  #ruleOf: ReturnType<SumForm["prepare"]>;
  readonly #rule: SumRule = { kind: sumKinds.stay, amount: 0 };
  #partition: Partition | null = null;
  #sign = 1;
  // By id.
  #kinds = new Uint8Array(64);
  #amounts = new Float64Array(64);
  readonly #open = new OpenAmounts();
  /** The states of plain sums, and of sums within a run. */
  readonly #plain = new Map<number, number>();
  readonly #within = new Map<Run, Map<number, number>>();
  // By state.
  readonly #sums: number[] = [];
  readonly #runs: (Run | null)[] = [];
  /** By sum: the latest call of a read of it. */
  readonly #needed = new Map<number, number>();
  readonly #around = new Around();
  readonly #found: { readonly id: number; readonly distance: number }[] = [];

  constructor(model: Model, form: SumForm, operations: Operations) {
    super(model, operations);
    this.#form = form;
    this.#ruleOf = form.prepare(operations);
  }

  turnTo(operations: Operations): boolean {
    if (!this.#form.isExact(operations)) return false;
    this.operations = operations;
    this.#ruleOf = this.#form.prepare(operations);
    return true;
  }

  get bytes(): number {
    return 9 * this.#kinds.length + 64 * this.#sums.length + this.#open.bytes;
  }

  load(partition: Partition, rows: Int32Array, shouldStop: () => boolean): boolean {
    this.#partition = partition;
    const { count } = partition;
    if (count > this.#kinds.length) {
      this.#kinds = new Uint8Array(2 * count);
      this.#amounts = new Float64Array(2 * count);
    }
    for (const each of [this.#plain, this.#within, this.#needed]) each.clear();
    this.#sums.length = 0;
    this.#runs.length = 0;
    this.#intern(0, null);
    let [least, most] = [0, 0];
    for (let id = 0; id < count; id++) {
      this.#loadRule(partition, id, rows[partition.places[id] ?? 0] ?? 0);
      const added = this.#added(id);
      least = Math.min(least, added);
      most = Math.max(most, added);
      if (id % stride === stride - 1 && shouldStop()) return false;
    }
    // The sum only grows, or only falls.
    this.hasLimits = least === 0 || most === 0;
    this.#sign = least < 0 ? -1 : 1;
    this.#open.load(partition, (id) => this.#added(id));
    return !shouldStop();
  }

  next(state: number, id: number): number {
    const sum = this.#sums[state] ?? 0;
    const run = this.#runs[state] ?? null;
    const amount = this.#amounts[id] ?? 0;
    if (this.#kinds[id] === sumKinds.stay) return state;
    if (this.#kinds[id] === sumKinds.see) {
      if (sum !== amount) return impossible;
      return run === null ? state : this.#intern(sum, null);
    }
    const group = this.#open.groupOf(id);
    if (group === -1) return run === null ? this.#intern(sum + amount, null) : impossible;
    const longer = this.#open.longer(run, group);
    return longer === null ? impossible : this.#intern(sum + amount, longer);
  }

  progress(state: number): number {
    return this.hasLimits ? (this.#sums[state] ?? 0) * this.#sign : 0;
  }

  limit(id: number): number {
    return this.#kinds[id] === sumKinds.see ? (this.#amounts[id] ?? 0) * this.#sign : Infinity;
  }

  neededUntil(state: number): number {
    if (!this.hasLimits || this.#runs[state] !== null) return -Infinity;
    return this.#needed.get(this.#sums[state] ?? 0) ?? -Infinity;
  }

  isUnique(): boolean {
    return this.hasLimits;
  }

  describe(order: Int32Array): string {
    return this.model.describeState(order.reduce((sum, id) => sum + this.#added(id), 0));
  }

  choices(configuration: Configuration, out: ChoiceList): number {
    const { e, state } = configuration;
    const partition = this.#partition as Partition;
    const sum = this.#sums[state] ?? 0;
    const run = this.#runs[state] ?? null;
    const around = this.#around;
    around.look(partition, configuration, this.#kinds, this.#amounts);
    const reader = run === null ? -1 : around.readerOf(sum);
    if (reader !== -1) {
      if (reader !== e) out.push(reader);
      return around.cost;
    }
    if (run === null && partition.isOptional[e] === 1) out.push(neverHappened);
    const first = run?.last ?? 0;
    this.#open.lookAt(partition, configuration, first);
    const missing = around.due === null ? 0 : around.due - sum;
    const least = this.#open.leastFrom(first) + (run === null ? around.least : 0);
    const most = this.#open.mostFrom(first) + (run === null ? around.most : 0);
    const cost = around.cost + this.#open.count;
    if (run === null && (missing < least || missing > most)) return cost;
    for (const id of run === null ? around.adds : []) this.#find(id, sum);
    this.#write(out);
    for (let group = first; group < this.#open.count; group++) this.#tryGroup(group, sum, run);
    this.#write(out);
    return cost;
  }

  #find(id: number, sum: number): void {
    const distance = this.#around.distance(sum + (this.#amounts[id] ?? 0));
    this.#found.push({ id, distance });
  }

  #write(out: ChoiceList): void {
    this.#found.sort((a, b) => a.distance - b.distance);
    for (const { id } of this.#found) out.push(id);
    this.#found.length = 0;
  }

  /** Tries the group's next add if a read in flight can still end the run. */
  #tryGroup(group: number, sum: number, run: Run | null): void {
    const id = this.#open.nextOf(group);
    const amount = this.#open.amountOf(group);
    if (id === -1 || this.#around.isUnderWay(amount)) return;
    const least = this.#open.leastFrom(group) - Math.min(0, amount);
    const most = this.#open.mostFrom(group) - Math.max(0, amount);
    const next = sum + amount;
    const isOf = (wanted: number): boolean => wanted - next >= least && wanted - next <= most;
    if (!this.#around.wanted.some(isOf) || this.#open.longer(run, group) === null) return;
    this.#find(id, sum);
  }

  #added(id: number): number {
    return this.#kinds[id] === sumKinds.add ? (this.#amounts[id] ?? 0) : 0;
  }

  #intern(sum: number, run: Run | null): number {
    let ids = run === null ? this.#plain : this.#within.get(run);
    if (ids === undefined) {
      ids = new Map();
      if (run !== null) this.#within.set(run, ids);
    }
    let id = ids.get(sum);
    if (id === undefined) {
      id = this.#sums.length;
      ids.set(sum, id);
      this.#sums.push(sum);
      this.#runs.push(run);
    }
    return id;
  }

  #loadRule(partition: Partition, id: number, row: number): void {
    const rule = this.#rule;
    this.#ruleOf(row, rule);
    const { kind, amount } = rule;
    // Adding 0 changes nothing.
    const isObserver = kind !== sumKinds.add || amount === 0;
    this.#kinds[id] = kind === sumKinds.add && amount === 0 ? sumKinds.stay : kind;
    this.#amounts[id] = amount;
    this.classify(partition, id, row, isObserver);
    if (kind !== sumKinds.see) return;
    const call = partition.call[id] ?? 0;
    this.#needed.set(amount, Math.max(this.#needed.get(amount) ?? 0, call));
  }
}

/** The operations that are in flight and not settled in a configuration. */
class Around {
  cost = 0;
  /** The sum that the due operation saw; null if it is not a read. */
  due: number | null = null;
  /** The sums that reads saw. */
  readonly wanted: number[] = [];
  /** The adds that may go now, except the due one. Includes only the first of several equal adds. */
  readonly adds: number[] = [];
  /** The minimum and maximum sum of all adds. */
  least = 0;
  most = 0;
  readonly #readers: number[] = [];
  readonly #required = new Set<number>();
  readonly #optional = new Set<number>();

  look(
    { from, underWay, isOptional }: Partition,
    configuration: Configuration,
    kinds: Uint8Array,
    amounts: Float64Array,
  ): void {
    const { e } = configuration;
    const [start = 0, end = 0] = [from[e], from[e + 1]];
    for (const list of [this.wanted, this.adds, this.#readers]) list.length = 0;
    for (const set of [this.#required, this.#optional]) set.clear();
    [this.least, this.most, this.cost, this.due] = [0, 0, end - start, null];
    for (let i = start; i < end; i++) {
      const id = underWay[i] ?? 0;
      if (configuration.isSettled(id)) continue;
      const amount = amounts[id] ?? 0;
      if (kinds[id] === sumKinds.see) {
        this.#readers.push(id);
        this.wanted.push(amount);
        if (id === e) this.due = amount;
      } else if (kinds[id] === sumKinds.add) {
        this.least += Math.min(0, amount);
        this.most += Math.max(0, amount);
        const equal = isOptional[id] === 1 ? this.#optional : this.#required;
        const isLater = this.#required.has(amount) || equal.has(amount);
        if (id !== e && !isLater) this.adds.push(id);
        equal.add(amount);
      }
    }
  }

  /** A read of this sum, or -1. */
  readerOf(sum: number): number {
    return this.#readers[this.wanted.indexOf(sum)] ?? -1;
  }

  isUnderWay(amount: number): boolean {
    return this.#required.has(amount) || this.#optional.has(amount);
  }

  /** The distance from `sum` to the due sum, or to the nearest wanted sum. */
  distance(sum: number): number {
    if (this.due !== null) return Math.abs(this.due - sum);
    return this.wanted.reduce((least, wanted) => Math.min(least, Math.abs(wanted - sum)), Infinity);
  }
}
