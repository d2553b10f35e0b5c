import { existsSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { readResult } from "../../reports/store/run-folder.ts";
import { mappingIn, parseYamlSource } from "../../workloads/yaml/yaml-source.ts";
import { withImagesOfRun } from "../interfaces/planned-images.ts";
import { withImage } from "../run/planning/with-image.ts";
import { readArchivedSystem } from "../systems/archive/archived-system.ts";
import { systemSubject } from "../systems/system-subject.ts";
import { findBuiltIn, type NamedFile, readNamed } from "./terminal/inputs.ts";
import type { WithSystems } from "./with-system.ts";

/** The inputs of a stored run. */
type StoredRun = NamedFile & {
  readonly registries: WithSystems;
  readonly flags: { readonly driver: string; readonly seed: string; readonly bug?: string };
};

/** The name of a built-in workload takes precedence over a local folder of that name. */
export function isStoredRun(name: string): boolean {
  return existsSync(join(name, "result.json")) && findBuiltIn(name, "workloads") === undefined;
}

/** Reads a run from its folder alone, in order to repeat it. Throws an `InputError` or `E_RUN_DIR`. */
export async function readStoredRun(
  runDir: string,
  registries: WithSystems,
  onNote: (line: string) => void,
): Promise<StoredRun> {
  const { driver, seed, bug, provenance, variant } = await readResult(runDir);
  const flags = {
    driver: driver === "running" ? "auto" : driver,
    seed: String(seed),
    ...(bug === null ? {} : { bug }),
  };
  const { file, text } = await readNamed(join(runDir, "workload.yaml"), "workloads");
  const { system: original } = mappingIn(parseYamlSource(file, text).value);
  if (typeof original !== "string") return { file, text, registries, flags };

  const { system, otherImage } = readArchivedSystem(runDir, registries.models, variant);
  for (const { path } of system.parts) {
    if (path.startsWith(resolve(runDir) + sep)) continue;
    onNote(
      `warning: the run refers to ${path} by its absolute path, so Whitewater reads its current contents`,
    );
  }
  let subject = systemSubject(system);
  if ("containers" in subject) {
    const executed = otherImage === null ? subject : withImage(subject, otherImage);
    subject = { ...executed, containers: withImagesOfRun(executed.containers, provenance) };
  }
  const subjects = new Map([...registries.subjects, [system.name, subject]]);
  const systemFiles = new Map([[resolve(runDir, original), system.name]]);
  return { file, text, flags, registries: { ...registries, subjects, systemFiles } };
}
