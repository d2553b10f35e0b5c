import { type AnyNode, type Expression, type Node, parseExpressionAt } from "acorn";
import { messageOf } from "porcupine-ts/internal";

// The syntax of `${...}`. Nothing here executes an expression.

/** A mistake in an expression; `offset` counts characters from the text's beginning. */
export class TemplateError extends Error {
  override readonly name = "TemplateError";
  readonly offset: number;
  /** The message without the advice that applies only to a template with text around its expressions. */
  readonly mistake: string;

  constructor(mistake: string, offset: number, advice?: string) {
    super(advice ? `${mistake}. ${advice}` : mistake);
    this.mistake = mistake;
    this.offset = offset;
  }
}

export const helperNames = ["base64", "unbase64", "json", "formField"] as const;
const builtIns =
  "undefined NaN Infinity JSON Math Number String Boolean Array Object RegExp BigInt parseInt parseFloat encodeURIComponent decodeURIComponent";
export const globalNames: ReadonlySet<string> = new Set([...builtIns.split(" "), ...helperNames]);

/** Without `preserveParens`, an expression in parentheses would end before the closing one. */
const syntax = { ecmaVersion: 2022, preserveParens: true } as const;
const levelsMax = 200;

/** Checks the expression at `start`, which may use `names`. `end` is the position after its `}`. */
export function readExpression(
  text: string,
  start: number,
  names: readonly string[],
): { readonly source: string; readonly end: number } {
  const tree = parseExpression(text, start);
  const rest = /^\s*\}/.exec(text.slice(tree.end))?.[0];
  if (rest === undefined) {
    throw new TemplateError("expected } to close the expression that starts with ${", tree.end);
  }
  for (const { name, offset } of freeNames(tree, new Set([...names, ...globalNames]))) {
    const known = names.join(", ");
    throw new TemplateError(
      `unknown variable \`${name}\`; expected one of ${known}`,
      offset,
      `If it is a shell variable, write $${name}`,
    );
  }
  return { source: text.slice(start, tree.end), end: tree.end + rest.length };
}

export function parseExpression(text: string, start: number): Expression {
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

export function childrenOf(node: AnyNode): AnyNode[] {
  return Object.values(node).flat().filter(isNode) as AnyNode[];
}

/** The undefined names that an expression uses. */
export function* freeNames(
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
