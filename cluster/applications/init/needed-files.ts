import { existsSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { WorkloadError } from "../../../workloads/src/yaml/workload-error.ts";
import { parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { withEnvironment } from "../../interfaces/utilities/environment.ts";
import { plannedImages } from "../../interfaces/utilities/planned-images.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import { withImports } from "../../run/custom-code/keep-checks.ts";
import { hasOwnSystem, isProgramFile, isSystemFile } from "../../run/prepare/with-system.ts";
import { allModels } from "../../simulation/registry/registry.ts";
import { pipPackages } from "../../systems/archive/dependencies.ts";
import { programFiles } from "../../systems/archive/program-files.ts";
import { filesInGit } from "../../systems/compose/mounts.ts";
import { readAllVariants } from "../../systems/read-system.ts";
import type { SystemFile, SystemPart } from "../../systems/system-file.ts";
import { testedSecrets } from "./tested-file.ts";

/** What it takes to run some workloads, campaigns or system files on another machine. */
export type Needs = {
  readonly parts: readonly SystemPart[];
  /** The files of the client programs that have no image. */
  readonly clientFiles: readonly string[];
  /** Whether a system has `load`. */
  readonly hasSuite: boolean;
  /** Whether an application runs on the machine itself. */
  readonly isLocal: boolean;
  /** The Python packages of those programs and of custom checks. */
  readonly packages: readonly string[];
  /** The system files with errors, whose needs are unknown. */
  readonly unreadable: readonly string[];
};

export function findNeeds(executed: readonly string[]): Needs {
  const files = new Set(executed.map((file) => resolve(file)));
  const [systems, unreadable]: [SystemFile[], string[]] = [[], []];
  // The loop also visits the files that it adds.
  for (const file of files) {
    if (!/\.ya?ml$/.test(file) || !existsSync(file)) continue;
    const text = readText(file);
    const isSystem = isSystemFile({ file, text }) && !isProgramFile(file);
    if (isSystem || hasOwnSystem({ file, text })) {
      const variants = tryRead(file);
      if (variants === null) unreadable.push(file);
      else systems.push(...variants);
    }
    if (!isSystem) for (const named of filesNamedIn(file, text)) files.add(named);
  }
  const clientFiles = systems.flatMap(({ client, deployment }) =>
    client.kind === "program" && !(deployment.kind === "containers" && deployment.client)
      ? programFiles(client)
      : [],
  );
  const suites = systems.flatMap(({ suite }) => suite ?? []);
  return {
    hasSuite: suites.length > 0,
    isLocal: systems.some(({ deployment }) => deployment.kind === "local"),
    parts: [
      ...[...files, ...suites.flatMap(programFiles)].map((path) => ({ path })),
      ...systems.flatMap(partsOf),
    ],
    clientFiles,
    packages: pipPackages([...files, ...clientFiles].filter((file) => existsSync(file))),
    unreadable,
  };
}

/** The secrets may be set only on GitHub. */
function tryRead(file: string): SystemFile[] | null {
  const secrets = Object.fromEntries(testedSecrets(file).map((name) => [name, "set-on-github"]));
  try {
    return withEnvironment(secrets, () => readAllVariants(file, allModels));
  } catch (error) {
    if (error instanceof WorkloadError || error instanceof InputError) return null;
    throw error;
  }
}

/** Any string may name a system, a schedule, a module or a program. */
function filesNamedIn(file: string, text: string): string[] {
  const stringsIn = (value: unknown): string[] =>
    typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(stringsIn);
  return stringsIn(parseYamlSource(file, text).value)
    .flatMap((one) => programFiles({ command: `${one} ${one}.yaml`, folder: dirname(file) }))
    .flatMap(withImports);
}

function partsOf({ parts, programs, deployment, variables }: SystemFile): SystemPart[] {
  const images = deployment.kind === "containers" ? [...plannedImages(deployment).values()] : [];
  const builds = images.flat().flatMap((image) => ("build" in image ? image : []));
  const ofBuilds = builds.flatMap(({ build, dockerfile = "Dockerfile", contexts = {} }) => [
    build,
    resolve(build, dockerfile),
    ...Object.values(contexts).filter((path) => isAbsolute(path)),
  ]);
  const secrets = builds.flatMap((build) => Object.values(build.secrets ?? {}));
  const envFiles = variables.size === 0 ? [] : parts.map(({ path }) => join(dirname(path), ".env"));
  return [
    ...parts.flatMap(({ path, files, ...kind }) => {
      if (files === undefined) return { path, ...kind };
      // A writable mount gets only the tracked files if there are any. The others may be a store's data.
      return filesInGit(path).length > 0 ? [] : files.map((file) => ({ path: join(path, file) }));
    }),
    ...secrets.flatMap((one) =>
      "file" in one ? { path: one.file, holds: "secret" as const } : [],
    ),
    ...[...programs.flatMap(programFiles), ...ofBuilds, ...envFiles].map((path) => ({ path })),
  ].filter(({ path }) => existsSync(path));
}
