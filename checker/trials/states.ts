// A state is a snapshot in a form that does not depend on the time, on generated ids or on the order of lists.
import { groupBy } from "../base/group-by.ts";
import { isObject } from "../base/json.ts";
import { plural } from "../base/plural.ts";
import { type ExplorationLine, type Observation, placeholdersIn, type Trial } from "./lines.ts";

/** One place in a response. List items with the same placeholders share a place, which then has several `values`. */
export type Place = {
  /** As JSON, and sorted. An object is `{…}`, and a list is `[…]`. */
  readonly values: readonly string[];
  /** By `.field` or `[placeholders]`. `[id NAME]` has the items with that id of the trial, and `[]` all without a placeholder. */
  readonly parts: ReadonlyMap<string, Place>;
  /** If several objects share the place: the value of each `.field` or `.field.inner` in each of them. */
  readonly rows?: () => ReadonlyMap<string, string>[];
};

/** By read. The value of a read's place is its status. */
export type State = ReadonlyMap<string, Place>;

export type Difference = {
  readonly read: string;
  /** The keys of `Place.parts`. Empty for the status. */
  readonly path: readonly string[];
  readonly expected: readonly string[];
  readonly observed: readonly string[];
};

export type Location = Pick<Difference, "read" | "path">;
export type Located = Location & Place;

const noParts: Place["parts"] = new Map();

export const anyTime = "(a time";
const timeName = /time|date|stamp|expir|until|since|At$|_at$/i;
const dayMs = 86_400_000;
const timePattern =
  /\b20\d\d-\d\d-\d\d([T ]\d\d:\d\d(:\d\d([.,]\d+)?)? ?(Z|[+-]\d\d(:?\d\d)?)?)?|\b\d\d? [A-Z][a-z]{2} 20\d\d \d\d:\d\d:\d\d|^(1[5-9]|2[0-4])\d{8}(\d{3}){0,3}(\.\d+)?$/g;
/** A shorter id can equal a count, or the id of another kind of object. It only identifies a list item. */
const longIdCharsMin = 16;

export function idText(name: string): string {
  return `(the id ${name})`;
}

/** `highestOf` gives the highest number that any trial got for an id. */
export function stateOf(
  { reads, ids }: Trial,
  { ignore, atMs }: ExplorationLine,
  highestOf: (name: string) => number,
): State {
  const longIds = Object.entries(ids).filter(([, id]) => id.length >= longIdCharsMin);

  function textOf(value: unknown, field: string): string {
    if (typeof value === "object" && value !== null) return Array.isArray(value) ? "[…]" : "{…}";
    const text = longIds.reduce(
      (rest, [name, id]) => rest.replaceAll(id, idText(name)),
      String(value).replace(timePattern, (time) => timeText(time, field, atMs)),
    );
    return typeof value === "string" && !text.startsWith(anyTime) ? JSON.stringify(text) : text;
  }

  function withId(items: readonly unknown[], name: string, id: string): unknown[] {
    if (id.length >= longIdCharsMin) return items.filter((one) => JSON.stringify(one).includes(id));
    const all = items.map((one) =>
      String(isObject(one) ? (one["id"] ?? one["key"] ?? one["column1"]) : one),
    );
    const numbers = all.map((one) => Number(/\d+$/.exec(one)?.[0]));
    // Order 5 is not comment 5. A list with a higher number than any comment got has other objects.
    if (numbers.some((one) => one > highestOf(name))) return [];
    return items.filter((_, at) => all[at] === id || numbers[at] === Number(id));
  }

  function cellsOf(row: object, prefix = ""): [string, string][] {
    return Object.entries(row).flatMap(([name, value]) =>
      isObject(value)
        ? cellsOf(value, `${prefix}.${name}`)
        : [[`${prefix}.${name}`, textOf(value, name)]],
    );
  }

  function placeOf(values: readonly unknown[], field = ""): Place {
    const texts = values.map((one) => textOf(one, field)).sort();
    if (!values.some((one) => typeof one === "object")) return { values: texts, parts: noParts };
    const parts = new Map<string, Place>();
    const objects = values.filter(isObject);
    const fields = objects.flatMap((one) => Object.entries(one));
    for (const [name, same] of groupBy(fields, ([name]) => name))
      parts.set(
        `.${name}`,
        placeOf(
          same.map(([, value]) => value),
          name,
        ),
      );
    for (const [key, items] of groupBy(
      values.filter(Array.isArray).flat().map(withColumns),
      keyOf,
    )) {
      parts.set(`[${key}]`, placeOf(items));
      for (const [name, id] of key === "" ? Object.entries(ids) : []) {
        const own = withId(items, name, id);
        if (own.length > 0) parts.set(`[id ${name}]`, placeOf(own));
      }
    }
    return {
      values: texts,
      parts,
      ...(objects[1] && { rows: () => objects.map((one) => new Map(cellsOf(one))) }),
    };
  }

  const rootOf = ({ status = 200, body = null }: Observation): Place => ({
    values: [String(status)],
    // The text of an error says no more about the data than its status.
    parts: status < 400 ? placeOf([without(ignore, { body })]).parts : noParts,
  });
  const usable = Object.entries(reads).filter(([, { problem }]) => problem === undefined);
  return new Map(usable.map(([read, seen]) => [read, rootOf(seen)]));
}

/** Times near the run are equal. Others keep their distance, so that a subscription which is extended twice still differs. */
function timeText(time: string, field: string, atMs: number | undefined): string {
  const isNumber = /^[\d.]+$/.test(time);
  const ms = isNumber
    ? Number(time.slice(0, 10)) * 1000
    : Date.parse(
        time.match(/^\d{4}-..-..(.\d\d:\d\d)?/)?.[0].replace(/.(\d\d:\d\d)/, "T$1Z") ??
          `${time} GMT`,
      );
  // No usual period or time zone is near this rounding point.
  const days = Math.floor((ms - (atMs ?? ms)) / dayMs + 0.43) || 0;
  // A date without a time stands for its midnight.
  if (Math.abs(days) <= Number(/^\d{4}-..-..$/.test(time))) return `${anyTime})`;
  return isNumber && Math.abs(days) > 2 && !timeName.test(field)
    ? time
    : `${anyTime} ${plural(Math.abs(days), "day")} ${days > 0 ? "ahead" : "ago"})`;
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

/** The outermost places that differ, in the reads that both states have. */
export function differences(expected: State, observed: State): Difference[] {
  const found: Difference[] = [];
  function compare(read: string, path: string[], one?: Place, other?: Place): void {
    const [due = [], seen = []] = [one?.values, other?.values];
    if (due.join() !== seen.join()) {
      found.push({ read, path, expected: due, observed: seen });
      if (path.length === 0 || !isSameShape(due, seen)) return;
    }
    if (!one || !other || one.parts === other.parts) return;
    const parts = withChangedItem(one.parts, other.parts);
    for (const key of new Set([...one.parts.keys(), ...parts.keys()]))
      compare(read, [...path, key], one.parts.get(key), parts.get(key));
  }
  for (const [read, place] of expected)
    if (observed.has(read)) compare(read, [], place, observed.get(read));
  return found;
}

/** Whether two places have equally many values, and among them equally many objects, lists, empty ones, placeholders and texts such as `/files/undefined`. */
export function isSameShape(one: Place["values"], other: Place["values"]): boolean {
  const marks = (values: Place["values"]) =>
    values.filter((text) => /^(null|""|.….)$/.test(text)).join() +
    placeholdersIn(values.join()).sort() +
    (values.join().match(/\b(undefined|NaN|null|None|object Object)\b/g) ?? []).sort();
  return one.length === other.length && marks(one) === marks(other);
}

/** The values of one place that another does not have as often. */
export function lacking(one: Place["values"], other: Place["values"]): string[] {
  const left = groupBy(other, (text) => text);
  return one.filter((text) => left.get(text)?.pop() === undefined);
}

/** If one item is missing and one is new, they are one item with another value. This gives the new one the expected key. */
function withChangedItem(expected: Place["parts"], observed: Place["parts"]): Place["parts"] {
  const onlyIn = (one: Place["parts"], other: Place["parts"]) =>
    [...one.keys()].filter((key) => key.startsWith("[‹") && !other.has(key));
  const [missing, added] = [onlyIn(expected, observed), onlyIn(observed, expected)];
  if (missing.length !== 1 || added.length !== 1) return observed;
  return new Map(
    [...observed].map(([key, place]) => [key === added[0] ? missing.join() : key, place]),
  );
}

export function placeAt(state: State, read: string, path: readonly string[]): Place | undefined {
  return path.reduce((place, key) => place?.parts.get(key), state.get(read));
}

export function* placesIn(state: State): Generator<Located> {
  for (const [read, root] of state) {
    const open: [string[], Place][] = [[[], root]];
    for (const [path, place] of open) {
      yield { read, path, ...place };
      for (const [key, part] of place.parts) open.push([[...path, key], part]);
    }
  }
}

export function placesWithin(state: State, outer: Location): Located[] {
  const ofRead = new Map([...state].filter(([read]) => read === outer.read));
  return [...placesIn(ofRead)].filter((place) => isWithin(place, outer));
}

export function isWithin(inner: Location, outer: Location): boolean {
  return inner.read === outer.read && outer.path.every((key, at) => key === inner.path[at]);
}

/** A path without the trial's values, such as `body[*].title`. */
export function pathText(path: readonly string[]): string {
  const keys = path.map((key) => (key.startsWith("[‹") ? "[*]" : key));
  return keys.join("").slice(1) || "status";
}

/** The last field in a path, by which `explore.accept` names it. */
export function nameOf({ path }: Location): string {
  return pathText(path.filter((key) => key.startsWith(".")).slice(-1));
}

/** Names a place in the same way for all trials, and for all calls of one operation. */
export function fieldOf({ read, path }: Location): string {
  return `${pathText(path)} in ${read}`.replaceAll(/#\d/g, "");
}

/** Decimals often come as strings. */
export function numberIn(text: string): number {
  return Number(text.replaceAll('"', ""));
}
