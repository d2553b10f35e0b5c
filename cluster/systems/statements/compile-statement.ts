import { exists, hasFlag } from "@ioredis/commands";
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { splitTemplate, type Template } from "../compile-template.ts";
import type { ProtocolName, StatementSource, StatementText } from "./protocol.ts";

/** Compiles parts of a system file, and reports their mistakes. */
export type StatementCompiler = {
  readonly protocol: ProtocolName;
  text(source: string, names: readonly string[], path: Path): Template;
  report(path: Path, problem: string): void;
};

/** The key `transaction` sends these, because the outcome depends on them. */
const controlVerbs = /^(BEGIN|START|COMMIT|END|ROLLBACK|ABORT|XA|MULTI|EXEC|DISCARD)$/;
const atomicVerbs = /^(SELECT|INSERT|UPDATE|UPSERT|DELETE|REPLACE|MERGE|WITH|SHOW|SET|VALUES)$/;
const scriptVerbs = /^(EVAL|EVALSHA|FCALL)$/;
/** Any other function may write. */
const harmlessCalls =
  /\b(select|from|join|on|where|and|or|not|in|any|exists|count|sum|min|max|coalesce)\s*\(/gi;
const quotesAndComments = /'[^']*'|"[^"]*"|`[^`]*`|--.*|\/\*[\s\S]*?\*\//g;

/** Compiles SQL or a Redis command, whichever the file's protocol is. */
export function compileStatement(
  source: StatementSource,
  names: readonly string[],
  path: Path,
  convert: StatementCompiler,
): StatementText {
  const { protocol } = convert;
  const compile = (text: string): Template => {
    const template = convert.text(text, names, path);
    return (values) => {
      const value = template(values);
      if (value !== undefined && (value !== null || protocol !== "redis")) return value;
      throw new Error(`${text} is ${value}`);
    };
  };
  const report = (problem: string) => convert.report(path, problem);
  const compiled =
    protocol === "redis"
      ? compileCommand(source, compile, report)
      : compileSql(String(source).trim(), protocol === "mysql", compile, report);
  if (controlVerbs.test(compiled.verb))
    report(`Whitewater sends ${compiled.verb} itself. Give the operation the key \`transaction\``);
  return compiled;
}

function compileSql(
  source: string,
  isMysql: boolean,
  compile: (text: string) => Template,
  report: (problem: string) => void,
): StatementText {
  const { literals, expressions } = splitTemplate(source);
  const parameters = expressions.map(compile);
  // A literal part has a `${` only if that expression is malformed.
  for (const literal of literals) compile(literal);
  const join = (between: (at: number) => string) =>
    literals.reduce((text, literal, at) => text + between(at - 1) + literal);
  const code = join(() => "\0").replaceAll(quotesAndComments, (quoted) =>
    // A quoted name may be that of a function.
    /^["`]/.test(quoted) ? " name" : " ",
  );
  if (code.split("\0").length < literals.length)
    report("an expression is bound as a parameter, so it cannot be inside quotes or a comment");
  if (/;\s*\S/.test(code) && !code.includes("$$"))
    report("expected one statement, got several. Write a list of requests");
  const text = join((at) => (isMysql ? "?" : `$${at + 1}`));
  const verb = /[a-z]+/i.exec(code)?.[0].toUpperCase() ?? "";
  const mayBePartial = !atomicVerbs.test(verb);
  return {
    verb,
    isRead:
      /^(SELECT|SHOW)$/.test(verb) &&
      !/\w\s*\(|\bnext\s+value\b|\.nextval\b/i.test(code.replaceAll(harmlessCalls, "")),
    fill(given) {
      const values = parameters.map((parameter) => parameter(given));
      const line = join((at) => literalOf(values[at]));
      return { line, statement: { text, values, mayBePartial } };
    },
  };
}

function literalOf(value: unknown): string {
  if (value === null || (typeof value !== "string" && typeof value !== "object"))
    return String(value);
  return `'${wordOf(value).replaceAll("'", "''")}'`;
}

function wordOf(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

function compileCommand(
  source: StatementSource,
  compile: (text: string) => Template,
  report: (problem: string) => void,
): StatementText {
  const [name = "", ...words] =
    typeof source === "string" ? wordsOf(source, report) : source.map(String);
  if (!/^[\w.-]+$/.test(name)) report(`expected the name of a command first, got "${name}"`);
  const [verb, lower, templates] = [name.toUpperCase(), name.toLowerCase(), words.map(compile)];
  const mayBePartial = scriptVerbs.test(verb);
  return {
    verb,
    isRead: verb === "WATCH" || (exists(lower) && hasFlag(lower, "readonly")),
    fill(given) {
      const values = templates.flatMap((word) => word(given)).map(wordOf);
      const line = `${verb} ${values.join(" ")}`.trim();
      return { line, statement: { text: verb, values, mayBePartial } };
    },
  };
}

/** Splits at the spaces outside the expressions. */
function wordsOf(source: string, report: (problem: string) => void): string[] {
  const { literals, expressions } = splitTemplate(source.trim());
  if (literals.some((literal) => /["']/.test(literal)))
    report('quotes do not join words. Write a list, such as [SET, "${key}", two words]');
  const words = literals.join("\0").split(/\s+/);
  return words.map((word) => word.replaceAll("\0", () => expressions.shift() ?? ""));
}
