import { existsSync, readFileSync, statSync } from "node:fs";
import { copyFile, mkdir } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import {
  type CustomCheck,
  customCheckOf,
  isCustomCheck,
  mapPath,
} from "../../workloads/custom-check.ts";
import type { Workload } from "../../workloads/workload.ts";
import { folderOfAll } from "../systems/archive/copy-system.ts";
import { programFiles } from "../systems/archive/program-files.ts";
import { checksFolder } from "../systems/archive/stored-checks.ts";
import { trustRun } from "../systems/archive/trusted-runs.ts";

/** Copies the files of the custom checks into a run's folder. Returns the workload with the paths of the copies. */
export async function keepChecks(workload: Workload, runDir: string): Promise<Workload> {
  const custom = workload.check.flatMap((check) => customCheckOf(check) ?? []);
  if (custom.length === 0) return workload;
  const files = custom.flatMap(filesOf);
  const folders = custom.flatMap((check) => (check.kind === "program" ? check.cwd : []));
  // The copies keep their relative positions, so that imports still work.
  const root = folderOfAll([...files, ...folders.map((folder) => join(folder, "file"))]);
  const copyOf = (path: string): string => `./${join(checksFolder, relative(root, path))}`;
  for (const folder of [...folders, ...files.map(dirname)]) {
    await mkdir(join(runDir, copyOf(folder)), { recursive: true });
  }
  for (const file of new Set(files)) await copyFile(file, join(runDir, copyOf(file)));
  return { ...workload, check: workload.check.map((one) => mapPath(one, copyOf)) };
}

/** Lets this machine execute the copies later. Call it after the run's workload is written. */
export async function trustChecks({ check }: Workload, runDir: string): Promise<void> {
  if (check.some(isCustomCheck)) await trustRun(runDir);
}

function filesOf(check: CustomCheck): string[] {
  if (check.kind === "program") return programFiles({ command: check.command, folder: check.cwd });
  const files = new Set([check.file]);
  for (const file of files) {
    const imports = /\b(?:from|import|require)[\s(]*["'](\.\.?\/[^"']+)["']/g;
    for (const [, path = ""] of readFileSync(file, "utf8").matchAll(imports)) {
      const imported = resolve(dirname(file), path);
      if (existsSync(imported) && statSync(imported).isFile()) files.add(imported);
    }
  }
  return [...files];
}
