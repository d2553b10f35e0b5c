import { compileFunction, createContext } from "node:vm";
import { type AnyNode, type Expression, type Node, parseExpressionAt } from "acorn";
import { messageOf } from "porcupine-ts";
import type { Path } from "../../workloads/yaml/diagnostic.ts";
import { isFormSecret } from "../interfaces/secrets/secret-names.ts";
import { addSecret, containsSecret } from "../interfaces/secrets/secrets.ts";
import { findField } from "./html-forms.ts";

/**
 * A template from a system file, with `${...}` expressions. A template that is a single expression keeps the type of its
 * value; any other returns a string. Errors from expressions propagate.
 */
export type Template = (values: Readonly<Record<string, unknown>>) => unknown;

/** A mistake in an expression; `offset` counts characters from the text's beginning. */
export class TemplateError extends Error {
  override readonly name = "TemplateError";
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

/** Functions that every expression can call, in addition to its values. */
const helpers = {
  /** An encoded secret is a secret too. Credentials are often sent this way. */
  base64: (text: unknown) => {
    const encoded = Buffer.from(String(text)).toString("base64");
    if (containsSecret(String(text))) addSecret(encoded);
    return encoded;
  },
  /** Returns null for an absent value, so that a template needs no condition. */
  unbase64: (text: unknown) =>
    text === undefined || text === null ? null : Buffer.from(String(text), "base64").toString(),
  json: (value: unknown) => JSON.stringify(value),
  formField: (html: unknown, name: string) => {
    const value = findField(String(html), name);
    if (value !== null && isFormSecret(name)) addSecret(value);
    return value;
  },
};
const builtIns =
  "undefined NaN Infinity JSON Math Number String Boolean Array Object RegExp BigInt parseInt parseFloat encodeURIComponent decodeURIComponent";
export const globalNames: ReadonlySet<string> = new Set([
  ...builtIns.split(" "),
  ...Object.keys(helpers),
]);

/** Without `preserveParens`, an expression in parentheses would end before the closing one. */
const syntax = { ecmaVersion: 2022, preserveParens: true } as const;
const levelsMax = 200;

/** Only JavaScript built-ins, so that a name means the same on every machine. Not a security boundary: the file is the user's. */
const sandbox = createContext(Object.freeze({ ...helpers }));

/**
 * Compiles a template whose expressions may use `names`. `$${` produces `${`, and `$NAME` is left for the shell. Throws a
 * `TemplateError` if an expression is not valid JavaScript or uses another name. `constants` has objects such as `variant`.
 */
export function compileTemplate(
  text: string,
  names: readonly string[],
  constants: Readonly<Record<string, object>> = {},
): Template {
  const parts: (string | Template)[] = [];
  let literal = "";
  let at = 0;
  const fixed = Object.keys(constants);
  while (at < text.length) {
    if (text.startsWith("$${", at)) {
      literal += "${";
      at += 3;
    } else if (text.startsWith("${", at)) {
      const { value, end } = compileExpression(text, at + 2, [...new Set([...names, ...fixed])]);
      checkMembers(text.slice(at, end), at, constants);
      const usesConstant = variablesIn(text.slice(at, end)).some((name) => fixed.includes(name));
      parts.push(literal, usesConstant ? (values) => value({ ...constants, ...values }) : value);
      literal = "";
      at = end;
    } else {
      literal += text[at];
      at += 1;
    }
  }
  parts.push(literal);
  const [before, only, after] = parts;
  if (parts.length === 3 && typeof only === "function" && before === "" && after === "") {
    return only;
  }
  return (values) =>
    parts.map((part) => (typeof part === "string" ? part : String(part(values)))).join("");
}

/** Compiles the strings at any depth of a value. */
export function compileNested(
  source: unknown,
  compile: (text: string, path: Path) => Template,
  path: Path = [],
): Template {
  if (typeof source === "string") return compile(source, path);
  if (typeof source !== "object" || source === null) return () => source;
  const parts = Object.entries(source).map(
    ([step, part]) => [step, compileNested(part, compile, [...path, step])] as const,
  );
  return (values) => {
    const filled = parts.map(([step, part]) => [step, part(values)] as const);
    return Array.isArray(source) ? filled.map(([, part]) => part) : Object.fromEntries(filled);
  };
}

/** False for a name such as `add-item` or `delete`. */
export function canBeVariable(name: string): boolean {
  try {
    compileFunction(`"use strict"; let ${name};`);
    return /^\w+$/.test(name);
  } catch {
    return false; // The engine knows best which words are reserved.
  }
}

/** The variables that the templates at any depth of a value use. */
export function variablesIn(source: unknown): string[] {
  return expressionsIn(source).flatMap((tree) =>
    [...freeNames(tree, globalNames)].map(({ name }) => name),
  );
}

/** The syntax trees of the templates at any depth of a value. */
export function expressionsIn(source: unknown, from = 0): Expression[] {
  if (typeof source === "object")
    return Object.values(source ?? {}).flatMap((one) => expressionsIn(one));
  const text = String(source);
  const start = /(?<!\$)\$\{/.exec(text.slice(from));
  if (start === null) return [];
  try {
    const tree = parseExpression(text, from + start.index + 2);
    return [tree, ...expressionsIn(text, tree.end)];
  } catch {
    return []; // Compiling the template reports the mistake.
  }
}

/** The `${...}` parts of a template, and the texts before, between and after them. */
export function splitTemplate(text: string): Record<"literals" | "expressions", string[]> {
  const [literals, expressions]: [string[], string[]] = [[], []];
  let at = 0;
  for (const { start, end } of expressionsIn(text)) {
    const open = text.lastIndexOf("${", start);
    literals.push(text.slice(at, open));
    at = text.indexOf("}", end) + 1 || text.length;
    expressions.push(text.slice(open, at));
  }
  return { literals: [...literals, text.slice(at)], expressions };
}

export function childrenOf(node: AnyNode): AnyNode[] {
  return Object.values(node).flat().filter(isNode) as AnyNode[];
}

/** A misspelled dimension or role would silently become `undefined`. */
function checkMembers(expression: string, offset: number, constants: object): void {
  for (const [owner, members] of Object.entries(constants)) {
    const known = Object.keys(members);
    const uses = new RegExp(`(?<![\\w.])${owner}(?:\\.(\\w+)|\\[["']([\\w-]+)["']\\])`, "g");
    for (const [use, plain, quoted] of expression.matchAll(uses)) {
      // `variant["tls"]` is how a shared file reads a dimension that may be absent.
      if (owner === "variant" && quoted !== undefined) continue;
      if (known.includes(plain ?? quoted ?? "")) continue;
      const key = owner === "variant" ? "variants" : owner;
      throw new TemplateError(`unknown \`${use}\`; \`${key}\` has ${known.join(", ")}`, offset);
    }
  }
}

function parseExpression(text: string, start: number): Expression {
  // `a + b + c` is a deep tree, but no nesting.
  const fits = (node: AnyNode, level: number): boolean =>
    level <= levelsMax &&
    childrenOf(node).every((child) =>
      fits(child, "left" in node && node.left === child ? level : level + 1),
    );
  try {
    const tree = parseExpressionAt(text, start, syntax);
    if (fits(tree, 0)) return tree;
  } catch (error) {
    if (!/stack (space|size)/.test(messageOf(error)))
      throw new TemplateError(`expected JavaScript between \${ and }: ${messageOf(error)}`, start);
  }
  throw new TemplateError(`expected at most ${levelsMax} levels of nesting, got more`, start);
}

/** Compiles the expression at `start`, and returns the position after its `}`. */
function compileExpression(
  text: string,
  start: number,
  names: readonly string[],
): { readonly value: Template; readonly end: number } {
  const tree = parseExpression(text, start);
  const rest = /^\s*\}/.exec(text.slice(tree.end))?.[0];
  if (rest === undefined) {
    throw new TemplateError("expected } to close the expression that starts with ${", tree.end);
  }
  for (const { name, offset } of freeNames(tree, new Set([...names, ...globalNames]))) {
    const known = names.join(", ");
    throw new TemplateError(
      `unknown variable \`${name}\`; expected one of ${known}. If it is a shell variable, write $${name}`,
      offset,
    );
  }
  const code = `"use strict"; return ({ ${names.join(", ")} }) => (${text.slice(start, tree.end)});`;
  const value = compileFunction(code, [], { parsingContext: sandbox })() as Template;
  return { value, end: tree.end + rest.length };
}

/** The undefined names that an expression uses. */
function* freeNames(
  node: Node,
  known: ReadonlySet<string>,
): Generator<{ readonly name: string; readonly offset: number }> {
  const parts = node as Node & Readonly<Record<string, unknown>>;
  if (node.type === "Identifier") {
    const name = String(parts["name"]);
    if (!known.has(name)) yield { name, offset: node.start };
    return;
  }
  const isFunction = node.type.endsWith("FunctionExpression");
  const inner = isFunction ? new Set([...known, ...definedBy(parts["params"])]) : known;
  const hasPlainName =
    (node.type === "MemberExpression" || node.type === "Property") && parts["computed"] !== true;
  for (const [key, part] of Object.entries(parts)) {
    if (hasPlainName && key === (node.type === "Property" ? "key" : "property")) continue;
    for (const child of Array.isArray(part) ? part : [part]) {
      if (isNode(child)) yield* freeNames(child, inner);
    }
  }
}

/** Every name in a function's parameters. Names in default values are included too, which is harmless. */
function* definedBy(part: unknown): Generator<string> {
  if (Array.isArray(part)) for (const one of part) yield* definedBy(one);
  else if (isNode(part)) {
    const parts = part as Node & Readonly<Record<string, unknown>>;
    if (part.type === "Identifier") yield String(parts["name"]);
    else for (const child of Object.values(parts)) yield* definedBy(child);
  }
}

function isNode(value: unknown): value is Node {
  return typeof value === "object" && value !== null && "type" in value && "start" in value;
}
