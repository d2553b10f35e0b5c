// Recognizes a partial write in a trial of `explore`. A batch that fails between two commits leaves some fields as they were, and
// others as it wrote them. Each point of failure leaves another state, but all have one cause and get one name. The legal states
// are those that the calls leave without a race or a fault. A gap is a row that lacks a field.
import type { ObservedTrial } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import {
  fieldOf,
  isItem,
  isWithin,
  type Location,
  parentOf,
  placeAt,
  placesWithin,
  type State,
  valuesAt,
} from "../normalize/places.ts";
import { aList, anObject, countOf, numberOf, textOf, type Values } from "../normalize/values.ts";
import type { LabelledDifference } from "./labels.ts";
import { originalOf } from "./result-names.ts";
import type { RuleContext } from "./rule-context.ts";

/** The operation that got an error. If two did, the state does not say which one is incomplete. */
export function failedOperation({ trial, pair, plan }: RuleContext): string | undefined {
  const [failed, other] = new Set(
    trial.calls.flatMap(({ outcome, slot }) => (outcome === "error" ? pair.operations[slot] : [])),
  );
  return failed && !other ? originalOf(failed, plan) : undefined;
}

/** Whether the trial is as in one of the `legal` states at this place, or between them. */
export function isHalfway(difference: LabelledDifference, legal: readonly RuleContext[]): boolean {
  const { trial, learned } = legal[0] as RuleContext;
  const { read, path, label } = difference;
  if (label === "lost" || trial.reads[read]?.isStrict) return false;
  const overlaps = (one: Location) => isWithin(one, difference) || isWithin(difference, one);
  if (
    legal.some(({ nearest, differences }) => nearest.state.has(read) && !differences.some(overlaps))
  )
    return true;
  if (path[0] !== ".body" || !legal.every(({ nearest }) => hasOwnerOf(difference, nearest, trial)))
    return false;
  const states = legal.map(({ nearest }) => nearest.state);
  const isInRange = (place: Location, measure: (values: Values) => number) => {
    const [own, others] = [
      measure(valuesAt(trial.state, place)),
      states.map((one) => measure(valuesAt(one, place))),
    ];
    return Math.min(...others) <= own && own <= Math.max(...others);
  };
  if (!isList(difference) && rowsIn(trial.state, difference) < 2)
    return !Number.isNaN(numberOf(difference.observed)) && isInRange(difference, amountOf);
  if (!isOptional(states, difference) && hasNewGaps(difference, trial.state, states)) return false;
  // Items without unique values share a place, so each of their values is counted.
  return [trial.state, ...states]
    .flatMap((state) => placesWithin(state, difference))
    .every((place) =>
      learned.varying.has(fieldOf(place))
        ? isInRange(place, ({ length }) => length)
        : place.values.every((value) => isInRange(place, (all) => countOf(all, value))),
    );
}

/** Whether more rows lack a field than in any legal state. If the field is optional, each new row may lack it too. */
export function hasNewGaps(field: Difference, state: State, legal: readonly State[]): boolean {
  const excusedBy = (one: State) =>
    isOptional(legal, field) ? Math.max(0, rowsIn(state, field) - rowsIn(one, field)) : 0;
  const isColumn = !isList(field) && rowsIn(state, field) > 1;
  return (
    isColumn && legal.every((one) => gapsIn(state, field) > gapsIn(one, field) + excusedBy(one))
  );
}

/** In SQL, the sum of no rows is null. */
function amountOf(values: Values): number {
  return textOf(values) === "null" ? 0 : numberOf(values);
}

function isList(difference: Difference): boolean {
  return isItem(difference) || textOf(difference.observed) === aList.text;
}

function isOptional(legal: readonly State[], field: Location): boolean {
  return legal.some((one) => gapsIn(one, field) > 0);
}

function gapsIn(state: State, field: Location): number {
  return rowsIn(state, field) - valuesAt(state, field).length;
}

function rowsIn(state: State, field: Location): number {
  return valuesAt(state, parentOf(field)).length;
}

/** Whether a control has the object or the list that a difference is in. An object may omit a list that is empty. */
function hasOwnerOf(
  difference: Difference,
  { state, reads }: ObservedTrial,
  trial: ObservedTrial,
): boolean {
  if (placeAt(state, parentOf(difference))) return true;
  const [old, own] = [state, trial.state].map((one) =>
    placeAt(one, parentOf(parentOf(difference))),
  );
  const isObject = old && textOf(old.values) === anObject.text && !reads[difference.read]?.isError;
  if (!isItem(difference) || !isObject) return false;
  return [...(own?.parts ?? [])].every(
    ([name, { values }]) => old.parts.has(name) || textOf(values) === aList.text,
  );
}
