// An application may record that it gave up. That excuses the work which it left undone, but no damage to older data.
import type { Learned, Observed } from "../controls.ts";
import { isItem } from "../damage.ts";
import { errorName } from "../reported-errors.ts";
import {
  type Difference,
  fieldOf,
  lacking,
  numberIn,
  placeAt,
  placesIn,
  type State,
} from "../states.ts";
import type { Sides } from "./best-effort.ts";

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
      .filter(
        (text) =>
          word.test(text) ||
          reverses(text) ||
          (path.some((key) => errorName.test(key)) &&
            !/^(0|false|.….)$/.test(text) &&
            !isEmpty(text)),
      )
      .filter((text) => !expected.includes(text) && !before.get(field)?.includes(text))
      .map((text) => ({ read, path, expected, observed: [text] }));
  });
}

/** Whether one of the `newStates` is an amount that has more refunds than debits. */
export function isRefundedTwice(
  { read, path, observed }: Difference,
  { state }: Observed,
): boolean {
  const amounts = placeAt(state, read, path)?.values.map(numberIn) ?? [];
  const countOf = (sign: number) =>
    amounts.filter((one) => one === sign * numberIn(observed.join())).length;
  return countOf(-1) > 0 && countOf(1) > countOf(-1);
}

/** Whether an older value is gone, and the operation's own value has not taken its place. Undone work would have kept it. */
export function replacesOldData(
  difference: Difference,
  { state }: Observed,
  { start, end }: Sides,
): boolean {
  const { read, path } = difference;
  const contentIn = (one: State) => {
    const place = placeAt(one, read, isItem(difference) ? path.slice(0, -1) : path);
    const items = [...(place?.parts ?? [])].filter(([key]) => !key.startsWith("[id "));
    const isList = place?.values.includes("[…]");
    const values = isList ? items.flatMap(([, item]) => item.values) : (place?.values ?? []);
    return values.filter((text) => !isEmpty(text) && (text !== "{…}" || items.length > 0));
  };
  const [old = [], due = [], seen = []] = [start, end, state].map(contentIn);
  return (
    lacking(old, seen).length > 0 &&
    (seen.length < Math.min(old.length, due.length) || lacking(seen, [...old, ...due]).length > 0)
  );
}

function isEmpty(text: string): boolean {
  return text === "null" || text === '""';
}
