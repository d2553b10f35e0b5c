// What the expressions of a template read, from their syntax trees.
import type { AnyNode } from "acorn";
import { childrenOf } from "../../workloads/src/yaml/expressions.ts";
import { expressionsIn } from "./compile-template.ts";

/** A variable and its fields, such as `["body", "title"]`. The first is empty if the fields belong to a computed value. */
export type FieldPath = readonly string[];

/** In these, the author has allowed for a missing value. */
const guards = new Set(["LogicalExpression", "ConditionalExpression", "UnaryExpression"]);

export function pathsIn(source: unknown): FieldPath[] {
  return expressionsIn(source).flatMap((tree) => pathsOf(tree));
}

/** The paths whose values go into the output unconditionally, unlike that of `${cursor ?? ""}`. */
export function unguardedPaths(source: unknown): FieldPath[] {
  const isGuard = (node: AnyNode) =>
    guards.has(node.type) || (node.type === "BinaryExpression" && node.operator.endsWith("="));
  return expressionsIn(source).flatMap((tree) => pathsOf(tree, isGuard));
}

export function pathsOf(node: AnyNode, skips?: (node: AnyNode) => boolean): FieldPath[] {
  const within = (nodes: readonly AnyNode[]) => nodes.flatMap((one) => pathsOf(one, skips));
  if (skips?.(node)) return [];
  if (node.type === "Identifier") return [[node.name]];
  if (node.type === "CallExpression" && node.callee.type === "MemberExpression")
    return within([node.callee.object, ...node.arguments]);
  if (node.type === "Property")
    return [["", nameOf(node.key, node.computed) ?? ""], ...within([node.value])];
  const fields: string[] = [];
  let root: AnyNode = node;
  for (; root.type === "MemberExpression"; root = root.object) {
    const name = nameOf(root.property, root.computed);
    if (name === undefined) break;
    fields.unshift(name);
  }
  if (root === node) return within(childrenOf(node));
  return root.type === "Identifier"
    ? [[root.name, ...fields]]
    : [["", ...fields], ...within([root])];
}

function nameOf(key: AnyNode, isComputed: boolean): string | undefined {
  if (key.type === "Literal") return String(key.value);
  return key.type === "Identifier" && !isComputed ? key.name : undefined;
}

/** The statuses of client errors that the expressions name. */
export function statusesIn(source: unknown): number[] {
  const numbersIn = (node: AnyNode): number[] =>
    node.type === "Literal" ? [Number(node.value)] : childrenOf(node).flatMap(numbersIn);
  return expressionsIn(source)
    .flatMap(numbersIn)
    .filter((one) => one >= 400 && one < 500);
}

/** The first path without a value, such as `result.id`. An empty id would name the whole collection. */
export function firstMissing(paths: readonly FieldPath[], values: object): string | undefined {
  const read = (path: FieldPath) =>
    path.reduce<unknown>((value, name) => Object(value)[name], values);
  return paths.find((path) => (read(path) ?? "") === "" || Number.isNaN(read(path)))?.join(".");
}
