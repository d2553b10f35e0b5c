import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isCustomCheck, isPath } from "../../../workloads/src/custom-check.ts";
import { faultFilesIn } from "../../../workloads/src/fault-files.ts";
import {
  listIn,
  type Mapping,
  mappingIn,
  parseYamlSource,
} from "../../../workloads/src/yaml/yaml-source.ts";

/** The folder of a run that has the copies of its custom checks and faults. */
export const checksFolder = "checks";

/** The entries of `check` in a run's workload, as they are written. A top-level model file counts as one. */
export function storedChecks(runDir: string): Mapping[] {
  const { check, model } = readMapping(join(runDir, "workload.yaml"));
  return [
    ...listIn(check).map(mappingIn),
    ...(isPath(model) ? [{ checker: "linearizable", model }] : []),
  ];
}

/** Everything that repeating a run executes, except its system. A replay takes its faults from `schedule.yaml`. */
export function storedCode(runDir: string): Mapping[] {
  const files = ["workload.yaml", "schedule.yaml"].map((name) => readMapping(join(runDir, name)));
  const faults = faultFilesIn(files).map(({ file: fault, entry }) => {
    const { options = {} } = mappingIn(mappingIn(entry["instance"])["detail"] ?? entry);
    return [JSON.stringify([fault, options]), { fault, options }] as const;
  });
  return [...storedChecks(runDir).filter(executesCode), ...new Map(faults).values()];
}

export function readMapping(file: string): Mapping {
  return existsSync(file) ? mappingIn(parseYamlSource(file, readFileSync(file, "utf8")).value) : {};
}

export function executesCode(entry: Mapping): boolean {
  return isCustomCheck({ checker: String(entry["checker"]), options: entry });
}

/** The entry's command or file, for a user who decides whether to execute it. */
export function describeCode({ program, model, checker, fault, rule }: Mapping): string {
  if (typeof rule === "string") return `rule: ${rule}`;
  if (typeof program === "string") return `program: ${program}`;
  if (checker === undefined) return `fault: ${fault}`;
  return isPath(checker) ? `checker: ${checker}` : `model: ${model}`;
}
