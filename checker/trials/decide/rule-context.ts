// What the rules of `table.ts` may look at when they decide a difference between a trial of `explore` and a legal state. A pair
// is two actors that race, or one operation with faults (a `sweep`). Its controls give the legal states: they run the actors one
// after the other without a fault. The order `0` runs only the first actor, and the empty order runs none.
import type { IsIgnored } from "../compare/compare-states.ts";
import type { Controlled, ObservedTrial } from "../compare/controls.ts";
import { type Difference, differences } from "../compare/differences.ts";
import { fieldOf, type Location, nameOf, placesIn, type State } from "../normalize/places.ts";
import type { Values } from "../normalize/values.ts";

/** What all trials of a pair share. */
export type PairContext = Controlled & {
  readonly isIgnored: IsIgnored;
  readonly hasFault: boolean;
  /** The states without the first operation and with it. Empty if the pair has no such controls. */
  readonly before: State;
  readonly after: State;
  /** The places that the operation changes. */
  readonly effect: readonly Difference[];
  /** The values that any control has in the field of a place. */
  known(place: Location): Values;
  /** Whether the field varies, or the file accepts any value in it. */
  isExempt(place: Location): boolean;
};

/** Each takes one of the trial's differences from the state `nearest`. */
export type Losses = {
  /** It lacks something that every control has there, or a unique value that no read shows any more. */
  isLost(difference: Difference, nearest: State): boolean;
  /** It lacks something that has also left its other place. With `unlessShown`, a third place may make up for that. */
  isInNeither(difference: Difference, nearest: State, unlessShown: boolean): boolean;
  shows(mark: string): boolean;
};

/** One trial next to one of its legal states. */
export type RuleContext = PairContext & {
  readonly trial: ObservedTrial;
  readonly nearest: ObservedTrial;
  readonly differences: readonly Difference[];
  /** The values with which the application may have recorded a failure. */
  readonly failureSigns: readonly Difference[];
  readonly losses: Losses;
  /** The operation that got an error, if the trial only mixes the legal states. */
  readonly partial?: string | undefined;
  /** An acknowledgement may have been an error, and the trial would then be no finding. */
  readonly mayHaveFailed?: boolean;
};

export function pairContextOf(
  given: Pick<PairContext, "pair" | "plan" | "learned" | "isIgnored">,
): PairContext {
  const { orders, controls, varying } = given.learned;
  const hasFault = given.pair.kind === "sweep";
  const stateOf = (order: string): State => orders.get(order)?.[0].state ?? new Map();
  const [before, after] = [stateOf(""), stateOf("0")];
  const fields = once(() =>
    Map.groupBy(
      controls.flatMap(({ state }) => placesIn(state)),
      fieldOf,
    ),
  );
  // The name of a field accepts its values only after a fault.
  const { accept = [] } = hasFault ? given.plan : {};
  return {
    ...given,
    hasFault,
    before,
    after,
    effect: differences(before, after).filter((one) => !varying.has(fieldOf(one))),
    known: (place) =>
      fields()
        .get(fieldOf(place))
        ?.flatMap(({ values }) => values) ?? [],
    isExempt: (place) => varying.has(fieldOf(place)) || accept.includes(nameOf(place)),
  };
}

/** Most trials equal a legal state, and never need the result. */
export function once<Result extends object>(compute: () => Result): () => Result {
  let result: Result | undefined;
  return () => {
    result ??= compute();
    return result;
  };
}
