import { statSync } from "node:fs";
import { resolve } from "node:path";
import { checkers } from "porcupine-ts";
import { customCheckOf, mapPath, pathPattern, requiredFiles } from "../custom-check.ts";
import { hasOwnChecker } from "../models/models.ts";
import type { CheckSpec, Workload } from "../workload.ts";
import { type Diagnostic, unexpected } from "../yaml/diagnostic.ts";
import {
  duration,
  kebabCase,
  key,
  mapping,
  matching,
  nonEmptyListOf,
  oneOf,
  rate,
  type Schema,
  taggedUnion,
  when,
} from "../yaml/schema.ts";
import { durationIn, formatDuration, parseDurationMs, parseRate } from "../yaml/units.ts";
import { listIn, mappingIn } from "../yaml/yaml-source.ts";
import type { Registries } from "./registries.ts";

/** An entry of `check` after the schema accepted it. A program or a rule has no `checker`. */
export type WrittenCheck = { readonly checker?: string } & CheckSpec["options"];

export const anyPath: Schema = { type: "string", pattern: pathPattern.source };
const modulePath: Schema = matching(
  "a JavaScript module such as ./check.mjs (for other languages, use `program`)",
  "\\.[cm]?[jt]s$",
);
const timeout = key(duration, "The time limit of a custom model, checker, program or rule.", "60s");
const groups = key(
  nonEmptyListOf("a list of group names", kebabCase),
  "The client groups whose reads it examines. It still sees all writes. Default: all.",
);

const checkerKeys = {
  checker: key(modulePath, "The path of a custom checker, relative to this file."),
  options: key({ title: "a mapping", type: "object" }, "Passed to the checker as `options`."),
  timeout,
  groups,
};
const programKeys = {
  program: key(
    matching("a command such as python3 invariant.py", "\\S"),
    "A command that reads the history on standard input and prints a result. It runs without a shell.",
  ),
  cwd: key(
    { title: "the path of a folder", type: "string" },
    "The program's working directory, relative to this file. Default: the folder of this file.",
  ),
  timeout,
  groups,
};
const ruleKeys = {
  name: key(kebabCase, "The name of a rule, as findings use it."),
  f: key(
    {
      title: "an operation, or a list of them",
      type: ["string", "array"],
      minItems: 1,
      items: { type: "string" },
    },
    "The operations to whose responses the rule applies.",
  ),
  rule: key(
    { title: "an expression", type: "string" },
    "An expression that must be true for each successful response.",
  ),
  timeout,
  groups,
};

/** One entry of `check`: a rule, a program, a custom checker or a built-in checker. */
export function checkEntrySchema(registries: Registries): Schema {
  const others = when(
    { type: "object", required: ["program"] },
    mapping("a mapping with program", programKeys),
    when(
      { type: "object", required: ["checker"], properties: { checker: anyPath } },
      mapping("a mapping with checker", checkerKeys),
      checkSchema(registries),
    ),
  );
  const rule = mapping("a mapping with name, f and rule", ruleKeys, "name", "f", "rule");
  return when({ type: "object", required: ["rule"] }, rule, others);
}

/** An entry of `check` that names a built-in checker. */
export function checkSchema({ checkers, models }: Registries): Schema {
  const sequential = [...models.keys()].filter((name) => !hasOwnChecker(name));
  const branches = [...checkers.values()].map((one) => {
    const { name, options, required, linearizes, separatesReads } = one;
    const keys = Object.entries(options).map(([option, schema]) => [
      writtenOption(option),
      optionSchema(option, schema as Schema, linearizes ? sequential : null),
    ]);
    const checker = key({ const: name }, "The checker to run.");
    const shared = { ...(linearizes && { timeout }), ...(separatesReads && { groups }) };
    const properties = { checker, ...Object.fromEntries(keys), ...shared };
    return { additionalProperties: false, required: required.map(writtenOption), properties };
  });
  return taggedUnion("checker", branches);
}

/** A checker's option `withinMs` is `within: 10s` in YAML, and one that ends with `PerSecond` is a rate. */
export function writtenOption(name: string): string {
  return name === "goneAtMostMs" ? "maxOutage" : name.replace(/(Ms|PerSecond)$/, "");
}

/** `models` is null for a checker that takes no custom model. */
function optionSchema(name: string, schema: Schema, models: Iterable<string> | null): Schema {
  const { description } = schema;
  if (name === "model" && models !== null) {
    const title = `one of ${[...models].join(", ")}, or the path of a custom model`;
    return { ...when(anyPath, modulePath, oneOf(models)), title, description };
  }
  if (name === "goneAtMostMs") return { ...duration, description };
  if (name.endsWith("PerSecond")) return { ...rate, description };
  return name.endsWith("Ms") ? { ...duration, description } : schema;
}

/**
 * Converts a check to the form that checkers take, with durations in milliseconds. `durationMs` is NaN if the length of the
 * load varies.
 */
export function parseCheck(
  { checker = "program", ...written }: WrittenCheck,
  { known, durationMs }: { readonly known: object; readonly durationMs: number },
): CheckSpec {
  const entries = Object.entries(written).map(([name, value]) => {
    // `check RUN` passes a stored workload without resolving its aliases.
    const isMeant = (option: string) => writtenOption(option) === name || option === `${name}Ms`;
    const option = [...Object.keys(known), "timeoutMs"].find(isMeant) ?? name;
    if (option.endsWith("Ms")) return [option, parseDurationMs(String(value))];
    return [option, option.endsWith("PerSecond") ? parseRate(String(value)) : value];
  });
  const options: CheckSpec["options"] = Object.fromEntries(entries);
  // The rate applies to the load only, so the reads after it do not count.
  const isOfRate = "rateAtLeastPerSecond" in options && !Number.isNaN(durationMs);
  return { checker, options: isOfRate ? { overMs: durationMs, ...options } : options };
}

/** Formats a check as it appears in a workload file. */
export function formatCheck({ checker, options }: CheckSpec): object {
  const written = Object.entries(options).map(([name, value]) => {
    if (name.endsWith("Ms")) return [writtenOption(name), formatDuration(Number(value))];
    return [writtenOption(name), name.endsWith("PerSecond") ? `${value}/s` : value];
  });
  return {
    ...(!("program" in options || "rule" in options) && { checker }),
    ...Object.fromEntries(written),
  };
}

/** Checks that the files of custom checks exist, without executing them. Paths are relative to `folder`. */
export function* checkCustomFiles(written: unknown, folder: string): Generator<Diagnostic> {
  for (const [at, entry] of listIn(mappingIn(written)["check"]).map(mappingIn).entries()) {
    const check = { checker: String(entry["checker"]), options: entry };
    const custom = customCheckOf(mapPath(check, (path) => resolve(folder, path)));
    const { timeout: limit, cwd } = entry;
    if (custom === null && checkers[check.checker]?.linearizes && limit !== undefined) {
      const message = "timeout: only a custom model, checker or program has this key";
      yield { path: ["check", at, "timeout"], message, at: "key" };
    }
    if (custom === null) continue;
    if (durationIn(limit) === 0 || Number(durationIn(limit)) > 24 * 3_600_000) {
      yield unexpected(["check", at, "timeout"], "more than 0s, at most 24h", limit);
    }
    if (custom.kind === "program" && typeOf(custom.cwd) !== "folder") {
      yield unexpected(["check", at, "cwd"], "an existing folder", cwd);
      continue;
    }
    for (const file of requiredFiles(custom).filter((one) => typeOf(one) !== "file")) {
      const message = `${custom.kind}: cannot find the file ${file}. Paths are relative to the workload file`;
      yield { path: ["check", at, custom.kind], message };
    }
  }
}

export function typeOf(path: string): "file" | "folder" | null {
  try {
    return statSync(path).isDirectory() ? "folder" : "file";
  } catch {
    return null;
  }
}

export function withAbsolutePaths(workload: Workload, folder: string): Workload {
  const check = workload.check.map((one) => mapPath(one, (path) => resolve(folder, path)));
  return { ...workload, check };
}
