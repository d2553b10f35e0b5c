import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isCustomCheck, isPath } from "../../../workloads/custom-check.ts";
import {
  listIn,
  type Mapping,
  mappingIn,
  parseYamlSource,
} from "../../../workloads/yaml/yaml-source.ts";

/** The folder of a run that has the copies of its custom checks. */
export const checksFolder = "checks";

/** The entries of `check` in a run's workload, as they are written. A top-level model file counts as one. */
export function storedChecks(runDir: string): Mapping[] {
  const file = join(runDir, "workload.yaml");
  if (!existsSync(file)) return [];
  const { check, model } = mappingIn(parseYamlSource(file, readFileSync(file, "utf8")).value);
  return [
    ...listIn(check).map(mappingIn),
    ...(isPath(model) ? [{ checker: "linearizable", model }] : []),
  ];
}

export function executesCode(entry: Mapping): boolean {
  return isCustomCheck({ checker: String(entry["checker"]), options: entry });
}

/** The entry's command or file, for a user who decides whether to execute it. */
export function describeCode({ program, model, checker }: Mapping): string {
  if (typeof program === "string") return `program: ${program}`;
  return isPath(checker) ? `checker: ${checker}` : `model: ${model}`;
}
