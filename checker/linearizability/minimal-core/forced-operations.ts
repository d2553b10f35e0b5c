import { countWhile } from "../../base/numbers.ts";
import type { Model } from "../../contracts/model.ts";
import type { Operation } from "../../history/operation.ts";
import type { Relaxation } from "./relax.ts";

/**
 * An order of a relaxed history (one in which some operations were made optional), with the earliest moments at which its
 * operations can take effect. The search for a smaller core uses it to see which of those also fit as recorded, without a new
 * search. A place is an operation's position in the partition.
 */
export class Timeline {
  readonly #model: Model;
  /** `states[i]` holds from `times[i]` to `times[i + 1]`; the first from the beginning. */
  readonly #states: unknown[];
  readonly #times = [-Infinity];
  readonly #stepOf: (number | undefined)[] = [];

  constructor(model: Model, relaxation: Relaxation, order: Iterable<number>) {
    this.#model = model;
    let state = model.init();
    let time = -Infinity;
    this.#states = [state];
    for (const place of order) {
      const operation = relaxation.at(place);
      // An operation that was relaxed in this order is legal either as recorded or as one that did nothing.
      const next = model.step(state, operation);
      state = next === undefined ? model.step(state, relaxed(operation)) : next;
      time = Math.max(time, operation.call);
      this.#states.push(state);
      this.#times.push(time);
      this.#stepOf[place] = this.#times.length - 1;
    }
  }

  /** Whether the operation can have its recorded outcome in this order without moving any other operation. */
  fulfils(operation: Operation, place: number, isObserver: boolean): boolean {
    const allows = (state: unknown): boolean => this.#model.step(state, operation) !== undefined;
    if (isObserver) return this.between(operation).some(allows);
    const step = this.#stepOf[place];
    if (step === undefined) {
      return operation.outcome === "maybe" && this.#model.maybeIsEvaluated !== true;
    }
    if ((this.#times[step] ?? Infinity) > operation.return) return false;
    const next = this.#model.step(this.#states[step - 1], operation);
    if (next === undefined) return false;
    const after = this.#states[step];
    return next === after || this.#model.key(next) === this.#model.key(after);
  }

  /** The states that the order passes through between call and return. */
  between({ call, return: end }: Operation): unknown[] {
    const low = countWhile(this.#times.length - 1, (at) => (this.#times[at + 1] ?? 0) < call);
    let last = low;
    while ((this.#times[last + 1] ?? Infinity) <= end) last++;
    return this.#states.slice(low, last + 1);
  }
}

function relaxed({ error: _, ...operation }: Operation): Operation {
  return { ...operation, outcome: "open", return: Infinity };
}
