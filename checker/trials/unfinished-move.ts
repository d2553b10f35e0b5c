// An object without a unique value cannot be followed from one read to another, so its loss in a move is only a doubt.
import { isRefused, type Learned, type Observed } from "./controls.ts";
import type { Flaw } from "./damage.ts";
import { placeholdersIn } from "./lines.ts";
import { fieldOf, type Location, nameOf, placesIn } from "./states.ts";

/** The values in one response by the name of their field, at any depth. */
type Fields = ReadonlyMap<string, ReadonlySet<string>>;
/** What one snapshot has in the two reads of a possible move. */
type Ends = { readonly from: Fields; readonly to: Fields };

const noFields: Fields = new Map();

/** Undefined unless two reads take turns in showing an object, as with an old and a new name, and the trial has it in neither. */
export function unfinishedMove(
  trial: Observed,
  { orders, varying }: Learned,
  accept: readonly string[],
): Flaw | undefined {
  const controls = [...orders.values()].map(([one]) => one);
  const isExempt = (place: Location) =>
    varying.has(fieldOf(place)) || accept.includes(nameOf(place));
  const snapshots = [trial, ...controls].map((one) => fieldsByRead(one, isExempt));
  const endsOf = (from: string, to: string) =>
    snapshots.map((one) => ({ from: one.get(from) ?? noFields, to: one.get(to) ?? noFields }));
  const reads = [...trial.state.keys()];
  for (const from of reads) {
    const to = reads.find(
      (to) => lacksBoth(trial, controls, from, to) || lacksCopy(endsOf(from, to)),
    );
    if (to === undefined) continue;
    return {
      differences: [{ read: from, path: [".object"], expected: ["present"], observed: [] }],
      doubt: `each control has the object in ${from} or in ${to}. If these are unrelated objects, remove one of the reads`,
    };
  }
  return undefined;
}

function lacksBoth(
  trial: Observed,
  controls: readonly Observed[],
  from: string,
  to: string,
): boolean {
  const isEmpty = (read: string) =>
    isRefused(trial, read) && controls.some((one) => isRefused(one, read));
  const shows = (one: Observed, read: string) => one.state.has(read) && !isRefused(one, read);
  return (
    isEmpty(from) && isEmpty(to) && controls.every((one) => shows(one, from) || shows(one, to))
  );
}

/** The target may work without the object, as a list does, or an older object that the move replaces. */
function lacksCopy([trial, ...controls]: readonly Ends[]): boolean {
  if (trial === undefined) return false;
  return controls.some((before) => {
    const names = [...before.from.keys()].filter((name) => !trial.from.has(name));
    const textOf = ({ to }: Ends, name: string) => [...(to.get(name) ?? [])].sort().join();
    if (names.some((name) => textOf(trial, name) !== textOf(before, name))) return false;
    const lost = names.flatMap((name) =>
      [...(before.from.get(name) ?? [])].map((text) => ({ name, text })),
    );
    // `lossesIn` decides the loss of an object with a unique value.
    if (lost.some(({ text }) => placeholdersIn(text)[0])) return false;
    // An entry in a log may share a value with the object, but it does not have all its fields.
    const copies = controls.filter(({ to }) => names.every((name) => to.has(name)));
    return lost.some(({ name, text }) => {
      const isIn = (fields: Fields) => fields.get(name)?.has(text);
      return (
        !isIn(trial.to) &&
        copies.some(({ from }) => !isIn(from)) &&
        controls.every(({ from, to }) => isIn(from) || isIn(to))
      );
    });
  });
}

function fieldsByRead(one: Observed, isExempt: (place: Location) => boolean): Map<string, Fields> {
  const byRead = new Map<string, Map<string, Set<string>>>();
  for (const place of placesIn(one.state)) {
    const { read, path, values } = place;
    if (path[0] !== ".body" || isRefused(one, read) || isExempt(place)) continue;
    const [name, fields] = [nameOf(place), byRead.get(read) ?? new Map<string, Set<string>>()];
    byRead.set(read, fields);
    for (const text of values.filter((text) => !["null", "{…}", "[…]"].includes(text)))
      fields.set(name, (fields.get(name) ?? new Set<string>()).add(text));
  }
  return byRead;
}
