// Normalizes the responses that follow a trial of `explore` (its snapshot), so that two trials can be compared. The result is a
// state, which does not depend on the time, on generated ids or on the order of lists. A list item is keyed by the placeholders
// of the unique values in it, such as `‹edit.title›`.
import { isObject } from "../../base/json.ts";
import { plural } from "../../base/plural.ts";
import { type ExplorationLine, type Observation, placeholdersIn, type Trial } from "../lines.ts";
import { ownIdNames, suggests } from "./names.ts";
import type { Place, State } from "./places.ts";
import { aList, anObject, typed, type Value } from "./values.ts";

const noParts: Place["parts"] = new Map();

/** The start of every normalized time, as in `(a time)` and `(a time 30 days ahead)`. */
export const anyTime = "(a time";
const dayMs = 86_400_000;
const timePattern =
  /\b20\d\d-\d\d-\d\d([T ]\d\d:\d\d(:\d\d([.,]\d+)?)? ?(Z|[+-]\d\d(:?\d\d)?)?)?|\b\d\d? [A-Z][a-z]{2} 20\d\d \d\d:\d\d:\d\d|^(1[5-9]|2[0-4])\d{8}(\d{3}){0,3}(\.\d+)?$/g;
/** A shorter id can equal a count, or the id of another kind of object. It only identifies a list item. */
const longIdCharsMin = 16;

export function idText(name: string): string {
  return `(the id ${name})`;
}

export function hasTime(text: string): boolean {
  return text.search(timePattern) >= 0;
}

/** `highestOf` gives the highest number that any trial got for an id. */
export function stateOf(
  { reads, ids }: Pick<Trial, "reads" | "ids">,
  { ignore, atMs }: ExplorationLine,
  highestOf: (name: string) => number,
): State {
  const longIds = Object.entries(ids).filter(([, id]) => id.length >= longIdCharsMin);

  function typedOf(value: unknown, field: string): Value {
    if (Array.isArray(value)) return aList;
    if (isObject(value)) return anObject;
    const text = longIds.reduce(
      (rest, [name, id]) => rest.replaceAll(id, idText(name)),
      String(value).replace(timePattern, (time) => timeText(time, field, atMs)),
    );
    if (text.startsWith(anyTime)) {
      const ms = msOf(String(value).match(timePattern)?.[0] ?? "");
      return { ...typed("time", text), ...(ms > 0 && { ms }) };
    }
    if (typeof value === "string") return typed("text", JSON.stringify(text));
    return typed(value === null ? "null" : (typeof value as "number" | "boolean"), text);
  }

  function itemsOf(lists: readonly unknown[][]): [string, Place][] {
    return [...Map.groupBy(lists.flat().map(withColumns), keyOf)].flatMap(([key, items]) => [
      [`[${key}]`, placeOf(items)],
      ...(key === "" ? Object.entries(ids) : []).flatMap(([name, id]): [string, Place][] => {
        const own = withId(items, id, highestOf(name));
        return own.length > 0 ? [[`[id ${name}]`, placeOf(own)]] : [];
      }),
    ]);
  }

  function placeOf(all: readonly unknown[], field = ""): Place {
    const values = all.map((one) => typedOf(one, field)).sort((a, b) => (a.text < b.text ? -1 : 1));
    if (!all.some((one) => typeof one === "object")) return { values, parts: noParts };
    const objects = all.filter(isObject);
    const fields = [...Map.groupBy(objects.flatMap(Object.entries), ([name]) => name)].map(
      ([name, same]): [string, Place] => [
        `.${name}`,
        placeOf(
          same.map(([, one]) => one),
          name,
        ),
      ],
    );
    const parts = new Map([...fields, ...itemsOf(all.filter(Array.isArray))]);
    return {
      values,
      parts,
      ...(objects[1] && { rows: () => objects.map((one) => placeOf([one])) }),
    };
  }

  const rootOf = ({ status = 200, body = null }: Observation): Place => ({
    values: [typed("number", String(status))],
    // The text of an error says no more about the data than its status.
    parts: status < 400 ? placeOf([without(ignore, { body })]).parts : noParts,
  });
  const usable = Object.entries(reads).filter(([, { problem }]) => problem === undefined);
  return new Map(usable.map(([read, seen]) => [read, rootOf(seen)]));
}

function withId(items: readonly unknown[], id: string, highest: number): unknown[] {
  if (id.length >= longIdCharsMin) return items.filter((one) => JSON.stringify(one).includes(id));
  const all = items.map((one) =>
    String(isObject(one) ? ownIdNames.map((name) => one[name]).find((own) => own != null) : one),
  );
  const numbers = all.map((one) => Number(/\d+$/.exec(one)?.[0]));
  // Order 5 is not comment 5. A list with a higher number than any comment got has other objects.
  if (numbers.some((one) => one > highest)) return [];
  return items.filter((_, at) => all[at] === id || numbers[at] === Number(id));
}

/** Times near the run are equal. Others keep their distance, so that a subscription which is extended twice still differs. */
function timeText(time: string, field: string, atMs: number | undefined): string {
  const [isNumber, ms] = [/^[\d.]+$/.test(time), msOf(time)];
  // No usual period or time zone is near this rounding point.
  const days = Math.floor((ms - (atMs ?? ms)) / dayMs + 0.43) || 0;
  // A date without a time stands for its midnight.
  if (Math.abs(days) <= Number(/^\d{4}-..-..$/.test(time))) return `${anyTime})`;
  return isNumber && Math.abs(days) > 2 && !suggests(field, "time")
    ? time
    : `${anyTime} ${plural(Math.abs(days), "day")} ${days > 0 ? "ahead" : "ago"})`;
}

/** To the second. A time without a zone counts as UTC. */
function msOf(time: string): number {
  if (/^[\d.]+$/.test(time)) return Number(time.slice(0, 10)) * 1000;
  const iso = time.match(/^\d{4}-..-..(.\d\d:\d\d(:\d\d)?)?/)?.[0].replace(/.(\d\d:.*)/, "T$1Z");
  const [, sign = "+", hours = 0, minutes = 0] = /:.*([+-])(\d\d):?(\d\d)?$/.exec(time) ?? [];
  const zoneMs = Number(`${sign}1`) * (60 * Number(hours) + Number(minutes)) * 60_000;
  return Date.parse(iso ?? `${time} GMT`) - zoneMs;
}

function without(ignore: readonly string[], value: unknown, path = ""): unknown {
  if (ignore.length === 0 || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => without(ignore, item, path));
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name]) => !ignore.some((end) => `${path}.${name}`.endsWith(`.${end}`)))
      .map(([name, field]) => [name, without(ignore, field, `${path}.${name}`)]),
  );
}

/** A list of plain values in a list is the row of a table, so its order counts. */
function withColumns(item: unknown): unknown {
  if (!Array.isArray(item) || item.some(isObject)) return item;
  return Object.fromEntries(item.map((value, at) => [`column${at + 1}`, value]));
}

/** The lists inside an item have their own keys. */
function keyOf(item: unknown): string {
  const text = JSON.stringify(item, (name, part) => (name && Array.isArray(part) ? 0 : part));
  return [...new Set(placeholdersIn(text))].sort().join(" ");
}
