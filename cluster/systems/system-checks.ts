import { resolve } from "node:path";
import { checkers, models } from "porcupine-ts";
import { customCheckOf, isPath, mapPath, requiredFiles } from "../../workloads/src/custom-check.ts";
import {
  checkCustomFiles,
  checkEntrySchema,
  parseCheck,
} from "../../workloads/src/reader/check-entries.ts";
import { checkRules } from "../../workloads/src/reader/check-rules.ts";
import type { Registries } from "../../workloads/src/reader/registries.ts";
import type { CheckSpec } from "../../workloads/src/workload.ts";
import type { Diagnostic, Path } from "../../workloads/src/yaml/diagnostic.ts";
import { when } from "../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../workloads/src/yaml/schema-problems.ts";
import { isCommandCheck } from "./command-checks.ts";
import { writtenOperations } from "./custom-operations.ts";
import type { SystemConfig } from "./system-config.ts";
import type { SystemPart } from "./system-file.ts";

type FolderOf = (path: Path) => string;

/** Validates `check` and a model file as in a workload, so that an error names its line in the system file. */
export function* checkSystemChecks(
  written: SystemConfig,
  folderOf: FolderOf,
): Generator<Diagnostic> {
  const { model, check = [] } = written;
  if (check.length > 0) {
    const known = { checkers: mapOf(checkers), models: mapOf(models) } as Partial<Registries>;
    const items = when({ required: ["run"] }, {}, checkEntrySchema(known as Registries));
    const schema = { properties: { check: { items } } };
    yield* findSchemaProblems({ check }, schema);
    yield* checkCustomFiles({ check }, folderOf(["check"]));
    yield* checkRules(
      check,
      writtenOperations(written).map(([f]) => f),
    );
    for (const [at, { groups }] of check.entries()) {
      const message = "groups: only a workload has client groups, so move this check there";
      if (Array.isArray(groups)) yield { path: ["check", at, "groups"], message, at: "key" };
    }
  }
  for (const { message } of checkCustomFiles({ check: impliedBy(model) }, folderOf(["model"]))) {
    yield { path: ["model"], message };
  }
}

/** The checks that a system file adds to its default run, with absolute paths, and the files that they need. */
export function readSystemChecks(
  { model, check = [] }: SystemConfig,
  folderOf: FolderOf,
): { readonly checks: readonly CheckSpec[]; readonly parts: readonly SystemPart[] } {
  const parse = (entries: typeof check, key: string): CheckSpec[] =>
    entries
      .filter((one) => !isCommandCheck(one))
      .map((one) =>
        parseCheck(one, {
          known: checkers[one.checker ?? ""]?.options ?? {},
          durationMs: Number.NaN,
        }),
      )
      .map((one) => mapPath(one, (path) => resolve(folderOf([key]), path)));
  const isListed = check.some((one) => one["model"] === model);
  const checks = [...parse(isListed ? [] : impliedBy(model), "model"), ...parse(check, "check")];
  const parts = checks.flatMap((one): SystemPart[] => {
    const custom = customCheckOf(one);
    if (custom === null) return [];
    if (custom.kind !== "program") return requiredFiles(custom).map((path) => ({ path }));
    // An absolute path in a command is installed software.
    const own = requiredFiles(custom).filter((path) => !custom.command.includes(path));
    return [{ path: custom.cwd, files: [] }, ...own.map((path) => ({ path }))];
  });
  return { checks, parts };
}

function impliedBy(model: unknown): NonNullable<SystemConfig["check"]> {
  return isPath(model) ? [{ checker: "linearizable", model }] : [];
}

function mapOf<Value>(record: Readonly<Record<string, Value>>): ReadonlyMap<string, Value> {
  return new Map(Object.entries(record));
}
