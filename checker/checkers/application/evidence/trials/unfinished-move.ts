// An object without a unique value cannot be followed from one read to another, so its loss in a move is only a doubt.
import type { Learned, Observed } from "./controls.ts";
import type { Flaw } from "./damage.ts";
import { placeholdersIn } from "./lines.ts";
import { isRefused } from "./losses.ts";
import { nameOf, placesWithin } from "./states.ts";

type Move = { readonly from: string; readonly to: string };
type Field = { readonly name: string; readonly text: string };

/** Undefined unless two reads take turns in showing an object, as with an old and a new name, and the trial has it in neither. */
export function unfinishedMove(trial: Observed, { orders }: Learned): Flaw | undefined {
  const controls = [...orders.values()].map(([one]) => one);
  const reads = [...trial.state.keys()];
  for (const from of reads) {
    const lost = controls.map((one) => lostFields(trial, one, from)).filter((all) => all[0]);
    const to = reads.find(
      (to) =>
        lacksBoth(trial, controls, { from, to }) ||
        lost.some((fields) => lacksCopy(trial, controls, { from, to }, fields)),
    );
    if (to === undefined) continue;
    return {
      differences: [{ read: from, path: [".object"], expected: ["present"], observed: [] }],
      doubt: `each control has the object in ${from} or in ${to}. If these are unrelated objects, remove one of the reads`,
    };
  }
  return undefined;
}

function lacksBoth(trial: Observed, controls: readonly Observed[], { from, to }: Move): boolean {
  const isEmpty = (read: string) =>
    isRefused(trial, read) && controls.some((one) => isRefused(one, read));
  const shows = (one: Observed, read: string) => one.state.has(read) && !isRefused(one, read);
  return (
    isEmpty(from) && isEmpty(to) && controls.every((one) => shows(one, from) || shows(one, to))
  );
}

/** The target may work without the object, as a list does, or an older object that the move replaces. */
function lacksCopy(
  trial: Observed,
  controls: readonly Observed[],
  { from, to }: Move,
  lost: readonly Field[],
): boolean {
  const has = (one: Observed, read: string, { name, text }: Field) =>
    fieldsIn(one, read).some((each) => each.name === name && each.text === text);
  // An entry in a log may share a value with the object, but it does not have all its fields.
  const copies = controls.filter((one) => withoutNamesOf(lost, fieldsIn(one, to)).length === 0);
  return lost.some(
    (field) =>
      copies.some((one) => !has(one, from, field)) &&
      controls.every((one) => has(one, from, field) || has(one, to, field)) &&
      !has(trial, to, field),
  );
}

/** Empty for an object with a unique value, because `lossesIn` decides its loss. */
function lostFields(trial: Observed, control: Observed, read: string): Field[] {
  const lost = withoutNamesOf(fieldsIn(control, read), fieldsIn(trial, read));
  return lost.some(({ text }) => placeholdersIn(text)[0]) ? [] : lost;
}

function withoutNamesOf(fields: readonly Field[], others: readonly Field[]): Field[] {
  const names = new Set(others.map(({ name }) => name));
  return fields.filter(({ name }) => !names.has(name));
}

function fieldsIn(one: Observed, read: string): Field[] {
  if (isRefused(one, read)) return [];
  return placesWithin(one.state, { read, path: [".body"] }).flatMap((place) =>
    place.values
      .filter((text) => !["null", "{…}", "[…]"].includes(text))
      .map((text) => ({ name: nameOf(place), text })),
  );
}
