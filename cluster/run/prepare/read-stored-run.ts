import { existsSync, readFileSync, statSync } from "node:fs";
import { isAbsolute, join, resolve, sep } from "node:path";
import { driverTraits } from "../../../reports/drivers.ts";
import { readResult } from "../../../reports/store/run-folder.ts";
import { systemPathIn } from "../../../workloads/src/reader/named-system.ts";
import { isMapping, mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { System } from "../../interfaces/system.ts";
import { withImagesOfRun } from "../../interfaces/utilities/planned-images.ts";
import {
  findArchivedSystem,
  readArchivedSystem,
  readContents,
  warnVariables,
} from "../../systems/archive/archived-system.ts";
import { readOriginalSystem, withOriginalSuite } from "../../systems/archive/original-system.ts";
import { checksFolder } from "../../systems/archive/stored-checks.ts";
import { requireFiles } from "../../systems/archive/stored-files.ts";
import { readExtended } from "../../systems/merge-files.ts";
import { readSystem } from "../../systems/read-system.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { withImage } from "../planning/with-image.ts";
import { findBuiltIn, type NamedFile, readNamed } from "./named-file.ts";
import { isProgramFile, type WithSystems } from "./with-system.ts";

/** The inputs of a stored run. */
type StoredRun = NamedFile & {
  readonly registries: WithSystems;
  readonly hasStoppedEarly?: boolean;
  readonly flags: { readonly driver: string; readonly seed: number; readonly bug?: string };
};

/** The name of a built-in workload takes precedence over a local folder of that name, but `./NAME` is the folder. */
export function isStoredRun(name: string): boolean {
  const isPath = /[\\/]/.test(name) || findBuiltIn(name, "workloads") === undefined;
  return isPath && existsSync(join(name, "result.json"));
}

/**
 * Reads a run from its folder, in order to repeat it. The system comes from the user's files instead with `isCurrent`, or if they
 * differ from the run's copy only in their secrets.
 * Throws an `InputError` or `E_RUN_DIR`.
 */
export async function readStoredRun(
  runDir: string,
  registries: WithSystems,
  onNote: (line: string) => void,
  isCurrent = false,
): Promise<StoredRun> {
  const {
    driver,
    seed,
    bug,
    provenance,
    variant,
    exercised,
    subject: name,
  } = await readResult(runDir);
  const flags = {
    driver: driverTraits(driver).isChosenBySystem ? "auto" : driver,
    seed,
    ...(bug === null ? {} : { bug }),
  };
  requireFiles(runDir, checksFolder);
  const { file, text } = await readNamed(join(runDir, "workload.yaml"), "workloads");
  const original = systemPathIn(mappingIn(parseYamlSource(file, text).value));
  if (original === undefined) return { file, text, registries, flags };

  const recorded = resolve(runDir, original);
  const own = isOutsideRun(original) ? findOwnSystem(recorded, name, runDir) : undefined;
  const withSystemOf = (read: System): WithSystems => {
    // The new run refers to the user's file too, so that it can be repeated with that.
    const source = read.source && { ...read.source, path: own ?? read.source.path };
    const systems = new Map([...registries.systems, [read.name, { ...read, source }]]);
    return { ...registries, systems, systemFiles: new Map([[recorded, read.name]]) };
  };
  // This must be the file that the trust prompt has shown.
  const archived = findArchivedSystem(runDir);
  const current = isCurrent && isOutsideRun(original) ? (own ?? missing(recorded)) : undefined;
  if (isProgramFile(archived.file)) {
    const { system } = registries.readProgram(current ?? archived.file);
    return { file, text, flags, registries: withSystemOf(system) };
  }
  const { models } = registries;
  const outside =
    current === undefined
      ? await readOriginalSystem(runDir, recorded, models, variant)
      : readSystem(current, models, undefined, undefined, variant);
  const systemFile =
    outside ?? withOriginalSuite(runDir, readArchivedSystem(runDir, models, variant).system, own);
  if (isCurrent) onNote(`using the system file ${systemFile.file}`);
  for (const warning of warnVariables(runDir, systemFile)) onNote(warning);
  for (const { path } of isCurrent || outside ? [] : systemFile.parts) {
    if (path.startsWith(resolve(runDir) + sep)) continue;
    onNote(
      `warning: the run refers to ${path} by its absolute path, so Whitewater reads its current contents. To use the run's copy, write a relative path in the system's files`,
    );
  }
  const system = { ...withImage(systemFromFile(systemFile), archived.otherImage ?? undefined) };
  const containers = containersOf(system);
  // A bundle's sources may have other passwords than the run's image, or a maintainer's fix.
  const contexts = readContents(runDir)?.contexts?.map((folder) => resolve(runDir, folder));
  if (containers)
    system.deployment = withImagesOfRun(containers, isCurrent ? {} : provenance, contexts);
  const hasStoppedEarly = exercised?.stoppedEarly !== undefined;
  return {
    file,
    text,
    flags,
    hasStoppedEarly,
    registries: withSystemOf(system),
  };
}

/** Whether a run's workload names the user's system file instead of the run's copy. A shrunk workload has a relative path. */
export function isOutsideRun(system: string): boolean {
  return isAbsolute(system) || system.startsWith("..");
}

/**
 * The user's copy of a run's system file. The run may come from another checkout, such as CI's, so each tail of the recorded
 * path is tried in the working directory first.
 */
export function findOwnSystem(recorded: string, name: string, runDir: string): string | undefined {
  const parts = recorded.split(sep).slice(1);
  return [...parts.map((_, at) => resolve(...parts.slice(at))), recorded].find((file) => {
    if (file.startsWith(resolve(runDir) + sep)) return false;
    try {
      const text = statSync(file).isFile() && readFileSync(file, "utf8");
      if (!text) return false;
      const { system = name } = mappingIn(parseYamlSource(file, text).value);
      return (isMapping(system) ? mappingIn(readExtended(file).value)["system"] : system) === name;
    } catch {
      return false;
    }
  });
}

function missing(file: string): never {
  throw new InputError(
    `cannot find the run's system file ${file}, or a copy in this folder. To build only the image, use --image "{ build: FOLDER }"`,
  );
}
