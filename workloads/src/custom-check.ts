import { basename, resolve } from "node:path";
import { checkers } from "porcupine-ts";
import { groupsOfCheck } from "porcupine-ts/internal";
import { splitWords } from "../../cluster/interfaces/utilities/split-words.ts";
import type { CheckSpec } from "./workload.ts";

/** An expression that must be true for each response to these functions. `title` is the entry's `name`. */
export type Rule = {
  readonly title: string;
  readonly rule: string;
  readonly functions: readonly string[];
};

/** The variables of a rule. */
export const ruleNames: readonly string[] = "f key value result node process earlier".split(" ");

/** A check that executes the user's code. Its paths are absolute once the workload is loaded. */
export type CustomCheck = {
  /** The name in results and findings: the name of the file or rule, or the command. It does not depend on where the files are. */
  readonly name: string;
  readonly timeoutMs: number;
  /** Set if it examines only the reads of these client groups. */
  readonly groups?: readonly string[];
} & (
  | { readonly kind: "checker"; readonly file: string; readonly options: unknown }
  | { readonly kind: "model"; readonly file: string; readonly initial: unknown }
  | { readonly kind: "program"; readonly command: string; readonly cwd: string }
  | ({ readonly kind: "rule" } & Rule)
);

/** The names of built-in checkers and models contain neither character. */
export const pathPattern: RegExp = /[./]/;

export function isPath(name: unknown): name is string {
  return typeof name === "string" && pathPattern.test(name);
}

/** Returns null for a built-in check. */
export function customCheckOf({ checker, options }: CheckSpec): CustomCheck | null {
  const { program, cwd = ".", model, initial = null, options: own = {} } = options;
  const groups = groupsOfCheck(options);
  const scope = { timeoutMs: Number(options["timeoutMs"] ?? 60_000), ...(groups && { groups }) };
  if (typeof options["rule"] === "string") {
    const [title, functions] = [String(options["name"]), [options["f"]].flat().map(String)];
    const rule = { title, functions, rule: options["rule"].trim() };
    return { kind: "rule", name: `rule ${title}`, ...scope, ...rule };
  }
  if (typeof program === "string") {
    return { kind: "program", name: program, ...scope, command: program, cwd: String(cwd) };
  }
  if (isPath(checker)) {
    return { kind: "checker", name: basename(checker), ...scope, file: checker, options: own };
  }
  if (!checkers[checker]?.linearizes || !isPath(model)) return null;
  return { kind: "model", name: basename(model), ...scope, file: model, initial };
}

export function isCustomCheck(check: CheckSpec): boolean {
  return customCheckOf(check) !== null;
}

/** Replaces the path of a custom check: its file, or its program's working directory. */
export function mapPath(check: CheckSpec, to: (path: string) => string): CheckSpec {
  const custom = customCheckOf(check);
  if (custom === null || custom.kind === "rule") return check;
  if (custom.kind === "checker") return { ...check, checker: to(custom.file) };
  const path = custom.kind === "model" ? { model: to(custom.file) } : { cwd: to(custom.cwd) };
  return { ...check, options: { ...check.options, ...path } };
}

/** The files that must exist. In a command, these are an executable with a path and a script that follows it. */
export function requiredFiles(check: CustomCheck): string[] {
  if (check.kind === "rule") return [];
  if (check.kind !== "program") return [check.file];
  const [executable = "", script = ""] = splitWords(check.command);
  return [
    ...(executable.includes("/") ? [executable] : []),
    ...(/^[^-].*\.(py|[cm]?[jt]s|rb|sh|pl|php|lua|java|exs|clj)$/.test(script) ? [script] : []),
  ].map((word) => resolve(check.cwd, word));
}
