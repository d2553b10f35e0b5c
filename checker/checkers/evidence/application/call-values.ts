export function leavesOf(value: unknown): unknown[] {
  return placedLeaves(value).map(({ leaf }) => leaf);
}

export function placedLeaves(value: unknown, path = ""): { path: string; leaf: unknown }[] {
  if (value === undefined) return [];
  if (typeof value !== "object") return [{ path, leaf: value }];
  return Object.entries(value ?? {}).flatMap(([name, one]) => placedLeaves(one, `${path}.${name}`));
}

/** The fields of a value that an expression may read, because its source has their names. */
export function namedFields(value: unknown, source: string): [name: string, value: unknown][] {
  if (typeof value !== "object" || value === null) return [];
  const words = new Set([...(source.match(/\w+/g) ?? []), ...source.split(/['"]/)]);
  return Object.entries(value).filter(([name]) => words.has(name));
}
