import { compileFunction, createContext } from "node:vm";
import type { Expression } from "acorn";
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import {
  freeNames,
  globalNames,
  type helperNames,
  parseExpression,
  readExpression,
  TemplateError,
} from "../../workloads/src/yaml/expressions.ts";
import { isFormSecret } from "../interfaces/secrets/secret-names.ts";
import { addSecret, containsSecret } from "../interfaces/secrets/secrets.ts";
import { findField } from "./html-forms.ts";

/**
 * A template from a system file, with `${...}` expressions. A template that is a single expression keeps the type of its
 * value; any other returns a string. Errors from expressions propagate.
 */
export type Template = (values: Readonly<Record<string, unknown>>) => unknown;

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
} satisfies Record<(typeof helperNames)[number], unknown>;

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

/** Compiles the expression at `start`, and returns the position after its `}`. */
function compileExpression(
  text: string,
  start: number,
  names: readonly string[],
): { readonly value: Template; readonly end: number } {
  const { source, end } = readExpression(text, start, names);
  const code = `"use strict"; return ({ ${names.join(", ")} }) => (${source});`;
  const value = compileFunction(code, [], { parsingContext: sandbox })() as Template;
  return { value, end };
}
