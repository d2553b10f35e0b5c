export function leavesOf(value: unknown): unknown[] {
  if (value === undefined) return [];
  return typeof value === "object" ? Object.values(value ?? {}).flatMap(leavesOf) : [value];
}

/** The fields of a value that an expression may read, because its source has their names. */
export function namedFields(value: unknown, source: string): [name: string, value: unknown][] {
  if (typeof value !== "object" || value === null) return [];
  const words = new Set([...(source.match(/\w+/g) ?? []), ...source.split(/['"]/)]);
  return Object.entries(value).filter(([name]) => words.has(name));
}
