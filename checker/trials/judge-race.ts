// Two atomic calls can still leave a state that no control has. Such a race is undecided.
import { groupBy } from "../base/group-by.ts";
import type { Learned, Observed } from "./controls.ts";
import { isItem, type Judge, mayBeHarmless } from "./damage.ts";
import { placeholdersIn } from "./lines.ts";
import {
  type Difference,
  fieldOf,
  type Location,
  lacking,
  type Place,
  placesIn,
} from "./states.ts";

export function raceJudge({ orders }: Learned): Judge {
  return (trial, _nearest, wrong) => {
    const certain = wrong.filter((one) => !mayBeHarmless(one));
    if (wrong.length === 0) return { wrong };
    const controls = [...orders.values()].map(([one]) => one);
    const excuse =
      certain.length === 0
        ? "a correct application may do that too"
        : showsLaterState(certain, trial, controls) &&
          "a background job may have seen only the later call";
    if (!excuse) return { wrong };
    return { wrong, doubt: `${excuse}. If it is harmless, add the field to \`explore.ignore\`` };
  };
}

/**
 * Whether the lists differ only in having the object's final state, where a control has the state between the two calls. For
 * example, each edit starts a job that indexes the current title. After two quick edits, both jobs index the second title.
 */
function showsLaterState(
  wrong: readonly Difference[],
  trial: Observed,
  controls: readonly Observed[],
): boolean {
  if (!wrong.every(isInList)) return false;
  const current = new Set(plainValues(trial));
  const overwritten = new Set(controls.flatMap(plainValues).filter((one) => !current.has(one)));
  const keyOf = ({ path }: Pick<Difference, "path">) => placeholdersIn(path.at(-1) ?? "");
  const growthOf = ({ expected, observed }: Difference) => observed.length - expected.length;
  const places = controls.flatMap(({ state }) => [...placesIn(state)]);

  // A job may also handle both calls at once, so that the entry with the state between them is missing.
  function isPastState(entry: Difference): boolean {
    const own = places.filter(
      ({ read, path }) => read === entry.read && path.join() === entry.path.join(),
    );
    const hasChanged = ([name, { values }]: [string, Place]) =>
      name !== ".id" &&
      new Set(values).size > 1 &&
      valuesAt([name], values).some((value) => current.has(value));
    const extendsIt = (other: Location) =>
      fieldOf(other) === fieldOf(entry) &&
      keyOf(other).length > keyOf(entry).length &&
      keyOf(entry).every((value) => keyOf(other).includes(value));
    return (
      keyOf(entry).some((value) => overwritten.has(value)) ||
      own.some(({ parts }) => [...parts].some(hasChanged)) ||
      places.some(extendsIt)
    );
  }

  return [...groupBy(wrong, fieldOf).values()].every((same) => {
    const growth = same.reduce((sum, one) => sum + growthOf(one), 0);
    return same.every((one) => {
      if (growthOf(one) < 0) return isItem(one) && (growth === 0 || isPastState(one));
      const added =
        growthOf(one) > 0 ? keyOf(one) : valuesAt(one.path, lacking(one.observed, one.expected));
      return growth <= 0 && added.length > 0 && added.every((value) => current.has(value));
    });
  });
}

function isInList({ path }: Pick<Difference, "path">): boolean {
  return path.some((key) => key.startsWith("["));
}

/** The values outside all lists. */
function plainValues({ state }: Observed): string[] {
  return [...placesIn(state)].flatMap((one) =>
    isInList(one) ? [] : valuesAt(one.path, one.values),
  );
}

/** A placeholder is the same value wherever it is. Any other value is so only under the same name. */
function valuesAt(path: readonly string[], values: readonly string[]): string[] {
  return values.flatMap((text) =>
    placeholdersIn(text)[0] ? placeholdersIn(text) : `${path.at(-1)}=${text}`,
  );
}
