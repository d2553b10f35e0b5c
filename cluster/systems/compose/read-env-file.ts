import { fillVariables, type Variables } from "./fill-variables.ts";

export const envLine: RegExp =
  /^[ \t]*(?:export[ \t]+)?(?<name>[\w.-]+)[ \t]*(?:(?<sign>[=:])[ \t]*(?:'(?<single>(?:[^'\\]|\\[\s\S])*)'|"(?<double>(?:[^"\\]|\\[\s\S])*)"|(?<plain>[^\r\n]*)))?/gm;
const escapes: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  $: "$$",
};

/**
 * Reads a `.env` or `env_file` as Compose does. Single-quoted values are literal. Other values may use variables from
 * `lookUp`, earlier lines and `earlier` files, in that order. A name without a value takes its value from `lookUp`. Throws a
 * `VariableError`.
 */
export function readEnvFile(
  text: string,
  lookUp: Variables,
  earlier: ReadonlyMap<string, string> = new Map(),
): ReadonlyMap<string, string> {
  const variables = new Map<string, string>();
  const known: Variables = (name) => lookUp(name) ?? variables.get(name) ?? earlier.get(name);
  for (const { groups = {} } of text.replace(/^\uFEFF/, "").matchAll(envLine)) {
    const { name = "", sign, single, double, plain = "" } = groups;
    const value = (): string | undefined => {
      if (sign === undefined) return lookUp(name);
      if (single !== undefined) return single.replaceAll("\\'", "'");
      if (double !== undefined) return fillVariables(withoutEscapes(double), known);
      // A comment needs a space before it, because passwords may contain #.
      return fillVariables(plain.replace(/ #.*$/, "").trim(), known);
    };
    const read = value();
    if (read !== undefined) variables.set(name, read);
  }
  return variables;
}

/** An `env_file` with `format: raw`: everything after the first `=` is the value, including quotes and dollar signs. */
export function readRawEnvFile(text: string, lookUp: Variables): ReadonlyMap<string, string> {
  const variables = new Map<string, string>();
  for (const line of text.split(/\r?\n/)) {
    const [, name, written] = /^\s*([^#=\s]+)(?:=(.*))?$/.exec(line) ?? [];
    const value = name === undefined ? undefined : (written ?? lookUp(name));
    if (name !== undefined && value !== undefined) variables.set(name, value);
  }
  return variables;
}

function withoutEscapes(text: string): string {
  return text.replaceAll(/\\([abfnrtv$"\\])/g, (_, letter: string) => escapes[letter] ?? letter);
}
