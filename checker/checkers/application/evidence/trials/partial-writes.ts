// A batch that fails between two commits leaves some fields as they were, and others as it wrote them. Each point of failure
// leaves another state, but all have one cause.
import type { Learned, Observed } from "./controls.ts";
import { isItem } from "./damage.ts";
import type { PlannedPair } from "./lines.ts";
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
    const isList = isItem(one) || one.observed.join() === "[…]";
    const name = one.path.at(-1) ?? "";
    const isColumn = !isList && one.observed.length > 1;
    if (!legal.every(({ nearest }) => hasOwnerOf(one, nearest, state))) return false;
    if (isColumn && hasNewGaps(state, states, one)) return false;
    if (!isList && !isColumn)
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

/** Undefined unless only numbers are left, and each lies between its values in the legal states. Their names say nothing. */
export function progressDoubt(
  beyond: readonly Difference[],
  trial: Observed,
  legal: readonly Compared[],
): string | undefined {
  const isInRange = rangeTest(trial, legal);
  const mayCount = (one: Difference) =>
    !trial.reads[one.read]?.isStrict && one.path[0] === ".body" && isInRange(one, amountOf);
  if (!beyond[0] || !beyond.every(mayCount)) return undefined;
  return `${pathText(beyond[0].path)} may count the progress of the partial write. If it does, add that field's name to \`explore.accept\``;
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

/** Whether more rows lack a field than in any legal state. If the field is optional, each new row may lack it too. */
function hasNewGaps(state: State, legal: readonly State[], { read, path }: Location): boolean {
  const countIn = (one: State, at: readonly string[]) => placeAt(one, read, at)?.values.length ?? 0;
  const rowsIn = (one: State) => countIn(one, path.slice(0, -1));
  const gapsIn = (one: State) => rowsIn(one) - countIn(one, path);
  const isOptional = legal.some((one) => gapsIn(one) > 0);
  const excusedBy = (one: State) => (isOptional ? Math.max(0, rowsIn(state) - rowsIn(one)) : 0);
  return legal.every((one) => gapsIn(state) > gapsIn(one) + excusedBy(one));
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
