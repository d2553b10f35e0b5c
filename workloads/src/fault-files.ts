import { basename } from "node:path";
import { mapValues } from "../../cluster/interfaces/utilities/callbacks.ts";
import { customCheckOf, isCustomCheck, isPath, mapPath } from "./custom-check.ts";
import type { Workload } from "./workload.ts";
import type { Path } from "./yaml/diagnostic.ts";
import { isMapping, type Mapping } from "./yaml/yaml-source.ts";

/** An entry or step whose `fault` is the path of a module. The path is absolute once the workload is loaded. */
type FaultFile = { readonly file: string; readonly entry: Mapping; readonly path: Path };

/** The keys that lead to faults. A key named `fault` anywhere else, as in `options`, is the user's data. */
const scheduleKeys = ["nemesis", "phases", "schedule", "faults", "script", "steps", "act"];

/** Replaces the paths of custom faults in a workload or a schedule, as written or as loaded. */
export function mapFaultFiles<Value>(
  value: Value,
  to: (use: FaultFile) => string,
  path: Path = [],
): Value {
  if (Array.isArray(value))
    return value.map((one, at) => mapFaultFiles(one, to, [...path, at])) as Value;
  if (!isMapping(value)) return value;
  return mapValues(value, (inner, key) => {
    if (key === "fault" && isPath(inner))
      return to({ file: inner, entry: value, path: [...path, key] });
    return scheduleKeys.includes(key) ? mapFaultFiles(inner, to, [...path, key]) : inner;
  }) as Value;
}

export function faultFilesIn(value: unknown): FaultFile[] {
  const uses: FaultFile[] = [];
  mapFaultFiles(value, (use) => {
    uses.push(use);
    return use.file;
  });
  return uses;
}

/** The workload without the paths that differ between machines, for hashing. */
export function withoutFolders(workload: Workload): Workload {
  const check = workload.check.map((one) => mapPath(one, () => customCheckOf(one)?.name ?? ""));
  return mapFaultFiles({ ...workload, check }, ({ file }) => basename(file));
}

export function hasCustomCode(workload: Workload): boolean {
  return workload.check.some(isCustomCheck) || faultFilesIn(workload).length > 0;
}
