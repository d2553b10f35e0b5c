import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type CheckOptions, checkers } from "porcupine-ts";
import { isPath } from "../../../../workloads/src/custom-check.ts";
import type { WorkloadConfig } from "../../../../workloads/src/reader/convert-workload.ts";
import { storedResult } from "./stored-verdict.ts";

type Named = { readonly checker?: unknown; readonly phase?: unknown; readonly model?: unknown };

/** The options that a checker had in this folder's run: model, isolation level, total. Empty if they are not recorded. */
export async function optionsOfRun(
  folder: string,
  checker: string,
  phase?: unknown,
  place = 0,
): Promise<CheckOptions> {
  // Tolerate truncated or foreign files: the history also names a model, and everything else has defaults.
  const model = modelOfResult(folder);
  const written = await optionsOfWorkload(folder, checker, phase, place).catch(() => ({}));
  if (!checkers[checker]?.needsLogs) return { ...model, ...written };
  const { readLogsOfRun } = await import("../../../run/lifecycle/saved/saved-logs.ts");
  return { ...written, logs: readLogsOfRun(folder) };
}

function modelOfResult(folder: string): CheckOptions {
  const { checks = [] } = storedResult(folder);
  const model = checks.find(({ checker }) => checkers[checker]?.linearizes)?.stats?.["model"];
  return typeof model === "string" ? { model } : {};
}

async function optionsOfWorkload(
  folder: string,
  checker: string,
  phase: unknown,
  place: number,
): Promise<CheckOptions> {
  const file = join(folder, "workload.yaml");
  // Loaded lazily, so that checking a plain history starts quickly.
  const { parseYamlSource } = await import("../../../../workloads/src/yaml/yaml-source.ts");
  const { parseCheck } = await import("../../../../workloads/src/reader/check-entries.ts");
  const { parseDurationMs } = await import("../../../../workloads/src/yaml/units.ts");
  const { check = [], duration } = parseYamlSource(file, readFileSync(file, "utf8")).value as Pick<
    WorkloadConfig,
    "check" | "duration"
  >;
  const named = check.filter((one: Named) => one.checker === checker && !isPath(one.model));
  const written = named.filter((one: Named) => one.phase === phase)[place] ?? named[0];
  if (written === undefined) return {};
  const known = checkers[checker]?.options ?? {};
  // A load with phases, or one that ends with its schedule, has no fixed duration.
  const durationMs = duration === undefined ? Number.NaN : parseDurationMs(duration);
  return parseCheck(written, { known, durationMs }).options;
}
