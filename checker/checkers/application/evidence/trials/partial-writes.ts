// A batch that fails between two commits leaves some fields as they were, and others as it wrote them. Each point of failure
// leaves another state, but all have one cause.
import type { Learned, Observed } from "./controls.ts";
import { isItem } from "./damage.ts";
import { type PlannedPair, placeholdersIn } from "./lines.ts";
import {
  type Difference,
  fieldOf,
  isWithin,
  type Located,
  type Location,
  numberIn,
  type Place,
  placeAt,
  placesIn,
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
): Difference[] {
  const { reads, state } = trial;
  const states = legal.map(
    ({ nearest }) => new Map([...nearest.state].filter(([read]) => state.has(read))),
  );
  const isAsInSomeState = (one: Difference) =>
    legal.some(
      ({ nearest, all, wrong }) =>
        nearest.state.has(one.read) && ![...all, ...wrong].some((each) => overlaps(one, each)),
    );
  /** Whether the trial's measure of a place is within the range of the legal states. */
  const isInRange = ({ read, path }: Location, measure: (values: Place["values"]) => number) => {
    const [own = 0, ...others] = [state, ...states].map((one) =>
      measure(placeAt(one, read, path)?.values ?? []),
    );
    return Math.min(...others) <= own && own <= Math.max(...others);
  };
  const isHalfway = (one: Difference): boolean => {
    const isList = isItem(one) || one.observed.join() === "[…]";
    if (!legal.every(({ nearest }) => hasOwnerOf(one, nearest, state))) return false;
    if (!isList)
      return (
        totalName.test(one.path.at(-1) ?? "") &&
        isInRange(one, (values) => numberIn(values.join() || "NaN"))
      );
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
  // An error may repeat the name of what is lost.
  const workingIn = (one: Observed) =>
    new Map([...one.state].filter(([read]) => state.has(read) && !one.reads[read]?.isError));
  const lossTests = [
    lossTest(state, states),
    lossTest(
      workingIn(trial),
      legal.map(({ nearest }) => workingIn(nearest)),
    ),
  ];
  const isLost = (place: Located) => lossTests.some((test) => test(place));
  return legal.flatMap(({ nearest, wrong }) =>
    wrong.filter(
      (one) =>
        reads[one.read]?.isStrict ||
        !(isAsInSomeState(one) || isHalfway(one)) ||
        placesWithin(nearest.state, one).some(isLost),
    ),
  );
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

/** A move may stop halfway, but a unique value or an item that all legal states have must still be somewhere. */
function lossTest(state: State, legal: readonly State[]): (place: Located) => boolean {
  const [own = [], ...others] = [state, ...legal].map((one) => [...placesIn(one)]);
  const hasLess = (count: (places: Located[]) => number) =>
    others.every((one) => count(one) > count(own));
  const keyOf = ({ path }: Location) => placeholdersIn(path.at(-1) ?? "");
  const lacksItem = (key: string[]) =>
    hasLess(
      (places) => places.filter((one) => key.every((name) => keyOf(one).includes(name))).length,
    );
  // Many objects may mention one value, so its count says nothing.
  const lacksValue = (name: string) =>
    hasLess((places) => Number(places.some(({ values }) => values.join().includes(name))));
  return (place) =>
    (keyOf(place).length > 0 && lacksItem(keyOf(place))) ||
    place.values.some(
      (text) => placeholdersIn(text)[0] && [text, ...placeholdersIn(text)].some(lacksValue),
    );
}

function overlaps(one: Location, other: Location): boolean {
  return isWithin(one, other) || isWithin(other, one);
}
