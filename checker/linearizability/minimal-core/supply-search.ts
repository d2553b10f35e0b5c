import { groupBy } from "../../base/group-by.ts";
import { effects, emptyRule } from "../../contracts/rule-form.ts";
import type { Operations } from "../../history/operations.ts";
import type { RuleOf } from "../search/machines/rule-machine.ts";
import { TupleSet } from "../search/tuple-set.ts";

/** Each value is one bit. `accepts` holds the values in which the operation works. `sets` is 0 for an observer. */
type Step = Record<"place" | "call" | "end" | "accepts" | "sets", number> & {
  /** The groups in `#kinds` that set an accepted value. */
  sources: Step[][] | null;
};

/**
 * Orders the relaxed histories of a register with few values. Unlike the general search, it needs no loading for each of them.
 *
 * A relaxed operation has no deadline, so using it early never helps. The search therefore branches on the kept operations,
 * whose outcomes must be known. It works backwards from the value that one needs to a chain of relaxed ones that supplies it.
 */
export class SupplySearch {
  stepsLeft = 0;
  readonly #byReturn: Step[] = [];
  /** Groups of interchangeable mutations, each in call order. */
  readonly #kinds: Step[][];
  readonly #isKept: boolean[] = [];
  /** The current value, and then one bit for each ordered operation. */
  readonly #key: Int32Array;
  readonly #seen = new TupleSet(0);
  #kept: Step[] = [];
  /** Where the next link of the first chain belongs in the order, which is built from its end. */
  #link = 0;

  constructor({ count, call: calls, return: ends }: Operations, ruleOf: RuleOf) {
    const rule = emptyRule();
    for (let place = 0; place < count; place++) {
      ruleOf(place, rule);
      const sets = rule.onHit === effects.set ? 1 << rule.setA : 0;
      const tested = rule.onHit === effects.impossible ? ~(1 << rule.a) : 1 << rule.a;
      const accepts = rule.onHit === rule.onMiss ? ~0 : tested;
      const call = calls[place] ?? 0;
      this.#byReturn.push({ place, call, end: ends[place] ?? 0, accepts, sets, sources: null });
      this.#isKept.push(false);
    }
    const setters = this.#byReturn.filter(({ sets }) => sets !== 0);
    this.#kinds = [...groupBy(setters, ({ accepts, sets }) => accepts * 2 ** 16 + sets).values()];
    this.#byReturn.sort((a, b) => a.end - b.end);
    this.#key = new Int32Array(2 + (count >> 5));
  }

  /** Returns the places in a valid order. Null means that there is none, unless `stepsLeft` is negative. */
  order(kept: readonly number[], stepsMax: number): number[] | null {
    for (const { place } of this.#kept) this.#isKept[place] = false;
    for (const place of kept) this.#isKept[place] = true;
    this.#kept = this.#byReturn.filter(({ place }) => this.#isKept[place]);
    this.#seen.clear(this.#key.length);
    this.stepsLeft = stepsMax;
    return this.#visit(0, 1);
  }

  /** Orders the remaining kept operations. Those before `due` are ordered already. */
  #visit(due: number, value: number): number[] | null {
    while (due < this.#kept.length && this.#isOrdered(this.#kept[due] as Step)) due++;
    if (due === this.#kept.length) return [];
    this.#key[0] = value;
    if (!this.#seen.add(this.#key, 0)) return null;
    const { end } = this.#kept[due] as Step;
    const ready: Step[] = [];
    for (let at = due; at < this.#kept.length; at++) {
      const step = this.#kept[at] as Step;
      if (step.call > end || this.#isOrdered(step)) continue;
      // A legal observer changes nothing, so no other choice is better.
      if (step.sets === 0 && step.accepts & value) return this.#supply(step, due, value, 0, 0);
      ready.push(step);
    }
    let order: number[] | null = null;
    for (const step of ready) order ??= this.#supply(step, due, value, step.sets, 0);
    return order;
  }

  /** Puts `step` in front of a chain, which passes through the values `later` and sets `last` (0 if it sets nothing yet). */
  #supply(step: Step, due: number, value: number, last: number, later: number): number[] | null {
    if (--this.stepsLeft < 0) return null;
    this.#toggle(step);
    let order: number[] | null = null;
    if ((step.accepts & value) !== 0) {
      order = this.#visit(due, last || value);
      this.#link = 0;
    } else {
      step.sources ??= this.#kinds.filter((kind) => (kind[0] as Step).sets & step.accepts);
      const { end } = this.#kept[due] as Step;
      for (let at = 0; at < step.sources.length && order === null; at++) {
        const setter = step.sources[at]?.find(this.#isFree);
        if (setter === undefined || setter.call > end || setter.sets & later) continue;
        // A rejected cas accepts any change, so the rest of a longer chain can wait.
        if (step.accepts < 0 && (setter.accepts & value) === 0) continue;
        order = this.#supply(setter, due, value, last || setter.sets, later | setter.sets);
      }
    }
    this.#toggle(step);
    order?.splice(this.#link++, 0, step.place);
    return order;
  }

  readonly #isFree = (step: Step): boolean => !this.#isKept[step.place] && !this.#isOrdered(step);

  #isOrdered({ place }: Step): boolean {
    return ((this.#key[1 + (place >> 5)] ?? 0) & (1 << place)) !== 0;
  }

  #toggle({ place }: Step): void {
    this.#key[1 + (place >> 5)] = (this.#key[1 + (place >> 5)] ?? 0) ^ (1 << place);
  }
}
