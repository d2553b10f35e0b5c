import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { stringify } from "yaml";
import { isSystemPath } from "../../../workloads/src/reader/named-system.ts";
import type { Registries as ReaderRegistries } from "../../../workloads/src/reader/registries.ts";
import type { OnWarning } from "../../../workloads/src/yaml/workload-error.ts";
import { isMapping, mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { System } from "../../interfaces/system.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import type { Variant } from "../../interfaces/variants.ts";
import { defaultWorkload } from "../../systems/default-workload.ts";
import { readSystem } from "../../systems/read-system.ts";
import { requireLibrary } from "../../systems/statements/connection.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import type { Registries } from "../planning/plan-run.ts";
import type { NamedFile } from "./named-file.ts";

/** The registries, including the stores that system files describe. */
export type WithSystems = Omit<ReaderRegistries, "systems"> &
  Pick<Registries, "systems" | "systemFiles" | "variants"> & {
    readonly readProgram: (path: string) => ReadSystem;
  };

/** A system, and the text of its default workload. */
type ReadSystem = { readonly system: System; readonly text: string };

/** Whether this system file describes a user's program for the simulator. */
export function isProgramFile(file: string): boolean {
  return existsSync(file) && "bin" in mappingIn(parseYamlSource(file, readText(file)).value);
}

/** Returns the text of a workload file. For a system file, returns its default workload and adds the system to the registries. */
export function withSystem(
  { file, text }: NamedFile,
  registries: WithSystems,
  onWarning?: OnWarning,
): { readonly text: string; readonly registries: WithSystems } {
  if (isSystemFile({ file, text })) return addSystem(file, registries, onWarning);
  const written = mappingIn(parseYamlSource(file, text).value);
  const named = written["system"];
  if (isMapping(named)) {
    const workloadSystems = new Set(registries.workloadSystems).add(resolve(file));
    return { ...addSystem(file, { ...registries, workloadSystems }, onWarning), text };
  }
  if (!isSystemPath(named, dirname(file), registries)) return { text, registries };
  return { ...addSystem(resolve(dirname(file), named), registries, onWarning), text };
}

/** A workload has the key `system` too, so other keys decide. */
export function isSystemFile({ file, text }: NamedFile): boolean {
  const written = mappingIn(parseYamlSource(file, text).value);
  const hasOwnKey = [
    "bin",
    "image",
    "compose",
    "kubernetes",
    "local",
    "extends",
    "port",
    "roles",
  ].some((key) => key in written);
  return hasOwnKey || Array.isArray(written["nodes"]);
}

/** Whether a workload's `system` has the keys of a system file, instead of a name or a path. */
export function hasOwnSystem({ file, text }: NamedFile): boolean {
  return isMapping(mappingIn(parseYamlSource(file, text).value)["system"]);
}

/** Adds this file's system to the registries, and returns the text of its default workload. */
export function addSystem(
  path: string,
  registries: WithSystems,
  onWarning?: OnWarning,
  variant?: Variant,
): { readonly text: string; readonly registries: WithSystems } {
  const read = (): ReadSystem => {
    if (isProgramFile(path) && variant === undefined) return registries.readProgram(path);
    const systemFile = readSystem(path, registries.models, onWarning, undefined, variant);
    requireLibrary(systemFile);
    return { system: systemFromFile(systemFile), text: stringify(defaultWorkload(systemFile)) };
  };
  const { system, text } = read();
  const { systems, systemFiles = new Map<string, string>() } = registries;
  for (const [file, name] of systemFiles) {
    if (name !== system.name || file === resolve(path)) continue;
    const message = `${path} and ${file} are both named ${name}. Change \`system\` in one of them`;
    throw new InputError(message);
  }
  return {
    text,
    registries: {
      ...registries,
      systems: new Map([...systems, [system.name, system]]),
      systemFiles: new Map([...systemFiles, [resolve(path), system.name]]),
    },
  };
}
