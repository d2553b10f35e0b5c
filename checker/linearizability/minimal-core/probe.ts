import type { Budget } from "../../contracts/checker.ts";
import type { Model } from "../../contracts/model.ts";
import type { Operations } from "../../history/operations.ts";
import { decide } from "../decide.ts";
import { Relaxation } from "./relax.ts";

/** The step limit of one probe. A probe that exceeds it is abandoned and proves nothing. */
const probeStepsMax = 20_000;

/** The result of probing a set of kept places. */
export type Probed = {
  /** No order of the relaxed history exists: the set contains a core. */
  readonly isInvalid: boolean;
  /** Returns the places in a valid order; null if there is none, or the probe was abandoned. */
  readonly order: (() => Int32Array) | null;
};

/**
 * Tests whether the history still has no order when only a given set of places is kept. Costs are counted, not timed: one unit
 * is one copied operation or one search step.
 */
export class Probe {
  readonly model: Model;
  readonly relaxation: Relaxation;
  cost = 0;
  /** The smallest probed set of places that has no order. */
  smallest: readonly number[] | null = null;
  readonly #budget: Budget;
  readonly #known = new Map<string, Probed>();
  readonly #costMax: number;

  constructor(
    model: Model,
    operations: Operations,
    rows: Int32Array,
    budget: Budget,
    costMax: number,
    areOthersTimely = false,
  ) {
    this.model = model;
    this.relaxation = new Relaxation(model, operations, rows, {
      shouldStop: budget.shouldStop,
      areOthersTimely,
    });
    this.#budget = budget;
    this.#costMax = costMax;
  }

  /** Whether the budget is used up, so that every further probe returns "not proven". */
  get isSpent(): boolean {
    return this.cost > this.#costMax || this.#budget.shouldStop();
  }

  ask(kept: readonly number[]): Probed {
    const name = [...kept].sort((a, b) => a - b).join();
    let probed = this.#known.get(name);
    if (probed === undefined) {
      if (this.isSpent) return { isInvalid: false, order: null };
      probed = this.#ask(kept);
      this.#known.set(name, probed);
    }
    return probed;
  }

  #ask(kept: readonly number[]): Probed {
    const { operations, places } = this.relaxation.keep(kept);
    const { shouldStop, configurationsMax, stepsMax } = this.#budget;
    const decision = decide(this.model, operations, {
      stepsMax: Math.min(probeStepsMax, stepsMax),
      configurationsMax,
      shouldStop,
    });
    this.cost += places.length + decision.steps + 1;
    const isInvalid = decision.verdict === "invalid";
    if (isInvalid && kept.length < (this.smallest?.length ?? Infinity)) this.smallest = kept;
    if (decision.verdict !== "valid") {
      return { isInvalid, order: null };
    }
    const order = (): Int32Array => {
      this.cost += places.length;
      const list = Array.from(decision.witnesses(), (rows) => [...rows]).flat();
      return Int32Array.from(list, (row) => places[row] ?? 0);
    };
    return { isInvalid: false, order };
  }
}
