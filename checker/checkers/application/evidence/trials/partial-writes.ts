// A batch that fails between two commits leaves some fields as they were, and others as it wrote them. Each point of failure
// leaves another state, but all have one cause.
import type { Observed } from "./controls.ts";
import { isItem } from "./damage.ts";
import { type PlannedPair, placeholdersIn } from "./lines.ts";
import { type Difference, placesIn, type State } from "./states.ts";

/** The differences from one legal state, before and after the judge. */
type Compared = Readonly<Record<"all" | "wrong", readonly Difference[]>> & {
  readonly nearest: Observed;
};
type Location = Pick<Difference, "read" | "path">;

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
  { reads, state }: Observed,
  legal: readonly Compared[],
): Difference[] {
  const isAsInSomeState = (one: Difference) =>
    legal.some(
      ({ nearest, all, wrong }) =>
        nearest.state.has(one.read) && ![...all, ...wrong].some((each) => overlaps(one, each)),
    );
  // A move may stop halfway, but what it moves must still be somewhere.
  const kept = contentsOf(state, () => true);
  const due = legal.map(({ nearest }) => contentsOf(nearest.state, ({ read }) => state.has(read)));
  const isLost = (name: string) => due.every((one) => (one.get(name) ?? 0) > (kept.get(name) ?? 0));
  return legal.flatMap(({ nearest, wrong }) =>
    wrong.filter(
      (one) =>
        reads[one.read]?.isStrict ||
        !(isAsInSomeState(one) || isBetween(one, legal)) ||
        [...contentsOf(nearest.state, (place) => isWithin(place, one)).keys()].some(isLost),
    ),
  );
}

/** The number of list items with each key. A unique value counts once, because many objects may mention it. */
function contentsOf(state: State, isWanted: (place: Location) => boolean): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { path, values } of [...placesIn(state)].filter(isWanted)) {
    const key = path.at(-1);
    if (key?.startsWith("[‹")) counts.set(key, (counts.get(key) ?? 0) + values.length);
    for (const name of placeholdersIn(values.join())) counts.set(name, 1);
  }
  return counts;
}

/** Whether a total, or the length of a list, is above that of one legal state and below that of another. */
function isBetween(one: Difference, legal: readonly Compared[]): boolean {
  if (/status|state|id$/i.test(one.path.at(-1) ?? "status")) return false;
  const sizeOf = (values: readonly string[]) =>
    isItem(one) ? values.length : Number(values.join().replaceAll('"', "") || Number.NaN);
  const sizes = legal
    .flatMap(({ all }) => all.filter((each) => isWithin(one, each) && isWithin(each, one)))
    .map(({ expected }) => sizeOf(expected));
  return Math.min(...sizes) < sizeOf(one.observed) && sizeOf(one.observed) < Math.max(...sizes);
}

function isWithin(inner: Location, outer: Location): boolean {
  return inner.read === outer.read && outer.path.every((key, at) => key === inner.path[at]);
}

function overlaps(one: Location, other: Location): boolean {
  return isWithin(one, other) || isWithin(other, one);
}
