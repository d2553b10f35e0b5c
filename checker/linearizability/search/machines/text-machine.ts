import { grown } from "../../../base/grown.ts";
import type { Model } from "../../../contracts/model.ts";
import { type TextForm, type TextRule, textKinds } from "../../../contracts/text-form.ts";
import type { Operations } from "../../../history/operations.ts";
import type { Partition } from "../partition.ts";
import { atLeast, TupleSet } from "../tuple-set.ts";
import { enablesAny, listChoices } from "./list-choices.ts";
import { type ChoiceList, type Configuration, impossible, Machine, stride } from "./machine.ts";
import { Prefixes, unseen } from "./prefixes.ts";

/** The limit on characters scanned for traces of appends (a few tenths of a second). */
const vainCostMax = 400_000_000;
/** With fewer operations, the search finishes faster than that scan. */
const vainFromDefault = 64;

/**
 * A machine for a model whose state is a string. It distinguishes only the prefixes of observed strings (see `Prefixes`) and
 * merges all others into one state. No operation can distinguish the merged strings, either now or after the same operations
 * are applied to both.
 *
 * A write that left no observed trace is ordered as soon as the state is an unobserved string (see `#markVain`).
 *
 * An observed string that cannot recur must remain until all its readers have been called. It cannot recur if it grows from a
 * single put, or from the initial state, because from there the string only gets longer.
 */
export class TextMachine extends Machine {
  readonly #form: TextForm;
  readonly #vainFrom: number;
  #ruleOf: ReturnType<TextForm["prepare"]>;
  readonly #rule: TextRule = { kind: textKinds.stay, text: "" };
  #partition: Partition | null = null;
  #rows: Int32Array = new Int32Array(0);
  readonly #prefixes = new Prefixes();
  // By id.
  #kinds = new Uint8Array(64);
  readonly #texts: string[] = [];
  /** The state that the operation sees or puts. Until states are numbered, the branch of the string that it sees. */
  #states = new Int32Array(64);
  /** The previous equivalent open operation, or -1. */
  #twins = new Int32Array(64);
  readonly #puts: string[] = [];
  /** The observed states and, indexed by their number in this set, the latest call and whether each is unique. */
  readonly #seen = new TupleSet(1);
  #needed = new Float64Array(64);
  #unique = new Int8Array(64);
  /** For each string in the prefixes: the shortest append that it begins with; -1 if not computed yet. */
  readonly #grows: number[] = [];
  readonly #one = new Int32Array(1);

  /** Partitions of at least `vainFrom` operations are scanned for writes that left no observed trace. */
  constructor(
    model: Model,
    form: TextForm,
    operations: Operations,
    vainFrom: number = vainFromDefault,
  ) {
    super(model, operations);
    this.#form = form;
    this.#vainFrom = vainFrom;
    this.#ruleOf = form.prepare(operations);
  }

  turnTo(operations: Operations): boolean {
    this.operations = operations;
    this.#ruleOf = this.#form.prepare(operations);
    return true;
  }

  get bytes(): number {
    return 17 * this.#states.length + this.#seen.bytes + 9 * this.#needed.length;
  }

  load(partition: Partition, rows: Int32Array, shouldStop: () => boolean): boolean {
    this.#partition = partition;
    this.#rows = rows;
    const { count } = partition;
    if (count > this.#kinds.length) this.#resize(Math.max(count, 2 * this.#kinds.length));
    this.#prefixes.clear();
    this.#texts.length = 0;
    this.#puts.length = 0;
    for (let id = 0; id < count; id++) {
      this.#loadRule(partition, id);
      if (id % stride === stride - 1 && shouldStop()) return false;
    }
    this.#prefixes.number();
    // Without puts the string never gets shorter.
    this.hasLimits = this.#puts.length === 0;
    this.first = this.#prefixes.of("");
    this.#seen.clear();
    this.#grows.length = 0;
    for (let id = 0; id < count; id++) {
      this.#loadState(partition, id);
      if (id % stride === stride - 1 && shouldStop()) return false;
    }
    this.#findTwins(partition);
    if (this.#puts.length > 0 && count >= this.#vainFrom) this.#markVain(partition);
    return !shouldStop();
  }

  next(state: number, id: number): number {
    switch (this.#kinds[id]) {
      case textKinds.stay:
        return state;
      case textKinds.see:
        return state === this.#states[id] ? state : impossible;
      case textKinds.put:
        return this.#states[id] ?? 0;
      case textKinds.append:
        return this.#prefixes.after(state, this.#texts[id] as string);
      default:
        return impossible;
    }
  }

  progress(state: number): number {
    if (!this.hasLimits) return 0;
    return state === unseen ? Infinity : this.#prefixes.lengthOf(state);
  }

  limit(id: number): number {
    return this.#kinds[id] === textKinds.see ? (this.#texts[id] as string).length : Infinity;
  }

  neededUntil(state: number): number {
    this.#one[0] = state;
    const place = this.#seen.find(this.#one, 0);
    return place === -1 ? -Infinity : (this.#needed[place] ?? 0);
  }

  isUnique(state: number): boolean {
    this.#one[0] = state;
    const place = this.#seen.find(this.#one, 0);
    if (place === -1) return false;
    if (this.#unique[place] === -1) this.#unique[place] = this.#comesOnce(state) ? 1 : 0;
    return this.#unique[place] === 1;
  }

  choices(configuration: Configuration, out: ChoiceList): number {
    return listChoices(this, this.#partition as Partition, configuration, out);
  }

  /** The operation is needed only if some get sees its effect before the next put or the end. */
  isUseful(configuration: Configuration, id: number, next: number): boolean {
    const { state } = configuration;
    if (next === state || next === unseen) return false;
    for (let other = this.#twins[id] ?? -1; other !== -1; other = this.#twins[other] ?? -1) {
      if (!configuration.isSettled(other)) return false;
    }
    return enablesAny(this, this.#partition as Partition, configuration, { id, next });
  }

  describe(order: Int32Array): string {
    const rule = this.#rule;
    let text = "";
    for (const id of order) {
      this.#ruleOf(this.#rowOf(id), rule);
      if (rule.kind === textKinds.put) text = rule.text;
      else if (rule.kind === textKinds.append) text += rule.text;
    }
    return this.model.describeState(text);
  }

  #rowOf(id: number): number {
    return this.#rows[this.#partition?.places[id] ?? 0] ?? 0;
  }

  #loadRule(partition: Partition, id: number): void {
    const rule = this.#rule;
    const row = this.#rowOf(id);
    this.#ruleOf(row, rule);
    const { kind, text } = rule;
    const isMutation = kind === textKinds.put || kind === textKinds.append;
    this.#kinds[id] = kind;
    this.#texts.push(text);
    this.classify(partition, id, row, !isMutation);
    if (kind === textKinds.put) this.#puts.push(text);
    else if (kind === textKinds.see) this.#states[id] = this.#prefixes.add(text);
  }

  #loadState(partition: Partition, id: number): void {
    const kind = this.#kinds[id];
    const text = this.#texts[id] as string;
    if (kind === textKinds.put) this.#states[id] = this.#prefixes.of(text);
    if (kind !== textKinds.see) return;
    const state = this.#prefixes.ofAdded(text, this.#states[id] ?? 0);
    this.#states[id] = state;
    this.#one[0] = state;
    const { size } = this.#seen;
    const place = this.#seen.intern(this.#one, 0);
    const call = partition.call[id] ?? 0;
    if (this.#seen.size === size) {
      this.#needed[place] = Math.max(this.#needed[place] ?? 0, call);
      return;
    }
    if (place === this.#needed.length) {
      this.#needed = grown(this.#needed, place + 1);
      this.#unique = grown(this.#unique, place + 1);
    }
    this.#needed[place] = call;
    this.#unique[place] = -1;
  }

  /**
   * A mutation with no trace in any observed string leads to `unseen` wherever it is placed, and nothing can be read from
   * there until the next put. So in `unseen` it is ordered immediately, like an observer. Removing it from its later place
   * only preserves a state that is not read before that put either.
   */
  #markVain(partition: Partition): void {
    const seen = this.#prefixes.joined();
    const { completed } = partition;
    let costLeft = vainCostMax;
    for (let id = 0; id < completed && costLeft > 0; id++) {
      const kind = this.#kinds[id];
      if (kind === textKinds.put) {
        if (this.#states[id] === unseen) partition.isObserver[id] = 1;
      } else if (kind === textKinds.append) {
        costLeft -= seen.length;
        if (!seen.includes(this.#texts[id] as string)) partition.isObserver[id] = 1;
      }
    }
  }

  /** Whether the state can have grown from at most one put, or from the initial state. */
  #comesOnce(state: number): boolean {
    if (this.#puts.length === 0) return true;
    const place = this.#prefixes.textOf(state);
    const length = this.#prefixes.lengthOf(state);
    const text = this.#prefixes.at(place);
    let starts = 0;
    for (const put of this.#puts) if (put.length <= length && text.startsWith(put)) starts++;
    if (starts !== 1) return starts === 0;
    return length > 0 && this.#shortestGrowth(place) > length;
  }

  /** The length of the shortest append that the string begins with. That much may grow from the empty string. */
  #shortestGrowth(place: number): number {
    let shortest = this.#grows[place];
    if (shortest !== undefined) return shortest;
    shortest = Infinity;
    const text = this.#prefixes.at(place);
    for (let id = 0; id < this.#texts.length; id++) {
      if (this.#kinds[id] !== textKinds.append) continue;
      const append = this.#texts[id] as string;
      if (append === "" || append.length >= shortest) continue;
      if (text.startsWith(append)) shortest = append.length;
    }
    this.#grows[place] = shortest;
    return shortest;
  }

  #findTwins({ completed, count }: Partition): void {
    this.#twins.fill(-1, 0, count);
    if (completed === count) return;
    const last = [new Map<string, number>(), new Map<string, number>()];
    for (let id = completed; id < count; id++) {
      const kind = this.#kinds[id];
      if (kind !== textKinds.put && kind !== textKinds.append) continue;
      const latest = last[kind - textKinds.put] as Map<string, number>;
      const text = this.#texts[id] as string;
      this.#twins[id] = latest.get(text) ?? -1;
      latest.set(text, id);
    }
  }

  #resize(length: number): void {
    this.#kinds = new Uint8Array(length);
    this.#states = atLeast(this.#states, length);
    this.#twins = atLeast(this.#twins, length);
  }
}
