import { dirname, resolve } from "node:path";
import { stringify } from "yaml";
import type { OnWarning } from "../../workloads/yaml/workload-error.ts";
import { mappingIn, parseYamlSource } from "../../workloads/yaml/yaml-source.ts";
import { InputError } from "../interfaces/errors.ts";
import type { Variant } from "../interfaces/variants.ts";
import type { FullRegistries } from "../registry/registry.ts";
import type { CampaignRunOptions } from "../run/campaign/plan-campaign.ts";
import type { Registries } from "../run/planning/plan-run.ts";
import { defaultWorkload } from "../systems/default-workload.ts";
import { readSystem } from "../systems/read-system.ts";
import { systemSubject } from "../systems/system-subject.ts";
import type { NamedFile } from "./terminal/inputs.ts";

/** The registries, including the stores that system files describe. */
export type WithSystems = Omit<FullRegistries, "subjects"> &
  Pick<Registries, "subjects" | "systemFiles"> &
  Pick<CampaignRunOptions["registries"], "variants">;

/** Returns the text of a workload file. For a system file, returns its default workload and adds the system to the subjects. */
export function withSystem(
  { file, text }: NamedFile,
  registries: WithSystems,
  onWarning?: OnWarning,
): { readonly text: string; readonly registries: WithSystems } {
  const written = mappingIn(parseYamlSource(file, text).value);
  const isSystem =
    "image" in written ||
    "compose" in written ||
    "extends" in written ||
    "port" in written ||
    Array.isArray(written["nodes"]);
  const named = written["system"];
  if (!isSystem && typeof named !== "string") return { text, registries };
  const path = isSystem ? file : resolve(dirname(file), String(named));
  const added = addSystem(path, registries, onWarning);
  return isSystem ? added : { ...added, text };
}

/** Adds this file's system to the subjects, and returns the text of its default workload. */
export function addSystem(
  path: string,
  registries: WithSystems,
  onWarning?: OnWarning,
  variant?: Variant,
): { readonly text: string; readonly registries: WithSystems } {
  const system = readSystem(path, registries.models, onWarning, undefined, variant);
  const { subjects, systemFiles = new Map<string, string>() } = registries;
  for (const [file, name] of systemFiles) {
    if (name !== system.name || file === resolve(path)) continue;
    const message = `${path} and ${file} are both named ${name}. Change \`system\` in one of them`;
    throw new InputError(message);
  }
  return {
    text: stringify(defaultWorkload(system)),
    registries: {
      ...registries,
      subjects: new Map([...subjects, [system.name, systemSubject(system)]]),
      systemFiles: new Map([...systemFiles, [resolve(path), system.name]]),
    },
  };
}
