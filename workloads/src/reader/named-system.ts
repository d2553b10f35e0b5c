import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { type Diagnostic, type Path, unexpected } from "../yaml/diagnostic.ts";
import { isMapping, type Mapping, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";
import type { Registries } from "./registries.ts";

/** The third-party systems that `whitewater init system --from` has a template for. */
const templates =
  /^(etcd|jetstream|redis-cluster|redis-streams|redis|postgres|patroni|zookeeper|nats|mariadb|rabbitmq)[^./]*$/i;

/** Any string can be a path, so the readers check the name. Editors offer the `examples` as completions. */
export function systemNameSchema({ systems }: Registries) {
  const title = "the name of a built-in system, or the path of a system file";
  return { title, type: "string", examples: [...systems.keys()] } as const;
}

/** Whether a value of `system` is a path, relative to `folder`, rather than a name. */
export function isSystemPath(
  name: unknown,
  folder: string,
  { systems }: Registries,
): name is string {
  if (typeof name !== "string") return false;
  if (/[./]/.test(name)) return true;
  const entry = statSync(resolve(folder, name), { throwIfNoEntry: false });
  return !systems.has(name) && entry?.isFile() === true;
}

/** The path of the system file in a run's `workload.yaml`. Undefined for a built-in system. */
export function systemPathIn({ system }: Mapping): string | undefined {
  return typeof system === "string" && /[./]/.test(system) ? system : undefined;
}

/** Replaces the path or the keys of a workload's system with the name of that system. */
export function withSystemName(
  source: YamlSource,
  file: string,
  { systemFiles }: Registries,
): YamlSource {
  const { system } = mappingIn(source.value);
  const path = typeof system === "string" ? resolve(dirname(file), system) : resolve(file);
  const name = typeof system === "string" || isMapping(system) ? systemFiles?.get(path) : undefined;
  return name === undefined
    ? source
    : { ...source, value: { ...mappingIn(source.value), system: name } };
}

/** The name of the system whose file this is. Such a file stands for its default workload, unless it is a workload itself. */
export function systemOfFile(
  file: string,
  { systemFiles, workloadSystems }: Pick<Registries, "systemFiles" | "workloadSystems">,
): string | undefined {
  return workloadSystems?.has(resolve(file)) ? undefined : systemFiles?.get(resolve(file));
}

/** Reports a system that is neither built in nor in a file. For a name such as `etcd`, it suggests the template. */
export function unknownSystem(path: Path, name: string, { systems }: Registries): Diagnostic {
  const expected = `one of ${[...systems.keys()].join(", ")}, or the path of a system file`;
  const finding = unexpected(path, expected, name, systems.keys());
  const template = templates.exec(name)?.[1]?.toLowerCase();
  if (template === undefined) return finding;
  const usage = path.length === 1 ? "set system to that file" : "list that file in systems";
  const advice = `Run \`whitewater init system --from ${template}\` to create a system file, and ${usage}.`;
  return { ...finding, message: `${finding.message}. ${advice}` };
}

/** Checks the `system` of a workload, after `withSystemName`. */
export function checkSystem(workload: unknown, registries: Registries): Diagnostic[] {
  const { system } = mappingIn(workload);
  if (isMapping(system)) {
    const message = "system: this command runs only built-in systems. Use `whitewater run`";
    return [{ path: ["system"], message, at: "key" }];
  }
  if (typeof system !== "string" || registries.systems.has(system)) return [];
  if (!/[./]/.test(system)) return [unknownSystem(["system"], system, registries)];
  const message = `system: this command runs only built-in systems. To test ${system}, use \`whitewater run\``;
  return [{ path: ["system"], message }];
}
