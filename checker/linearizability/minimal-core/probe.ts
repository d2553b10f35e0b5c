import type { Budget } from "../../contracts/checker.ts";
import type { FastPath } from "../../contracts/fast-path.ts";
import type { Model } from "../../contracts/model.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { registerRules } from "../../models/shared/register-rules.ts";
import { replay } from "../replay.ts";
import { WingGongSearch } from "../search/wing-gong-search.ts";
import { placeOf, Relaxation } from "./relax.ts";
import { SupplySearch } from "./supply-search.ts";

// Used to shrink a violation of linearizability to a core. A place is an operation's position in the partition. The kept
// operations stay as recorded. All others are relaxed: observers are dropped, and mutations become optional.

/** The step limit of one probe. A probe that exceeds it is abandoned and proves nothing. */
const probeStepsMax = 20_000;
/** How many of the latest sets without an order are compared with a new set. */
const refutedMax = 256;
/** The limits of `SupplySearch`, which is recursive and has a bit for each value. */
const supplyMax = { operations: 256, values: 16 };

/** The result of probing a set of kept places. */
export type Probed = {
  /** No order of the relaxed history exists: the set contains a core. */
  readonly isInvalid: boolean;
  /** Returns the places in a valid order; null if there is none, or the probe was abandoned. */
  readonly order: (() => readonly number[]) | null;
};

const unproven: Probed = { isInvalid: false, order: null };
const refuted: Probed = { isInvalid: true, order: null };

/**
 * Tests whether the history still has no order when only a given set of places is kept. Costs are counted, not timed: one unit
 * is one operation of a relaxed history or one search step.
 */
export class Probe {
  readonly model: Model;
  readonly relaxation: Relaxation;
  cost = 0;
  /** The smallest probed set of places that has no order. */
  smallest: readonly number[] | null = null;
  readonly #budget: Budget;
  readonly #known = new Map<string, Probed>();
  /** The probed sets that have no order, as bits. */
  readonly #refuted: (readonly number[])[] = [];
  readonly #costMax: number;
  #decideFast: ReturnType<FastPath["prepare"]> | undefined;
  #supply: SupplySearch | null;
  #search: WingGongSearch | null = null;

  constructor(
    model: Model,
    operations: Operations,
    rows: Int32Array,
    budget: Budget,
    costMax: number,
    areOthersTimely = false,
  ) {
    this.model = model;
    this.relaxation = new Relaxation(model, operations, rows, areOthersTimely, budget.shouldStop);
    this.#budget = budget;
    this.#costMax = costMax;
    const own = this.relaxation.operations;
    const isSmall = own.count <= supplyMax.operations && own.values.count <= supplyMax.values;
    const isSuited = model.rules === registerRules && isSmall && !areOthersTimely;
    const ruleOf = isSuited ? registerRules.prepare(own) : null;
    this.#supply = ruleOf && new SupplySearch(own, ruleOf);
  }

  /** Whether the budget is used up, so that every further probe returns "not proven". */
  get isSpent(): boolean {
    return this.cost > this.#costMax || this.#budget.shouldStop();
  }

  ask(kept: readonly number[]): Probed {
    const bits = bitsOf(kept);
    const name = nameOf(bits);
    const known = this.#known.get(name);
    if (known !== undefined) return known;
    if (this.isSpent) return unproven;
    if (this.#holdsRefuted(bits)) {
      this.cost += kept.length + 1;
      return refuted;
    }
    const probed = this.#bySupply(kept) ?? this.#decide(this.relaxation.choose(kept));
    this.#known.set(name, probed);
    if (!probed.isInvalid) return probed;
    this.#refuted.push(bits);
    if (kept.length < (this.smallest?.length ?? Infinity)) this.smallest = kept;
    return probed;
  }

  /** Keeping more operations never brings an order back. */
  #holdsRefuted(bits: readonly number[]): boolean {
    const first = Math.max(0, this.#refuted.length - refutedMax);
    for (let at = this.#refuted.length - 1; at >= first; at--) {
      if (isSubset(this.#refuted[at] ?? [], bits)) return true;
    }
    return false;
  }

  #bySupply(kept: readonly number[]): Probed | null {
    const { outcome } = this.relaxation.operations;
    if (!this.#supply || kept.some((place) => (outcome[place] ?? 0) >= outcomes.maybe)) return null;
    const stepsMax = Math.min(probeStepsMax, this.#budget.stepsMax);
    const order = this.#supply.order(kept, stepsMax);
    // The other engines cope better with a history that exhausts this one, and keep their whole budget.
    if (this.#supply.stepsLeft < 0) {
      this.#supply = null;
      return null;
    }
    this.cost += kept.length + 1 + stepsMax - this.#supply.stepsLeft;
    return order === null ? refuted : { isInvalid: false, order: () => order };
  }

  #decide(rows: Int32Array): Probed {
    this.cost += rows.length + 1;
    if (rows.length === 0) return this.#ordered(() => []);
    return this.#byFastPath(rows) ?? this.#byReplay(rows) ?? this.#bySearch(rows);
  }

  #byFastPath(rows: Int32Array): Probed | null {
    const { fastPath } = this.model;
    if (fastPath === undefined || rows.length < (fastPath.rowsMin ?? 0)) return null;
    this.#decideFast ??= fastPath.prepare(this.relaxation.variants);
    // A witness is computed later, from the rows.
    const decision = this.#decideFast(rows.slice());
    if (decision === null) return null;
    if (decision.verdict === "invalid") return refuted;
    return this.#ordered(() => [...decision.witness()]);
  }

  #byReplay(rows: Int32Array): Probed | null {
    const passed = replay(this.model, this.relaxation.variants, rows, this.#budget.shouldStop);
    if (passed === null) return null;
    this.cost += passed;
    const order = [...rows];
    return passed < rows.length ? refuted : this.#ordered(() => order);
  }

  #bySearch(rows: Int32Array): Probed {
    const { shouldStop, configurationsMax, stepsMax } = this.#budget;
    this.#search ??= new WingGongSearch(this.model, this.relaxation.variants);
    const search = this.#search;
    if (!search.load(rows, shouldStop)) return unproven;
    const before = search.steps;
    const result = search.advance(Math.min(probeStepsMax, stepsMax), configurationsMax, shouldStop);
    this.cost += search.steps - before;
    // Its buffers would count against the memory limit of every later probe.
    if (result === "full") this.#search = null;
    if (result !== "valid") return result === "invalid" ? refuted : unproven;
    const order: number[] = [];
    for (const at of search.witness) order.push(rows[at] ?? 0);
    return this.#ordered(() => order);
  }

  #ordered(witness: () => readonly number[]): Probed {
    const order = (): number[] => {
      const rows = witness();
      this.cost += rows.length;
      return rows.map(placeOf);
    };
    return { isInvalid: false, order };
  }
}

/** One bit for each place, in words of 16 bits so that each word is also a character. */
function bitsOf(places: readonly number[]): number[] {
  const words: number[] = [];
  for (const place of places) {
    while (words.length <= place >> 4) words.push(0);
    words[place >> 4] = (words[place >> 4] ?? 0) | (1 << (place & 15));
  }
  return words;
}

function nameOf(bits: readonly number[]): string {
  let name = "";
  for (const word of bits) name += String.fromCharCode(word);
  return name;
}

function isSubset(some: readonly number[], all: readonly number[]): boolean {
  if (some.length > all.length) return false;
  for (let at = some.length - 1; at >= 0; at--) {
    if (((some[at] ?? 0) & ~(all[at] ?? 0)) !== 0) return false;
  }
  return true;
}
