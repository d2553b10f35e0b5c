import type { Diagnostic, Path } from "../../../workloads/src/yaml/diagnostic.ts";
import type { Problem } from "../../../workloads/src/yaml/workload-error.ts";
import type { Variables } from "./fill-variables.ts";

/** What a file's relative paths and variables refer to. `project` differs from `folder` in a file that a service extends. */
export type Scope = {
  readonly folder: string;
  readonly project: string;
  readonly variables: Variables;
};

export type Place = Omit<Problem, "message">;

/** A part of a Compose file. It keeps its place and its scope when files are merged. */
export type Tree = {
  /** A scalar, a list of trees, or a `Map` of trees. Variables are not substituted. */
  readonly value: unknown;
  /** The keys of a mapping that inherit nothing, because they have `!reset` or `!override`. */
  readonly resets?: readonly string[];
  /** Errors that count only if this part is used. */
  readonly problems?: readonly Problem[];
  readonly keyAt: Place;
  readonly valueAt: Place;
  readonly scope: Scope;
};

export function entriesIn(tree: Tree | undefined): ReadonlyMap<string, Tree> {
  return tree?.value instanceof Map ? tree.value : new Map();
}

/** A single value counts as a list of one. */
export function itemsIn(tree: Tree | undefined): readonly Tree[] {
  if (tree?.value == null) return [];
  return Array.isArray(tree.value) ? tree.value : [tree];
}

export function mapEntries(tree: Tree, change: (part: Tree, key: string) => Tree): Tree {
  if (!(tree.value instanceof Map)) return tree;
  const entries = [...entriesIn(tree)].map(([key, part]) => [key, change(part, key)] as const);
  return { ...tree, value: new Map(entries) };
}

/** In a list, a string selects the item `NAME` or `NAME=VALUE`. */
export function treeAt(tree: Tree | undefined, [step, ...rest]: Path): Tree | undefined {
  if (tree === undefined || step === undefined) return tree;
  if (!Array.isArray(tree.value)) return treeAt(entriesIn(tree).get(String(step)), rest);
  const items = itemsIn(tree);
  return treeAt(
    items[Number(step)] ?? items.find(({ value }) => String(value).split("=")[0] === step),
    rest,
  );
}

/** The part at `path`, or its nearest parent that exists. */
export function nearest(tree: Tree, path: Path): Tree {
  return treeAt(tree, path) ?? nearest(tree, path.slice(0, -1));
}

export function locate(tree: Tree, { path, message, at }: Diagnostic): Problem {
  const exact = at === "key" ? undefined : treeAt(tree, path);
  return { ...(exact?.valueAt ?? nearest(tree, path).keyAt), message };
}

/** Converts a tree to ordinary objects and arrays. `ofScalar` gets each scalar and its path, which starts with `path`. */
export function plain(
  tree: Tree | undefined,
  ofScalar: (scalar: Tree, path: Path) => unknown = ({ value }) => value,
  path: Path = [],
): unknown {
  const convert = (part: Tree, step: string | number) => plain(part, ofScalar, [...path, step]);
  if (Array.isArray(tree?.value)) return itemsIn(tree).map(convert);
  if (!(tree?.value instanceof Map)) return tree && ofScalar(tree, path);
  return Object.fromEntries([...entriesIn(tree)].map(([key, part]) => [key, convert(part, key)]));
}
