// Two atomic calls that race can still leave a state that no control (the same calls, one after the other) has. For example, each
// edit starts a job that indexes the current title. After two quick edits, both jobs index the second title. `explore` reports
// such a state as undecided rather than as a finding.
import type { ObservedTrial } from "../compare/controls.ts";
import { type Difference, growthOf } from "../compare/differences.ts";
import { placeholdersIn } from "../lines.ts";
import {
  dataOf,
  fieldOf,
  isInList,
  isItem,
  type Location,
  type Place,
  placeAt,
  placesIn,
} from "../normalize/places.ts";
import { lacking } from "../normalize/values.ts";
import type { RuleContext } from "./rule-context.ts";

/** Whether lists differ only in having the object's final state, where a control has the state between the two calls. */
export function showsLaterState(
  all: readonly Difference[],
  { trial, learned }: RuleContext,
): boolean {
  if (!all.every(isInList)) return false;
  const { controls } = learned;
  const current = new Set(plainData(trial));
  const overwritten = new Set(controls.flatMap(plainData).filter((one) => !current.has(one)));
  const places = controls.flatMap(({ state }) => placesIn(state));

  // A job may also handle both calls at once, so that the entry with the state between them is missing.
  function isPastState(entry: Difference): boolean {
    const hasChanged = ([key, { values }]: [string, Place]) =>
      key !== ".id" &&
      new Set(values.map(({ text }) => text)).size > 1 &&
      dataOf({ ...entry, path: [key] }, values).some((datum) => current.has(datum));
    const extendsIt = (other: Location) =>
      fieldOf(other) === fieldOf(entry) &&
      keyOf(other).length > keyOf(entry).length &&
      keyOf(entry).every((mark) => keyOf(other).includes(mark));
    return (
      keyOf(entry).some((mark) => overwritten.has(mark)) ||
      controls.some(({ state }) => [...(placeAt(state, entry)?.parts ?? [])].some(hasChanged)) ||
      places.some(extendsIt)
    );
  }

  function isLater(one: Difference, growth: number): boolean {
    if (growthOf(one) < 0) return isItem(one) && (growth === 0 || isPastState(one));
    const added = growthOf(one) > 0 ? keyOf(one) : dataOf(one, lacking(one.observed, one.expected));
    return growth <= 0 && added.length > 0 && added.every((datum) => current.has(datum));
  }

  return [...Map.groupBy(all, fieldOf).values()].every((same) => {
    const growth = same.reduce((sum, one) => sum + growthOf(one), 0);
    return same.every((one) => isLater(one, growth));
  });
}

/** The unique values that identify a list item, as placeholders such as `‹edit.title›`. */
function keyOf({ path }: Location): string[] {
  return placeholdersIn(path.at(-1) ?? "");
}

/** The data outside all lists. */
function plainData({ state }: ObservedTrial): string[] {
  return placesIn(state).flatMap((one) => (isInList(one) ? [] : dataOf(one, one.values)));
}
