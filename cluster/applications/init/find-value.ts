/** A value that is neither an object nor a list. A number in its path is a position in a list. */
export type Leaf = { readonly path: readonly (string | number)[]; readonly value: unknown };

const depthMax = 8;

/** The leaves of a parsed response, outermost first. */
export function leavesOf(root: unknown): Leaf[] {
  const all: Leaf[] = [{ path: [], value: root }];
  for (const { path, value } of all) {
    if (typeof value !== "object" || path.length === depthMax) continue;
    const entries = Array.isArray(value) ? value.entries() : Object.entries(value ?? {});
    for (const [key, inner] of entries) all.push({ path: [...path, key], value: inner });
  }
  return all.filter(({ value }) => value === null || typeof value !== "object");
}

/** The outermost place of a value in a parsed response. A field with this `name` comes first, because the others may be copies. */
export function findValue(root: unknown, wanted: unknown, name?: string): Leaf["path"] | undefined {
  const all = leavesOf(root).filter(({ value }) => value === wanted);
  return (all.find(({ path }) => path.at(-1) === name) ?? all[0])?.path;
}
