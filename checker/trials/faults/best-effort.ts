// Applications write feeds, statistics and notifications on a best-effort basis, so a fault may cost them an entry.
import { isObject } from "../../base/json.ts";
import type { Learned, Observed, Order } from "../controls.ts";
import { damageOf, isItem } from "../damage.ts";
import { placeholdersIn, resultRead } from "../lines.ts";
import { type Difference, differences, fieldOf, placeAt, placesIn, type State } from "../states.ts";

/** The values that the controls have in each field, without the operation and with it. */
export type Sides = Readonly<Record<"before" | "after", ReadonlyMap<string, readonly string[]>>> & {
  readonly start: State;
  readonly end: State;
  /** The fields that the operation changes. */
  readonly effect: readonly Difference[];
};

export function sidesOf({ orders, varying }: Learned): Sides {
  const stateOf = (order: Order) => orders.get(order)?.[0].state ?? new Map();
  const valuesIn = (order: Order) => {
    const values = new Map<string, readonly string[]>();
    for (const place of placesIn(stateOf(order)))
      values.set(fieldOf(place), [...(values.get(fieldOf(place)) ?? []), ...place.values]);
    return values;
  };
  const effect = differences(stateOf(""), stateOf("0")).filter((one) => !varying.has(fieldOf(one)));
  return {
    before: valuesIn(""),
    after: valuesIn("0"),
    start: stateOf(""),
    end: stateOf("0"),
    effect,
  };
}

export type Context = {
  readonly f: string;
  readonly trial: Observed;
  readonly nearest: Observed;
  readonly sides: Sides;
};

/** The differences from a legal state that only lack something which the application does not promise. */
export function bestEffortIn(all: readonly Difference[], context: Context): Difference[] {
  const { f, trial, nearest, sides } = context;
  const unpromised = all.filter((one) => isUnpromisedEffect(one, context));
  const isIntact = (read: string) => !all.some((one) => one.read === read && isItem(one));
  const isCreated = (read: string) => !sides.before.has(fieldOf({ read, path: [] }));
  const stored = [...trial.state.keys()].filter(
    (read) => read !== resultRead && !trial.reads[read]?.isStrict,
  );
  // A list is secondary only if another read shows that the operation happened.
  const primary = stored.filter(
    (read) =>
      isIntact(read) &&
      (isCreated(read) ||
        sides.effect.some(
          (one) => one.read === read && !all.some((other) => fieldOf(other) === fieldOf(one)),
        )),
  );
  if (nearest.calls.length === 0 || primary.length === 0) return unpromised;
  const kept = JSON.stringify(stored.map((read) => trial.reads[read]));
  const missing = all.filter(
    (one) =>
      isNewEntry(one, context) &&
      placeholdersIn(one.path.join()).every(
        (value) => !value.startsWith(`‹${f}`) || kept.includes(value),
      ),
  );
  return [...unpromised, ...missing, ...totalsOf(missing, all)];
}

/** The counts in the envelopes of the lists that have these entries. */
export function totalsOf(entries: readonly Difference[], all: readonly Difference[]): Difference[] {
  return all.filter(
    (one) =>
      damageOf(one) === "wrong-number" &&
      !one.path.join().includes("[") &&
      entries.some(({ read }) => read === one.read),
  );
}

/** Whether a missing entry has an older value that no read shows any more. The operation may have been moving it there. */
export function hasVanished({ path }: Difference, { trial, sides }: Context): boolean {
  const old = [...sides.before.values()].join();
  // An error may repeat the name of what is lost.
  const kept = JSON.stringify(
    Object.values(trial.reads).map(({ body, isError }) =>
      isError && isObject(body) ? body["data"] : body,
    ),
  );
  return placeholdersIn(path.join()).some((value) => old.includes(value) && !kept.includes(value));
}

/** As in an ordinary run, an effect at a stand-in is due only after an acknowledged call that declares it. A repeat is never excused. */
function isUnpromisedEffect(difference: Difference, { f, trial, sides }: Context): boolean {
  const { promisedBy } = trial.reads[difference.read] ?? {};
  const dueCount = sides.after.get(fieldOf(difference))?.length ?? 0;
  if (promisedBy === undefined || difference.observed.length > Math.max(1, dueCount)) return false;
  return trial.calls[0]?.outcome !== "ok" || !promisedBy.includes(f);
}

/** Whether a read that is a list lacks an entry which the operation adds. The lists inside an object are a part of that object. */
function isNewEntry(difference: Difference, { trial, nearest, sides }: Context): boolean {
  const { read, path, expected, observed } = difference;
  const { isRequired, isStrict } = trial.reads[read] ?? {};
  if (isRequired || isStrict || read === resultRead || observed.length >= expected.length)
    return false;
  if (path.findIndex((key) => key.startsWith("[")) !== path.length - 1) return false;
  let place = nearest.state.get(read);
  for (const key of path.slice(0, -1)) {
    place = place?.parts.get(key);
    for (const [name, { values }] of place?.parts ?? [])
      if (name === ".id" || (name.startsWith(".") && placeholdersIn(values.join())[0]))
        return false;
  }
  // An old entry may embed the object, and so get another key when that is renamed.
  const sizeIn = (state: State) =>
    [...(placeAt(state, read, path.slice(0, -1))?.parts ?? [])].flatMap(([key, { values }]) =>
      key.startsWith("[‹") ? values : [],
    ).length;
  const oldCount = placeAt(sides.start, read, path)?.values.length ?? 0;
  return observed.length >= oldCount && sizeIn(trial.state) >= sizeIn(sides.start);
}
