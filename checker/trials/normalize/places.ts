import type { Values } from "./values.ts";

// `explore` compares snapshots as trees of places, one tree for each read (a named request). This file navigates and names them.
// A placeholder or mark, such as `‹edit.title›`, stands for a unique value that the trial sent.

/** One place in a response. List items with the same placeholders share a place, which then has several `values`. */
export type Place = {
  readonly values: Values;
  /** By `.field` or `[placeholders]`. `[id NAME]` has the items with that id of the trial, and `[]` all without a placeholder. */
  readonly parts: ReadonlyMap<string, Place>;
  /** If several objects share the place: each of them as a whole row. */
  readonly rows?: () => Place[];
};

/** By read. The value of a read's place is its status. */
export type State = ReadonlyMap<string, Place>;

/** `path` has the keys of `Place.parts`. It is empty for the status. */
export type Location = { readonly read: string; readonly path: readonly string[] };
export type Located = Location & Place;

/** The read that says by how much a trial has changed the shared numbers of another read. */
export function changeOf(read: string): string {
  return `the change of ${read}`;
}

export function placeAt(state: State, { read, path }: Location): Place | undefined {
  return path.reduce((place, key) => place?.parts.get(key), state.get(read));
}

export function valuesAt(state: State, location: Location): Values {
  return placeAt(state, location)?.values ?? [];
}

/** The items of a list whose keys start with `prefix`. Those under `[id NAME]` are also under `[]`. */
export function itemsAt(state: State, list: Location, prefix = "["): Values {
  return [...(placeAt(state, list)?.parts ?? [])].flatMap(([key, { values }]) =>
    key.startsWith(prefix) && !key.startsWith("[id ") ? values : [],
  );
}

export function placesIn(state: State): Located[] {
  return [...state.keys()].flatMap((read) => placesWithin(state, { read, path: [] }));
}

/** The place itself comes first. */
export function placesWithin(state: State, { read, path }: Location): Located[] {
  const first = placeAt(state, { read, path });
  const all = first ? [{ ...first, read, path }] : [];
  for (const outer of all)
    for (const [key, part] of outer.parts) all.push({ ...part, read, path: [...outer.path, key] });
  return all;
}

export function parentOf({ read, path }: Location): Location {
  return { read, path: path.slice(0, -1) };
}

export function isWithin(inner: Location, outer: Location): boolean {
  return inner.read === outer.read && outer.path.every((key, at) => key === inner.path[at]);
}

export function isItem({ path }: Location): boolean {
  return path.at(-1)?.startsWith("[") === true;
}

export function isInList({ path }: Location): boolean {
  return path.some((key) => key.startsWith("["));
}

/** A path without the trial's values, such as `body[*].title`. */
export function pathText(path: readonly string[]): string {
  const keys = path.map((key) => (key.startsWith("[‹") ? "[*]" : key));
  return keys.join("").slice(1) || "status";
}

/** What tells a further call of an operation, or a read by another user, from the first. */
export const copyMarks: RegExp = /( for user)?#\d+/g;

/** Names a place in the same way for all trials, and for all calls of one operation. */
export function fieldOf({ read, path }: Location): string {
  return `${pathText(path)} in ${read}`.replaceAll(copyMarks, "");
}

/** The last field in a path. */
export function nameOf({ path }: Location): string {
  return path.findLast((key) => key.startsWith("."))?.slice(1) ?? "status";
}

/** A list that is the whole response has the name of the last word in its request. */
export function listNameOf(location: Location): string {
  const words = location.read.replace(/\{.*?\}|\?.*|" in .*/g, "").match(/[\w-]+/g);
  const name = nameOf(location);
  const isEnvelope = /^(body|data|items|results|entries|records|rows|list|content)$/.test(name);
  return (isEnvelope && words?.at(-1)) || name;
}

/** A unique value is the same datum wherever it is. Any other value is so only under the same name. */
export function dataOf(place: Location, values: Values): string[] {
  const name = isItem(place) ? "" : nameOf(place);
  return values.flatMap(({ marks, text }) => (marks[0] ? marks : `${name}=${text}`));
}
