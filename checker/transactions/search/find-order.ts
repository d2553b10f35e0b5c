import type { Budget } from "../../contracts/checker.ts";
import type { Transactions } from "../history/transactions.ts";
import { ChainRows } from "./chain-rows.ts";
import { Choices, type Clause } from "./choices.ts";
import { certain, EventOrder } from "./event-order.ts";
import { type Events, eventsOf, firstOrder } from "./events.ts";
import type { Footprint } from "./footprint.ts";
import type { Rules } from "./rules.ts";

// A member is a transaction that takes part in the search, and its events are its begin and its commit. A chain is a run of
// writes to one key whose order is known. Two chains overlap if the current order of the events puts neither before the other.

export type SearchLimits = Pick<Budget, "stepsMax" | "shouldStop">;

export type SearchResult =
  /** In the witness, `2 * row` is the begin of a transaction, and `2 * row + 1` is its commit. */
  | { readonly verdict: "valid"; readonly witness: Int32Array }
  /** `near` is a row that is probably close to the contradiction. */
  | { readonly verdict: "invalid"; readonly near: number }
  | { readonly verdict: "unknown" };

const stepsBetweenStops = 20_000;

/**
 * Searches for an order of the transactions that obeys the rules. One exists exactly if the chains of every key can be ordered
 * without a cycle. That problem is NP-complete (Papadimitriou 1979), but in real histories few chains overlap.
 */
export function findOrder(
  transactions: Transactions,
  footprint: Footprint,
  rules: Rules,
  limits: SearchLimits,
): SearchResult {
  const { rows } = footprint;
  const events = eventsOf(transactions, footprint, rules);
  const position = firstOrder(events);
  const end =
    typeof position === "number" ? position : new Search(footprint, events, position).run(limits);
  if (end === "unknown") return { verdict: end };
  if (typeof end === "number") return { verdict: "invalid", near: rows[end] ?? 0 };
  const slots = new Int32Array(2 * end.length).fill(-1);
  for (let member = 0; member < rows.length; member++) {
    const row = rows[member] as number;
    slots[2 * (end[member + events.beginOffset] as number)] = 2 * row;
    slots[2 * (end[member] as number) + 1] = 2 * row + 1;
  }
  let length = 0;
  for (let at = 0; at < slots.length; at++)
    if (slots[at] !== -1) slots[length++] = slots[at] as number;
  return { verdict: "valid", witness: slots.subarray(0, length) };
}

/** Orders overlapping chains, pair by pair. Each pair is a variable, and each of its literals is one of the two orders. */
class Search {
  readonly #events: Events;
  readonly #position: Int32Array;
  readonly #chains: ChainRows;
  readonly #chainCount: number;
  readonly #choices = new Choices();
  readonly #literalOfPair = new Map<number, number>();
  /** By literal: the chain that comes first. */
  readonly #firstOf: number[] = [];
  /** For each literal of the trail whose edges were added: the order's mark before that. */
  readonly #marks: number[] = [];

  constructor(footprint: Footprint, events: Events, position: Int32Array) {
    this.#events = events;
    this.#position = position;
    this.#chains = new ChainRows(footprint, events.beginOffset, position);
    this.#chainCount = footprint.first.length;
  }

  /** Returns the positions of the events, or a member near the contradiction. */
  run({ stepsMax, shouldStop }: SearchLimits): Int32Array | number | "unknown" {
    const [chains, choices] = [this.#chains, this.#choices];
    let overlap = chains.takeOverlap();
    if (overlap === null) return this.#position;
    const guide = this.#position.slice();
    const order = new EventOrder(this.#events.earlier, this.#position, (event) =>
      chains.onMove(event),
    );
    for (let stopAt = 0; overlap !== null; overlap = chains.takeOverlap()) {
      const [before, after] = overlap;
      this.#choose(order, before, after, guide);
      chains.requeue(after);
      do {
        const steps = order.steps + chains.steps + choices.steps;
        if (steps > stepsMax || (steps >= stopAt && shouldStop())) return "unknown";
        if (steps >= stopAt) stopAt = steps + stepsBetweenStops;
        const conflict = this.#applyNext(order);
        if (conflict === null) continue;
        if (choices.depth === 0) return chains.headOf(after);
        choices.backtrack(conflict);
        const [mark] = this.#marks.splice(choices.trail.length - 1);
        order.removeSince(mark as number);
      } while (this.#marks.length < choices.trail.length);
    }
    return this.#position;
  }

  /** Takes the only order that closes no cycle. Otherwise it guesses the first order, which works better than the current one. */
  #choose(order: EventOrder, before: number, after: number, guide: Int32Array): void {
    const kept = this.#literalOf(before, after);
    for (const literal of [kept, kept ^ 1]) {
      const reason = this.#refute(order, literal ^ 1);
      if (reason === null) continue;
      this.#choices.force(literal, reason);
      return;
    }
    const startOf = (chain: number): number => guide[this.#chains.headOf(chain)] as number;
    this.#choices.guess(startOf(before) < startOf(after) ? kept : kept ^ 1);
  }

  /** A clause that rules out the literal, if one of its edges would close a cycle. */
  #refute(order: EventOrder, literal: number): Clause | null {
    const edges = this.#edgesOf(literal);
    if (edges === null) return [literal ^ 1];
    for (let at = 0; at < edges.length; at += 2) {
      const cycle = order.findCycle(edges[at] as number, edges[at + 1] as number);
      if (cycle !== null) return notAll(literal, cycle);
    }
    return null;
  }

  /** Adds the edges of the next literal in the trail. Returns a false clause if that fails. */
  #applyNext(order: EventOrder): Clause | null {
    const literal = this.#choices.trail[this.#marks.length] as number;
    const label = this.#choices.depth === 0 ? certain : literal;
    this.#marks.push(order.mark);
    const edges = this.#edgesOf(literal);
    if (edges === null) return [literal ^ 1];
    for (let at = 0; at < edges.length; at += 2) {
      const cycle = order.add(edges[at] as number, edges[at + 1] as number, label);
      if (cycle !== null) return notAll(literal, cycle);
    }
    return this.#choices.propagate(literal);
  }

  /** Null if the literal puts a write before the initial state. */
  #edgesOf(literal: number): number[] | null {
    const after = this.#firstOf[literal ^ 1] as number;
    if (this.#chains.headOf(after) === -1) return null;
    return this.#chains.edgesOf(this.#firstOf[literal] as number, after);
  }

  #literalOf(before: number, after: number): number {
    if (before > after) return this.#literalOf(after, before) ^ 1;
    const pair = before * this.#chainCount + after;
    const known = this.#literalOfPair.get(pair);
    if (known !== undefined) return known;
    const literal = this.#choices.addVariable();
    this.#literalOfPair.set(pair, literal);
    this.#firstOf.push(before, after);
    return literal;
  }
}

function notAll(literal: number, others: readonly number[]): Clause {
  return [literal, ...others].map((one) => one ^ 1);
}
