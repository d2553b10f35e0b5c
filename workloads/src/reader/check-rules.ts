import { ruleNames } from "../custom-check.ts";
import { type Diagnostic, unexpected } from "../yaml/diagnostic.ts";
import { readExpression, TemplateError } from "../yaml/expressions.ts";
import { listIn, mappingIn } from "../yaml/yaml-source.ts";

/** Checks the rules of an unvalidated `check`, without executing them. `functions` are the system's operations, if known. */
export function* checkRules(check: unknown, functions: readonly string[]): Generator<Diagnostic> {
  for (const [at, { rule, f }] of listIn(check).map(mappingIn).entries()) {
    if (typeof rule !== "string") continue;
    const problem = problemOf(rule.trim());
    if (problem !== null) yield { path: ["check", at, "rule"], message: `rule: ${problem}` };
    for (const name of functions.length > 0 ? [f].flat() : []) {
      if (typeof name !== "string" || functions.includes(name)) continue;
      yield unexpected(["check", at, "f"], `one of ${functions.join(", ")}`, name, functions);
    }
  }
}

function problemOf(rule: string): string | null {
  try {
    const isSingle =
      rule.startsWith("${") && readExpression(rule, 2, ruleNames).end === rule.length;
    return isSingle
      ? null
      : `expected one expression and no text around it, such as \${result > 0}`;
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    return error.mistake;
  }
}
