import { dirname, resolve } from "node:path";
import { stringify } from "yaml";
import { type Diagnostic, type Path, problemAt } from "../../workloads/src/yaml/diagnostic.ts";
import type { Schema } from "../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../workloads/src/yaml/schema-problems.ts";
import {
  type OnWarning,
  type Problem,
  printWarnings,
  throwIfAny,
  WorkloadError,
} from "../../workloads/src/yaml/workload-error.ts";
import { mappingIn, type YamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import { checkLocalKeys, isLocalApplication } from "../applications/files/local/local-keys.ts";
import { type Local, readLocal } from "../applications/files/local/read-local.ts";
import { checkLoad } from "../applications/files/suite/suite-key.ts";
import { InputError } from "../interfaces/errors.ts";
import { readText } from "../interfaces/utilities/read-text.ts";
import { allVariants, type Variant } from "../interfaces/variants.ts";
import { checkClient, checkGuarantees } from "./check-model.ts";
import { checkRequests, warnAnswers } from "./check-requests.ts";
import { checkCompose } from "./compose/check-compose.ts";
import { findOverride } from "./compose/compose-files.ts";
import { type Compose, readCompose } from "./compose/read-compose.ts";
import { convertSystem } from "./convert-system.ts";
import type { Context } from "./converter.ts";
import { checkCustomOperations, checkOperationNames } from "./custom-operations.ts";
import { checkData } from "./data-directory.ts";
import { checkJourneys, withSteps } from "./journeys.ts";
import { checkKubernetesKeys } from "./kubernetes/kubernetes-keys.ts";
import { type Kubernetes, readKubernetes } from "./kubernetes/read-kubernetes.ts";
import { checkMaintenance } from "./maintenance.ts";
import { has, readVariant } from "./merge-files.ts";
import { checkNamedUsers } from "./named-users.ts";
import { checkReady } from "./ready.ts";
import { entryPorts, isApplication, withServiceRoles } from "./roles/application.ts";
import { checkTopology } from "./roles/check-topology.ts";
import { roleFiles, withAllNodes } from "./roles/role-files.ts";
import { checkRunningNodes, runningPlaces } from "./running-nodes.ts";
import { systemSchema } from "./schema/system-schema.ts";
import { checkStates } from "./states.ts";
import { learnSystemSecrets } from "./surrounding-secrets.ts";
import { checkSystemChecks, readSystemChecks } from "./system-checks.ts";
import type { RoleConfig, SystemConfig } from "./system-config.ts";
import type { SystemFile, SystemPart } from "./system-file.ts";
import { textToKeep } from "./system-secrets.ts";
import { checkTimeouts } from "./timeouts.ts";
import { checkUsers } from "./users.ts";
import { checkVersions } from "./versions.ts";
import { warnCertificates } from "./warn-certificates.ts";

/** The functions of each model, by its name. */
export type ModelFunctions = ReadonlyMap<string, { readonly functions: readonly string[] }>;

/**
 * Reads a system file and the files that it extends. Throws a `WorkloadError` with all their problems, and passes on file
 * system errors. `onWarning` receives settings that are valid but probably unintended. For a copy stored with a run, `kept`
 * holds that run's variables. Dimensions that `variant` omits have their default value.
 */
export function readSystem(
  path: string,
  models: ModelFunctions,
  onWarning?: OnWarning,
  kept?: SystemFile["variables"],
  variant: Variant = {},
): SystemFile {
  const { source: whole, chosen } = readVariant(path, variant);
  const source = checkShape(path, whole, models);
  const folderOf = (path: Path): string =>
    dirname(resolve(source.locate({ path, message: "" }).file));
  const placeOf = (path: Path): string => {
    const { file, line, column } = source.locate({ path, message: "", at: "key" });
    return `${file}:${line}:${column}`;
  };
  const reading = { folderOf, placeOf, variant: chosen?.values };
  const { written, ...nodes } = readNodes(source, reading, kept);
  const { compose, kubernetes, local } = nodes;
  const problems = [
    ...(written.load ? [] : [...checkOperationNames(written), ...checkCustomOperations(written)]),
    ...checkUsers(written),
    ...checkNamedUsers(written),
    ...checkSystemChecks(written, folderOf),
    ...checkGuarantees(written),
    ...checkClient(written),
    ...checkTimeouts(written.timeouts),
    ...checkWithRoles(written, checkRequests, checkReady, checkLocal, ({ data }) =>
      checkData(data),
    ),
    ...checkVersions(written),
    ...checkMaintenance(written),
    ...checkStates(written),
    ...checkRunningNodes(written),
  ];
  const report = (finding: Diagnostic): number => problems.push(finding);
  const system = convertSystem(written, resolve(path), { ...reading, report, ...nodes });
  throwIfAny([...problems.map(source.locate), ...(compose?.problems ?? [])]);
  const files = copiedFiles(written, folderOf);
  const { name: _, ...certificates } = typeof written.tls === "object" ? written.tls : {};
  const ofTls = Object.entries(certificates).map(([key, file]) =>
    resolve(folderOf(["tls", key]), file),
  );
  const { checks, parts: ofChecks } = readSystemChecks(written, folderOf);
  const parts: SystemPart[] = [
    ...source.files.map((file) => ({ path: resolve(file), holds: "yaml" as const })),
    ...[...files, ...ofTls].map((path) => ({ path })),
    ...((compose ?? kubernetes)?.parts ?? []),
    ...ofChecks,
    ...(system.suite ? [{ path: system.suite.folder, files: [] }] : []),
    ...(local ? [{ path: folderOf(["local"]), files: [] }] : []),
  ];
  learnSystemSecrets(parts, compose?.variables);
  const text = textToKeep(whole.value);
  const isWhole = text === stringify(whole.value);
  const warnings = [...warnAnswers(written), ...warnCertificates(parts)].map(source.locate);
  printWarnings([...warnings, ...((compose ?? kubernetes)?.notes ?? [])], onWarning);
  const sources = [...parts.map(({ path }) => path), ...namedFolders(system)];
  const programs = [
    ...(system.client.kind === "program" ? [system.client] : []),
    ...softwareIn(written).flatMap(([{ local }, at]) =>
      local === undefined ? [] : [{ command: local, folder: folderOf([...at, "local"]) }],
    ),
  ];
  return {
    ...system,
    ...(chosen && { variants: { dimensions: chosen.dimensions, chosen: chosen.variant } }),
    checks,
    placeOf,
    text,
    sources,
    parts,
    programs,
    needsFiles: !isWhole || sources.length > source.files.length || programs.length > 0,
    variables: compose?.variables ?? new Map(),
  };
}

/** Throws unless the file fits its schema. In the result, the steps of journeys are among the operations. */
function checkShape<Source extends YamlSource>(
  path: string,
  source: Source,
  models: ModelFunctions,
): Source {
  const keys = mappingIn(source.value);
  if ("bin" in keys) {
    throw new InputError(
      `${path} has \`bin\`, so it supports neither \`try\`, \`extends\`, variants nor --queue. Use it with \`run\`, \`sim\` or \`campaign\``,
    );
  }
  throwIfAny(
    [...checkLoad(keys), ...checkKubernetesKeys(keys), ...checkLocalKeys(keys)].map(source.locate),
  );
  const value = "journeys" in keys || "load" in keys ? { operations: {}, ...keys } : source.value;
  throwIfAny(findSchemaProblems(value, schemaOf(value, models)).map(source.locate));
  throwIfAny([...checkJourneys(value as SystemConfig)].map(source.locate));
  return withSteps({ ...source, value });
}

/** Reads every variant of a system file, starting with the default. Throws a `WorkloadError` with the problems of all variants. */
export function readAllVariants(
  path: string,
  models: ModelFunctions,
  onWarning?: OnWarning,
): [SystemFile, ...SystemFile[]] {
  const warnings = new Set<string>();
  const read = (variant?: Variant): SystemFile =>
    readSystem(path, models, (warning) => warnings.add(warning), undefined, variant);
  const first = read();
  const problems: Problem[] = [];
  const others = allVariants(first.variants?.dimensions ?? {})
    .slice(1)
    .flatMap((variant) => {
      try {
        return [read(variant)];
      } catch (error) {
        if (!(error instanceof WorkloadError)) throw error;
        problems.push(...error.problems);
        return [];
      }
    });
  throwIfAny(problems);
  for (const warning of warnings) onWarning?.(warning);
  return [first, ...others];
}

/** Checks the top-level keys, and each role as a file of its own. */
function checkWithRoles(
  written: SystemConfig,
  ...checks: ((file: SystemConfig) => Iterable<Diagnostic>)[]
): Diagnostic[] {
  const check = (file: SystemConfig): Diagnostic[] => checks.flatMap((one) => [...one(file)]);
  const ofRoles = roleFiles(written).flatMap(({ merged, pathOf }) =>
    check(merged).map((finding) => ({ ...finding, path: pathOf(finding.path) })),
  );
  return [...check(written), ...ofRoles];
}

/** The mappings that say what nodes run, with their paths: the top level, the versions and the roles. */
function softwareIn(written: SystemConfig): (readonly [Partial<RoleConfig>, Path])[] {
  const under = (key: "versions" | "roles") =>
    Object.entries(written[key] ?? {}).map(([name, part]) => [part, [key, name]] as const);
  return [[written, []], ...under("versions"), ...under("roles")];
}

/** The files that are copied into the nodes. */
function copiedFiles(written: SystemConfig, folderOf: (path: Path) => string): string[] {
  return softwareIn(written).flatMap(([{ files = {} }, at]) =>
    Object.entries(files).map(([path, file]) =>
      resolve(folderOf([...at, "files", path]), typeof file === "string" ? file : file.from),
    ),
  );
}

/** The file with all its nodes in `nodes`, and its Compose file or manifests. Only those know the nodes of an application. */
function readNodes(
  source: YamlSource,
  reading: Pick<Context, "folderOf" | "placeOf" | "variant">,
  kept: SystemFile["variables"] | undefined,
): { written: SystemConfig; compose: Compose | null; kubernetes?: Kubernetes; local?: Local } {
  const file = source.value as SystemConfig;
  if (file.kubernetes) return { ...readKubernetes(source, reading), compose: null };
  if (isLocalApplication(file))
    return readLocal(source, (stores) => composeOf(stores, reading.folderOf, kept, true));
  throwIfAny([...checkTopology(file)].map(source.locate));
  const written = isApplication(file)
    ? { services: {}, ...file, nodes: [...entryPorts(file).keys()] }
    : withAllNodes(file);
  throwIfAny(checkWithRoles(written, checkCompose).map(source.locate));
  const compose = composeOf(written, reading.folderOf, kept);
  if (compose === null || !isApplication(file)) return { written, compose };
  throwIfAny(compose.problems);
  return { written: withAllNodes(withServiceRoles(file, compose.services)), compose };
}

/** Null if the nodes are not Compose services. */
function composeOf(
  { compose, nodes, services: application, standIns, ignore = [] }: SystemConfig,
  folderOf: (path: Path) => string,
  kept: SystemFile["variables"] | undefined,
  isPart = false,
): Compose | null {
  if (compose === undefined || typeof nodes !== "object") return null;
  if (runningPlaces({ compose, nodes }) !== null) return null;
  const [file = "", ...others] = [compose]
    .flat()
    .map((name) => resolve(folderOf(["compose"]), name));
  // A list is complete, like Compose's -f flags. A cluster gets an override file only from a list.
  const override = application && !Array.isArray(compose) ? findOverride(file) : undefined;
  const overrides = (override ? [override] : others).map((file) => ({
    file,
    text: readText(file),
  }));
  const choice = { nodes, ignored: ignore, kept, application, standIns: application && standIns };
  const isComplete = override !== undefined || Array.isArray(compose);
  return readCompose(file, readText(file), { ...choice, isPart, ...(isComplete && { overrides }) });
}

/** Nodes of an existing cluster need no image, and Compose services define their own. */
function schemaOf(value: unknown, models: ModelFunctions): Schema {
  const written = mappingIn(value) as Partial<SystemConfig>;
  if ("kubernetes" in written) return systemSchema(models.keys(), "kubernetes");
  if (written.roles !== undefined || isApplication(written) || isLocalApplication(written))
    return systemSchema(models.keys(), "roles");
  if (runningPlaces(written) !== null) return systemSchema(models.keys(), "running");
  return systemSchema(models.keys(), written.compose === undefined ? "whole" : "compose");
}

function* namedFolders({ deployment, client }: Pick<SystemFile, "deployment" | "client">) {
  const containers = deployment.kind === "containers" ? deployment : null;
  const images = [
    containers,
    containers?.client,
    ...Object.values(containers?.ownImages ?? {}).map((images) => ({ images })),
    ...Object.values(containers?.versions ?? {}),
  ].flatMap((user) => user?.images ?? []);
  for (const image of images) if ("build" in image) yield image.build;
  // A program's command may use any file in its folder.
  if (client.kind === "program") yield client.folder;
}

/** A local process would skip the container's setup, and so behave as a different store. */
function* checkLocal(written: SystemConfig): Generator<Diagnostic> {
  if (softwareIn(written).every(([{ local }]) => local === undefined)) return;
  const paths = [["compose"], ["files"], ["setup"], ["admin"], ["restart"], ["client", "image"]];
  for (const path of paths.filter((path) => has(written, path)))
    yield problemAt(path, "needs containers, so it cannot be combined with `local`");
}
