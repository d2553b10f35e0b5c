import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, parse, relative, resolve } from "node:path";
import { customCheckOf, mapPath } from "../../../workloads/src/custom-check.ts";
import { faultFilesIn, hasCustomCode } from "../../../workloads/src/fault-files.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { isSecretName } from "../../interfaces/secrets/secret-names.ts";
import { writeCopy } from "../../systems/archive/archived-system.ts";
import { copySystem } from "../../systems/archive/copy-system.ts";
import { checksFolder } from "../../systems/archive/stored-checks.ts";
import { trustRun } from "../../systems/archive/trusted-runs.ts";

// A run's folder gets copies of the user's custom checks and faults, so that the run can be repeated after the originals change.

/** Copies the files of the custom checks into a run's folder. Returns the workload with the paths of the copies. */
export async function keepChecks(workload: Workload, runDir: string): Promise<Workload> {
  const custom = workload.check
    .flatMap((check) => customCheckOf(check) ?? [])
    .filter((one) => one.kind !== "rule");
  if (custom.length === 0) return workload;
  const programs = custom.flatMap((one) =>
    one.kind === "program" ? { command: one.command, folder: one.cwd } : [],
  );
  const modules = custom.flatMap((one) => (one.kind === "program" ? [] : withImports(one.file)));
  const copy = copySystem({ programs, parts: modules.map((path) => ({ path })) });
  await writeCopy(copy, runDir, checksFolder);
  const copyOf = (path: string): string => `./${join(checksFolder, relative(copy.root, path))}`;
  return { ...workload, check: workload.check.map((one) => mapPath(one, copyOf)) };
}

/**
 * Copies the modules of custom faults likewise, and returns the path of each copy by the fault's name. Each has its own
 * folder, so that the path is the same in a shrunk run with fewer faults.
 */
export async function keepFaults(workload: Workload, runDir: string): Promise<Map<string, string>> {
  const copies = new Map<string, string>();
  for (const file of new Set(faultFilesIn(workload).map((use) => use.file))) {
    const copy = copySystem({ programs: [], parts: withImports(file).map((path) => ({ path })) });
    const folder = join(checksFolder, "faults", parse(file).name);
    await writeCopy(copy, runDir, folder);
    copies.set(basename(file), `./${join(folder, relative(copy.root, file))}`);
  }
  return copies;
}

/** Lets this machine execute the copies later. Call it after the run's workload is written. */
export async function trustChecks(workload: Workload, runDir: string): Promise<void> {
  if (hasCustomCode(workload)) await trustRun(runDir);
}

const moduleName = /\.[cm]?[jt]s$/;

/** A module, and all files that it names by a relative path in an import or in `new URL`. The latter skips data named like a secret. */
export function withImports(module: string): string[] {
  const files = new Set([module]);
  for (const file of files) {
    // A file may have been removed since the workload was loaded. The check then reports that.
    if (!existsSync(file) || !moduleName.test(file)) continue;
    const imports = /\b(?:from|import|require|URL)[\s(]*["'](\.\.?\/[^"']+)["']/g;
    for (const [match, path = ""] of readFileSync(file, "utf8").matchAll(imports)) {
      const imported = resolve(dirname(file), path);
      if (match.startsWith("URL") && !moduleName.test(path) && isSecretName(parse(path).name))
        continue;
      if (existsSync(imported) && statSync(imported).isFile()) files.add(imported);
    }
  }
  return [...files];
}
