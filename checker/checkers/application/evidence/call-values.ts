import type { LookupRule } from "./lookups.ts";

// Takes apart the arguments and results of an application's calls, so that a check can tell which ids and fields they contain.

export function leavesOf(value: unknown): unknown[] {
  return placedLeaves(value).map(({ leaf }) => leaf);
}

export function placedLeaves(value: unknown, path = ""): { path: string; leaf: unknown }[] {
  if (value === undefined) return [];
  if (typeof value !== "object") return [{ path, leaf: value }];
  return Object.entries(value ?? {}).flatMap(([name, one]) => placedLeaves(one, `${path}.${name}`));
}

export type Paths = NonNullable<LookupRule["reads"]>;

/** The fields of a value that an expression may read. Takes its `reads`, or the source from an older history. */
export function namedFields(
  value: unknown,
  reads: Paths | string = [],
): [name: string, value: unknown][] {
  if (typeof value !== "object" || value === null) return [];
  const paths = typeof reads === "string" ? guessPaths(reads) : reads;
  return Object.entries(value).filter(([name]) => paths.some((path) => path.includes(name)));
}

/** For older histories, which have only the source of an expression. Any word or string may be a field. */
export function guessPaths(source: string): Paths {
  const dotted = source.replaceAll(/\??\.?\[['"]?|\?\./g, ".").replaceAll(/['"]?\]/g, "");
  const words = [...(source.match(/\w+/g) ?? []), ...source.split(/['"]/)];
  return [["", ...words], ...(dotted.match(/[\w.-]+/g) ?? []).map((path) => path.split("."))];
}
