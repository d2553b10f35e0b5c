// Says why a condition is false. For `body.title === value.title && body.tags.join() === "2"`, that may be the second operand,
// in which `body.tags` was `[1]`.

import type { AnyNode } from "acorn";
import type { Mismatch } from "porcupine-ts";
import { childrenOf } from "../../../workloads/src/yaml/expressions.ts";
import type { FalsePart } from "../../interfaces/custom-operations.ts";
import { isSecretName } from "../../interfaces/secrets/secret-names.ts";
import { clipped } from "../../interfaces/utilities/output-summary.ts";
import { plainText } from "../../interfaces/utilities/plain-text.ts";
import type { Values } from "../../systems/clients/http-messages.ts";
import { expressionsIn, type Template } from "../../systems/compile-template.ts";
import { pathsOf } from "../../systems/expression-paths.ts";
import { responseFields } from "../../systems/template-names.ts";

const [valuesMax, valueCharsMax] = [6, 200];
const threw = Symbol();

/** `compile` must return null for a template that it cannot compile, such as one with the parameter of an enclosing function. */
export function explainCondition(
  source: string,
  compile: (text: string) => Template | null,
): (values: Values) => FalsePart[] {
  const trees = expressionsIn(source);
  const compiled = new Map<string, Template | null>();
  const textOf = ({ start, end }: AnyNode) => source.slice(start, end);

  function evaluate(code: string, values: Values): unknown {
    const template = compiled.getOrInsertComputed(code, () => compile(`\${${code}}`));
    try {
      return template ? template(values) : threw;
    } catch {
      return threw; // The caller looks at the operands instead.
    }
  }

  function falseParts(node: AnyNode, values: Values): AnyNode[] {
    if (node.type === "ParenthesizedExpression") return falseParts(node.expression, values);
    if (node.type === "LogicalExpression" && node.operator === "&&")
      return [node.left, node.right].flatMap((one) => falseParts(one, values));
    const value = evaluate(
      textOf(node.type === "ConditionalExpression" ? node.test : node),
      values,
    );
    if (node.type === "ConditionalExpression" && value !== threw)
      return falseParts(value ? node.consequent : node.alternate, values);
    return value && value !== threw ? [] : [node];
  }

  /** The largest variables and fields that have a value outside the functions of the expression. */
  function operands(node: AnyNode, values: Values): AnyNode[] {
    const within = (nodes: readonly AnyNode[]) => nodes.flatMap((one) => operands(one, values));
    if (node.type === "CallExpression") {
      const { callee } = node;
      return within([
        ...(callee.type === "MemberExpression" ? [callee.object] : []),
        ...node.arguments,
      ]);
    }
    if (node.type !== "MemberExpression" && node.type !== "Identifier")
      return within(childrenOf(node));
    if (!pathsOf(node).some(([name = ""]) => name in values)) return [];
    if (evaluate(textOf(node), values) !== threw) return [node];
    return node.type === "MemberExpression" ? within([node.object]) : [];
  }

  function mismatchOf(part: AnyNode, values: Values): Mismatch {
    const all = operands(part, values);
    const sources = new Set(
      [...all.filter((one) => responsePaths(one).length > 0), ...all].map(textOf),
    );
    return {
      condition: oneLine(textOf(part)),
      values: [...sources]
        .slice(0, valuesMax)
        .map((code) => ({ source: oneLine(code), value: format(evaluate(code, values), code) })),
    };
  }

  return (values) =>
    trees
      .flatMap((tree) => falseParts(tree, values))
      .map((part) => ({ reads: responsePaths(part), describe: () => mismatchOf(part, values) }));
}

function responsePaths(node: AnyNode): FalsePart["reads"] {
  return pathsOf(node).filter(([name = ""]) => responseFields.includes(name));
}

function oneLine(code: string): string {
  return plainText(code).replaceAll(/\s*\n\s*/g, " ");
}

/** Secrets are masked first, because escaping or a cut could change one. */
function format(value: unknown, code: string): string {
  // Without its name next to it, the search for secrets in a bundle would miss it.
  const name = code.match(/[\w-]+/g)?.at(-1) ?? "";
  if (value && typeof value === "string" && isSecretName(name)) return '"***"';
  const masked = (_: string, one: unknown) =>
    typeof one === "string" || typeof one === "bigint" ? plainText(String(one)) : one;
  const text = plainText(JSON.stringify(value, masked) ?? "undefined");
  return clipped(text, valueCharsMax);
}
