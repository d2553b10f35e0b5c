// A batch that fails between two commits leaves some fields as they were, and others as it wrote them. Each point of failure
// leaves another state, but all have one cause.
import type { Learned, Observed } from "./controls.ts";
import { isItem } from "./damage.ts";
import { type PlannedPair, placeholdersIn } from "./lines.ts";
import { lossesIn } from "./losses.ts";
import {
  type Difference,
  fieldOf,
  isWithin,
  type Location,
  nameOf,
  numberIn,
  type Place,
  pathText,
  placeAt,
  placesWithin,
  type State,
} from "./states.ts";

/** The differences from one legal state, before and after the judge. */
type Compared = Readonly<Record<"all" | "wrong", readonly Difference[]>> & {
  readonly nearest: Observed;
};

const totalName = /total|(?<!ac|dis)count|sum|size|length|amount|balance|quantity|^\.num(?!ber$)/i;

/** The entry of `explore.accept` that allows such states. */
export function partialRule(f: string): string {
  return `${f}=partial`;
}

/** The operation that got an error. If two did, the state does not say which one is incomplete. */
export function failedOperation(
  { calls }: Observed,
  { operations }: PlannedPair,
): string | undefined {
  const [failed, other] = new Set(
    calls.flatMap(({ outcome, slot }) => (outcome === "error" ? operations[slot] : [])),
  );
  return other === undefined ? failed : undefined;
}

/** The differences that no partial write explains. */
export function beyondPartialWrite(
  trial: Observed,
  legal: readonly Compared[],
  { varying }: Learned,
  accept: readonly string[],
): Difference[] {
  const { reads, state } = trial;
  const states = legal.map(({ nearest }) => nearest.state);
  const isAsInSomeState = (one: Difference) =>
    legal.some(
      ({ nearest, all, wrong }) =>
        nearest.state.has(one.read) && ![...all, ...wrong].some((each) => overlaps(one, each)),
    );
  const isInRange = rangeTest(trial, legal);
  const isHalfway = (one: Difference): boolean => {
    const name = one.path.at(-1) ?? "";
    if (!legal.every(({ nearest }) => hasOwnerOf(one, nearest, state))) return false;
    if (isColumn(one) && hasNewGaps(state, states, one)) return false;
    if (!isList(one) && !isColumn(one))
      return (totalName.test(name) || accept.includes(nameOf(one))) && isInRange(one, amountOf);
    // Items without unique values share a place, so each of their values is counted.
    return [state, ...states]
      .flatMap((each) => placesWithin(each, one))
      .every((place) =>
        varying.has(fieldOf(place))
          ? isInRange(place, (all) => all.length)
          : place.values.every((text) =>
              isInRange(place, (all) => all.filter((each) => each === text).length),
            ),
      );
  };
  const { isGone, isUnlisted } = lossesIn(
    trial,
    legal.map(({ nearest }) => nearest),
  );
  return legal.flatMap(({ nearest, wrong }) =>
    wrong.filter(
      (one) =>
        reads[one.read]?.isStrict ||
        !(isAsInSomeState(one) || isHalfway(one)) ||
        isGone(nearest, one) ||
        isUnlisted(nearest, one),
    ),
  );
}

/** Undefined unless a partial write may explain each difference that `beyondPartialWrite` left. */
export function partialWriteDoubt(
  beyond: readonly Difference[],
  trial: Observed,
  legal: readonly Compared[],
): string | undefined {
  const isInRange = rangeTest(trial, legal);
  const states = legal.map(({ nearest }) => nearest.state);
  const doubts = beyond.map((one) => {
    const { read, path, observed } = one;
    if (trial.reads[read]?.isStrict || path[0] !== ".body") return undefined;
    // The name of such a number says nothing.
    if (isInRange(one, amountOf))
      return `${pathText(path)} may count the progress of the partial write. If it does, add that field's name to \`explore.accept\``;
    const known = states.flatMap((each) => placeAt(each, read, path)?.values ?? []);
    const mayBeCleared =
      !isList(one) &&
      rowsIn(trial.state, one) > 1 &&
      isOptional(states, one) &&
      hasNewGaps(trial.state, states, one) &&
      observed.every((text) => known.includes(text) && !placeholdersIn(text)[0]);
    return mayBeCleared
      ? `more items lack ${pathText(path)} than in any control. If the operation clears it in some items and sets it in others, add it to \`explore.ignore\``
      : undefined;
  });
  return doubts.includes(undefined) ? undefined : doubts[0];
}

/** Returns whether the trial's measure of a place is within the range of the legal states. */
function rangeTest(trial: Observed, legal: readonly Compared[]) {
  return (
    { read, path }: Location,
    measure: (values: Place["values"], isTrial: boolean) => number,
  ): boolean => {
    const [own = 0, ...others] = [trial, ...legal.map(({ nearest }) => nearest)].map(({ state }) =>
      measure(placeAt(state, read, path)?.values ?? [], state === trial.state),
    );
    return Math.min(...others) <= own && own <= Math.max(...others);
  };
}

/** In SQL, the sum of no rows is null. A trial with that value is no progress, though. */
function amountOf(values: Place["values"], isTrial: boolean): number {
  return values.join() === "null" && !isTrial ? 0 : numberIn(values.join() || "NaN");
}

function isList(difference: Difference): boolean {
  return isItem(difference) || difference.observed.join() === "[…]";
}

/** A field of several rows that share a place. */
function isColumn(difference: Difference): boolean {
  return !isList(difference) && difference.observed.length > 1;
}

/** Whether more rows lack a field than in any legal state. If the field is optional, each new row may lack it too. */
function hasNewGaps(state: State, legal: readonly State[], field: Location): boolean {
  const excusedBy = (one: State) =>
    isOptional(legal, field) ? Math.max(0, rowsIn(state, field) - rowsIn(one, field)) : 0;
  return legal.every((one) => gapsIn(state, field) > gapsIn(one, field) + excusedBy(one));
}

function isOptional(legal: readonly State[], field: Location): boolean {
  return legal.some((one) => gapsIn(one, field) > 0);
}

function gapsIn(state: State, field: Location): number {
  return rowsIn(state, field) - (placeAt(state, field.read, field.path)?.values.length ?? 0);
}

function rowsIn(state: State, { read, path }: Location): number {
  return placeAt(state, read, path.slice(0, -1))?.values.length ?? 0;
}

/** Whether a control has the object or the list that a difference is in. An object may omit a list that is empty. */
function hasOwnerOf(difference: Difference, { state, reads }: Observed, seen: State): boolean {
  const { read, path } = difference;
  if (placeAt(state, read, path.slice(0, -1))) return true;
  const [old, own] = [state, seen].map((one) => placeAt(one, read, path.slice(0, -2)));
  if (!isItem(difference) || reads[read]?.isError || old?.values.join() !== "{…}") return false;
  return [...(own?.parts ?? [])].every(
    ([name, { values }]) => old.parts.has(name) || values.join() === "[…]",
  );
}

function overlaps(one: Location, other: Location): boolean {
  return isWithin(one, other) || isWithin(other, one);
}
