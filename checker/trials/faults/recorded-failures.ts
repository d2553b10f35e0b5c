// An application may record that it gave up. That excuses the work which it left undone, but no damage to older data.
import type { Learned, Observed } from "../controls.ts";
import { isItem } from "../damage.ts";
import { placeholdersIn } from "../lines.ts";
import { errorName } from "../reported-errors.ts";
import {
  type Difference,
  fieldOf,
  type Located,
  type Location,
  lacking,
  numberIn,
  placeAt,
  placesIn,
  placesWithin,
  type State,
} from "../states.ts";
import type { Context, Sides } from "./best-effort.ts";

export const word: RegExp = /^"[a-z][\w .:-]{0,30}"$/i;

/** The words, errors and refunds that no control has in their fields. A refund is an entry with the opposite amount. */
export function newStates(
  { state }: Observed,
  { before, after }: Sides,
  { varying }: Learned,
): Difference[] {
  return [...placesIn(state)].flatMap(({ read, path, values }) => {
    const [field, name = "["] = [fieldOf({ read, path }), path.at(-1)];
    const isRead = [before, after].some((side) => side.has(fieldOf({ read, path: [] })));
    if (name.startsWith("[") || varying.has(field) || !isRead) return [];
    const expected = after.get(field) ?? [];
    const reverses = (text: string) =>
      expected.some((one) => values.includes(one) && numberIn(one) === -numberIn(text));
    return values
      .filter((text) => word.test(text) || reverses(text) || isErrorAt(path, text))
      .filter((text) => !expected.includes(text) && !before.get(field)?.includes(text))
      .map((text) => ({ read, path, expected, observed: [text] }));
  });
}

/** A counter such as `failures` is no error, because it also grows if a retry succeeds. */
function isErrorAt(path: readonly string[], text: string): boolean {
  if (!path.some((key) => errorName.test(key)) || isEmpty(text) || /^(0|false|.….)$/.test(text))
    return false;
  const name = path.at(-1) ?? "";
  if (!/^\d+$/.test(text) || /(code|status)$/i.test(name)) return true;
  return !/(?<!ac|dis)count|(error|failure|exception)s\b/i.test(path.join());
}

/** Whether one of the `newStates` is an amount that has more refunds than the operation has debits. */
export function isRefundedTwice(
  { read, path, observed }: Difference,
  { state }: Observed,
  { start }: Sides,
): boolean {
  const countIn = (one: State, amount: number) =>
    placeAt(one, read, path)?.values.filter((text) => numberIn(text) === amount).length ?? 0;
  const refund = numberIn(observed.join());
  const debitCount = countIn(state, -refund);
  return (
    debitCount > 0 && countIn(state, refund) > Math.max(1, debitCount - countIn(start, -refund))
  );
}

/** Whether an older value is gone, and the operation's own value has not taken its place. Undone work would have kept it. */
export function replacesOldData(
  difference: Difference,
  { trial, sides: { start, end } }: Context,
  isExempt: (place: Location) => boolean,
): boolean {
  const list = isItem(difference) ? [{ ...difference, path: difference.path.slice(0, -1) }] : [];
  const places = [...list, ...placesWithin(start, difference)];
  return places.some((place) => {
    const [old = [], due = [], seen = []] = [start, end, trial.state].map((one) =>
      contentAt(one, place),
    );
    const gone = lacking(old, seen);
    if (gone.length === 0 || isExempt(place)) return false;
    return (
      seen.length < Math.min(old.length, due.length) ||
      lacking(seen, [...old, ...due]).length > 0 ||
      lacking(gone, lacking(old, due)).length > 0
    );
  });
}

/** The items of a list, or else the values that are not empty. */
function contentAt(state: State, { read, path }: Location): string[] {
  const place = placeAt(state, read, path);
  const parts = [...(place?.parts ?? [])].filter(([key]) => !key.startsWith("[id "));
  const values = place?.values.includes("[…]")
    ? parts.flatMap(([, item]) => item.values)
    : (place?.values ?? []);
  return values.filter((text) => !isEmpty(text) && (text !== "{…}" || parts.length > 0));
}

/** Whether a missing unique value has also left its old place. A failed order may belong in neither, but a moved file is lost. */
export function isInNeitherList(
  difference: Difference,
  { trial, nearest, sides }: Context,
): boolean {
  const missingOf = (places: Located[]) =>
    places.flatMap(({ read, path, values }) => {
      const own = placeAt(trial.state, read, path)?.values ?? [];
      return trial.state.has(read) ? placeholdersIn(lacking(values, own).join()) : [];
    });
  const left = missingOf([...placesIn(sides.start)]);
  return missingOf(placesWithin(nearest.state, difference)).some((name) => left.includes(name));
}

function isEmpty(text: string): boolean {
  return text === "null" || text === '""';
}
