// Decides whether a trial of `explore` has lost data. Work that stops halfway may mix the legal states, which are those of the
// controls (trials without a race or a fault), but it must not lose what all of them have. A datum is a mark, which is the
// placeholder of a unique value such as `‹edit.title›`, or else a field with its value, such as `state="paid"`.
import { isRefused, type ObservedTrial } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import {
  dataOf,
  fieldOf,
  isItem,
  type Located,
  placesIn,
  placesWithin,
  type State,
  valuesAt,
} from "../normalize/places.ts";
import { isContainer, textOf } from "../normalize/values.ts";
import { type Losses, once, type PairContext } from "./rule-context.ts";

/** The datum of a read that finds its object, which may have no other comparable value. */
const presence = "(present)";

export function lossesIn(
  trial: ObservedTrial,
  controls: readonly ObservedTrial[],
  pairContext: PairContext,
): Losses {
  const own = once(() => dataByField(trial, pairContext));
  const shown = once(() => new Set([...own().values()].flat()));
  /** For each control, by field: the data that the trial lacks there. */
  const absent = once(() =>
    controls.map((one) => {
      const state = new Map([...one.state].filter(([read]) => trial.state.has(read)));
      return absentFrom(dataByField({ ...one, state }, pairContext), own());
    }),
  );
  const everywhere = once(() => absent().map((one) => new Set([...one.values()].flat())));
  const isInNone = (datum: string) => everywhere().every((all) => all.has(datum));
  const missingIn = ({ read, path }: Difference, nearest: State) =>
    placesWithin(nearest, { read, path: isRefused(trial, read) ? [] : path }).flatMap((place) =>
      dataIn(place, pairContext)
        .filter((datum) => absent().some((one) => one.get(fieldOf(place))?.includes(datum)))
        .filter(isInNone)
        .map((datum) => ({ place, datum, isShown: shown().has(datum) })),
    );
  return {
    shows: (mark) => shown().has(mark),
    isLost: (difference, nearest) =>
      lacksOldItem(difference, trial, controls, pairContext) ||
      missingIn(difference, nearest).some(
        ({ place, datum, isShown }) =>
          datum.startsWith("‹") &&
          (!isShown || absent().every((one) => one.get(fieldOf(place))?.includes(datum))),
      ),
    // Another row with the same value is no sign of an item without a unique value.
    isInNeither: (difference, nearest, unlessShown) =>
      missingIn(difference, nearest).some(
        ({ place, isShown }) => !unlessShown || !isShown || place.path.slice(-2).includes("[]"),
      ),
  };
}

/** Whether an item is missing that all controls have alike. In a missing object, an item with a varying field may be generated. */
function lacksOldItem(
  difference: Difference,
  trial: ObservedTrial,
  controls: readonly ObservedTrial[],
  { learned: { varying } }: PairContext,
): boolean {
  const first = controls[0]?.state ?? new Map();
  return placesWithin(first, difference).some(
    (place, depth) =>
      isItem(place) &&
      valuesAt(trial.state, place).length < place.values.length &&
      controls.every(({ state }) => textOf(valuesAt(state, place)) === textOf(place.values)) &&
      (depth === 0 || !placesWithin(first, place).some((one) => varying.has(fieldOf(one)))),
  );
}

function dataIn(place: Located, { isExempt, isIgnored }: PairContext): string[] {
  const { read, path, values } = place;
  if (path.length === 0) return [presence];
  const counted = values.filter(
    (one) => one.marks[0] || !(isContainer(one) || one.type === "null" || isExempt(place)),
  );
  const mayBeMissing = counted[0] && isIgnored({ read, path, expected: counted, observed: [] });
  return mayBeMissing ? [] : dataOf(place, counted);
}

function dataByField(one: ObservedTrial, pairContext: PairContext): Map<string, string[]> {
  // An error may repeat the name of what is lost, but the record of a failed job still has its data.
  const isData = (place: Located) =>
    !isRefused(one, place.read) ||
    (place.path.length > 0 &&
      pairContext.learned.controls.some(
        (control) => !isRefused(control, place.read) && valuesAt(control.state, place)[0],
      ));
  const fields = [...Map.groupBy(placesIn(one.state).filter(isData), fieldOf)];
  return new Map(
    fields.map(([field, all]) => [field, all.flatMap((one) => dataIn(one, pairContext))]),
  );
}

function absentFrom(
  due: ReadonlyMap<string, readonly string[]>,
  seen: ReadonlyMap<string, readonly string[]>,
): Map<string, string[]> {
  return new Map(
    [...due].map(([field, data]) => {
      const left = Map.groupBy(seen.get(field) ?? [], (datum) => datum);
      return [field, data.filter((datum) => left.get(datum)?.pop() === undefined)];
    }),
  );
}
