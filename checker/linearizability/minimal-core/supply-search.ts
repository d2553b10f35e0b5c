import { effects, emptyRule } from "../../contracts/rule-form.ts";
import type { Operations } from "../../history/operations.ts";
import type { RuleOf } from "../search/machines/rule-machine.ts";
import { TupleSet } from "../search/tuple-set.ts";

// A fast engine for shrinking a violation of linearizability, which tests many sets of kept operations. A kept operation must
// take effect as recorded. Any other is relaxed: it may take effect at any time after its call, or never.

/** Each value is one bit. `accepts` holds the values in which the operation works. `sets` is 0 for an observer. */
type Step = Record<"place" | "call" | "end" | "accepts" | "sets", number> & {
  /** The groups in `#kinds` that set an accepted value. */
  sources: Step[][] | null;
  /** The value of `#visits` when the search last missed this operation, because its group was used up. */
  missedAt: number;
  isKept: boolean;
  isOrdered: boolean;
};

/**
 * Orders the relaxed histories of a register with few values. Unlike the general search, it needs no loading for each of them.
 *
 * A relaxed operation has no deadline, so using it early never helps. The search therefore branches on the kept operations,
 * whose outcomes must be known. It works backwards from the value that one needs to a chain of relaxed ones that supplies it.
 *
 * Exponentially many choices of relaxed operations lead to the same point. The search records which used operations a dead end
 * missed, and skips every later visit that has also used those.
 */
export class SupplySearch {
  stepsLeft = 0;
  readonly #byPlace: Step[] = [];
  readonly #byReturn: Step[];
  /** Groups of interchangeable mutations, each in call order. */
  readonly #kinds: Step[][];
  /** The current point: its value, and then one bit for each kept operation that is ordered. */
  readonly #key: Int32Array;
  readonly #points = new TupleSet(0);
  /** By point: sets of relaxed operations. No order continues from the point once a whole set is used. */
  #deadEnds: Step[][][] = [];
  /** The relaxed operations that are ordered. */
  readonly #used: Step[] = [];
  #visits = 0;
  /** The visit that just failed, while backtracking may still skip the other chains to it. Otherwise 0. */
  #failedVisit = 0;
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
      this.#byPlace.push({
        place,
        call: calls[place] ?? 0,
        end: ends[place] ?? 0,
        accepts,
        sets,
        sources: null,
        missedAt: 0,
        isKept: false,
        isOrdered: false,
      });
    }
    const setters = this.#byPlace.filter(({ sets }) => sets !== 0);
    this.#kinds = [
      ...Map.groupBy(setters, ({ accepts, sets }) => accepts * 2 ** 16 + sets).values(),
    ];
    this.#byReturn = this.#byPlace.toSorted((a, b) => a.end - b.end);
    this.#key = new Int32Array(2 + (count >> 5));
  }

  /** Returns the places in a valid order. Null means that there is none, unless `stepsLeft` is negative. */
  order(kept: readonly number[], stepsMax: number): number[] | null {
    for (const step of this.#kept) step.isKept = false;
    for (const place of kept) (this.#byPlace[place] as Step).isKept = true;
    this.#kept = this.#byReturn.filter(({ isKept }) => isKept);
    this.#points.clear(this.#key.length);
    this.#deadEnds = [];
    this.stepsLeft = stepsMax;
    return this.#visit(0, 1);
  }

  /** Orders the remaining kept operations. Those before `due` are ordered already. */
  #visit(due: number, value: number): number[] | null {
    while (due < this.#kept.length && (this.#kept[due] as Step).isOrdered) due++;
    if (due === this.#kept.length) return [];
    const visit = ++this.#visits;
    this.#key[0] = value;
    const point = this.#points.intern(this.#key, 0);
    const deadEnds = this.#deadEnds[point] ?? [];
    this.#deadEnds[point] = deadEnds;
    // Comparing 16 sets takes about as long as a step.
    this.stepsLeft -= deadEnds.length >> 4;
    for (const missed of deadEnds) {
      if (!missed.every(({ isOrdered }) => isOrdered)) continue;
      for (const step of missed) step.missedAt = visit;
      return null;
    }
    const order = this.#branch(due, value);
    if (order === null) deadEnds.push(this.#used.filter(({ missedAt }) => missedAt >= visit));
    return order;
  }

  /** Tries each kept operation that can come next. */
  #branch(due: number, value: number): number[] | null {
    const { end } = this.#kept[due] as Step;
    const ready: Step[] = [];
    for (let at = due; at < this.#kept.length; at++) {
      const step = this.#kept[at] as Step;
      if (step.call > end || step.isOrdered) continue;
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
    let order: number[] | null;
    if ((step.accepts & value) !== 0) {
      const visit = this.#visits + 1;
      order = this.#visit(due, last || value);
      this.#failedVisit = visit;
      this.#link = 0;
    } else order = this.#extend(step, due, value, last, later);
    this.#toggle(step);
    order?.splice(this.#link++, 0, step.place);
    return order;
  }

  /** Tries each relaxed operation that sets a value which `step`, the front of the chain, accepts. */
  #extend(step: Step, due: number, value: number, last: number, later: number): number[] | null {
    step.sources ??= this.#kinds.filter((kind) => (kind[0] as Step).sets & step.accepts);
    const isRejected = step.accepts < 0;
    for (const kind of step.sources) {
      const { accepts, sets } = kind[0] as Step;
      // A rejected cas accepts any change, so the rest of a longer chain can wait.
      if (sets & later || (isRejected && (accepts & value) === 0)) continue;
      const setter = this.#firstFree(kind, (this.#kept[due] as Step).end);
      if (setter === null) continue;
      const order = this.#supply(setter, due, value, last || sets, later | sets);
      if (order !== null) return order;
      // The dead end missed no link from here on, so any other way to this value would end there too.
      // After a rejected cas, another setter would leave another value.
      if (!isRejected && setter.missedAt < this.#failedVisit) return null;
    }
    this.#failedVisit = 0;
    return null;
  }

  /** The first unused relaxed operation that was called by `end`. If there is none, the used ones are missed. */
  #firstFree(kind: readonly Step[], end: number): Step | null {
    const free = kind.find(({ isKept, isOrdered }) => !isKept && !isOrdered);
    if (free !== undefined && free.call <= end) return free;
    for (const step of kind) step.missedAt = this.#visits;
    return null;
  }

  #toggle(step: Step): void {
    step.isOrdered = !step.isOrdered;
    const word = 1 + (step.place >> 5);
    if (step.isKept) this.#key[word] = (this.#key[word] ?? 0) ^ (1 << step.place);
    else if (step.isOrdered) this.#used.push(step);
    else this.#used.pop();
  }
}
