import type { Budget } from "../../contracts/checker.ts";

/** The number of steps between two calls of `shouldStop`. */
const stepsUnasked = 4096;

/** Counts the steps of a search against a budget, and against a built-in cap because the budget may have no limit. */
export class Allowance {
  /** Once this is true, a search that found nothing proves nothing. */
  isSpent: boolean = false;
  #left: number;
  #askAt: number;
  readonly #budget: Budget;

  constructor(budget: Budget, cap: number) {
    this.#budget = budget;
    this.#left = Math.min(budget.stepsMax, cap);
    this.#askAt = this.#left - stepsUnasked;
  }

  /** Whether the search may take these steps. */
  spend(steps: number): boolean {
    this.#left -= steps;
    if (this.#left < this.#askAt) {
      this.#askAt = this.#left - stepsUnasked;
      this.isSpent ||= this.#budget.shouldStop();
    }
    this.isSpent ||= this.#left < 0;
    return !this.isSpent;
  }
}
