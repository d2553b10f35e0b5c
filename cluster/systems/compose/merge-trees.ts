// Compose's rules for override files, `extends` and `include`: mappings are merged, lists are appended, and scalars are
// replaced. The exceptions follow the package `override` of compose-go, for the keys that a run applies.
import { posix } from "node:path";
import { entriesIn, itemsIn, mapEntries, plain, type Tree, treeAt } from "./compose-tree.ts";
import { fillVariables, VariableError } from "./fill-variables.ts";

const replaced = /^(command|entrypoint|healthcheck\.test|ulimits\..*)$/;
/** A mapping, or a list of NAME=VALUE. */
const pairs = /^(environment|extra_hosts|build\.(args|additional_contexts))$/;
const oneOrMore = /^(env_file|tmpfs|dns_search)$/;

/** Merges `over` onto `under`, which are both at `path`. The result keeps only the `resets` of `over`. */
export function mergeTrees(under: Tree, over: Tree, path: readonly string[] = []): Tree {
  const key = path[0] === "services" ? path.slice(2).join(".") : "";
  if (replaced.test(key)) return over;
  if (over.value === null) return withoutResets(under);
  const [base, own] = [longForm(withoutResets(under), key), longForm(over, key)];
  const entries = new Map(entriesIn(base));
  for (const name of own.resets ?? []) entries.delete(name);
  if (pairs.test(key)) {
    const kept = base.value instanceof Map ? { ...base, value: entries } : base;
    return { ...own, value: distinct([kept, own].flatMap(pairsIn), key) };
  }
  if (Array.isArray(base.value) && Array.isArray(own.value)) {
    const [before, after] = [itemsIn(base), itemsIn(own)];
    const isPools = path[0] === "networks" && path[3] === "config";
    const value = isPools ? mergePools(before, after) : distinct([...before, ...after], key);
    return { ...own, value };
  }
  if (!(base.value instanceof Map && own.value instanceof Map)) return own;
  for (const [name, part] of entriesIn(own)) {
    const inherited = entries.get(name);
    entries.set(name, inherited ? mergeTrees(inherited, part, [...path, name]) : part);
  }
  return { ...own, scope: base.scope, value: entries };
}

function withoutResets(tree: Tree): Tree {
  return { ...mapEntries(tree, withoutResets), resets: [] };
}

function longForm(tree: Tree, key: string): Tree {
  if (oneOrMore.test(key)) return { ...tree, value: itemsIn(tree) };
  if (key === "build" && typeof tree.value === "string")
    return { ...tree, value: new Map([["context", tree]]) };
  if (!/^(depends_on|networks)$/.test(key) || !Array.isArray(tree.value)) return tree;
  const entries = itemsIn(tree).map((item) => {
    const wait = new Map<string, Tree>([
      ["condition", { ...item, value: "service_started" }],
      ["required", { ...item, value: true }],
    ]);
    return [textOf(item), { ...item, value: key === "networks" ? null : wait }] as const;
  });
  return { ...tree, value: new Map(entries) };
}

function pairsIn(tree: Tree): readonly Tree[] {
  if (!(tree.value instanceof Map)) return itemsIn(tree);
  return [...entriesIn(tree)].map(([name, part]) => {
    // The schema reports a value that is no scalar.
    if (part.value instanceof Map || Array.isArray(part.value)) return part;
    return { ...part, value: part.value === null ? name : `${name}=${part.value}` };
  });
}

/** The later list decides which address pools there are. */
function mergePools(before: readonly Tree[], after: readonly Tree[]): Tree[] {
  const subnetOf = (pool: Tree): string => textOf(treeAt(pool, ["subnet"]));
  return after.map((pool) =>
    mergeTrees(before.find((other) => subnetOf(other) === subnetOf(pool)) ?? pool, pool),
  );
}

/** A later item takes the place of an earlier one for the same variable, file or target. */
function distinct(items: readonly Tree[], key: string): Tree[] {
  const identityOf = (item: Tree): unknown => {
    const field = (name: string): string => textOf(treeAt(item, [name]) ?? item);
    if (pairs.test(key))
      return /^[^$=]+(?==)/.exec(String(item.value))?.[0] ?? textOf(item).split("=")[0];
    if (key === "env_file") return posix.join(item.scope.folder, field("path"));
    if (key === "volumes") return field("target").split(":", 2).at(-1);
    if (key === "secrets" || key === "configs")
      return posix.resolve(
        key === "secrets" ? "/run/secrets" : "/",
        field("target") || field("source"),
      );
    return JSON.stringify(plain(item));
  };
  return [...new Map(items.map((item) => [identityOf(item), item])).values()];
}

/** A string with its variables, or otherwise empty. */
function textOf(tree: Tree | undefined): string {
  if (typeof tree?.value !== "string") return "";
  try {
    return fillVariables(tree.value, tree.scope.variables);
  } catch (error) {
    // The variable is reported if the run uses this value.
    if (error instanceof VariableError) return tree.value;
    throw error;
  }
}
