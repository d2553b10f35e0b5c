import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { nearestName } from "../../../workloads/src/yaml/nearest-name.ts";
import { findDeepText, findDeepValue } from "../../../workloads/src/yaml/nesting.ts";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { KubernetesObject, Manifest } from "../../interfaces/kubernetes.ts";
import { learnSecretObject } from "../../interfaces/secrets/secret-objects.ts";
import { learnVariable } from "../../interfaces/secrets/secret-variables.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import type { SystemPart } from "../system-file.ts";
import { learnNames } from "../system-secrets.ts";
import { parseDocuments } from "./kubectl-yaml.ts";
import { findKustomization, kustomize } from "./kustomize.ts";

const usualKinds =
  "ConfigMap CronJob DaemonSet Deployment Job Node PersistentVolume PersistentVolumeClaim Pod PodTemplate ReplicaSet Secret Service ServiceAccount StatefulSet".split(
    " ",
  );

/** Reads a file, a Kustomize folder, or the manifests directly in a folder. Throws an `InputError`. */
export function readManifests(path: string): { parts: SystemPart[]; manifests: Manifest[] } {
  const kustomization = findKustomization(path);
  if (kustomization !== undefined) {
    const { text, parts } = kustomize(kustomization);
    // An overlay may replace a Secret of its base, whose file is stored too.
    for (const { path } of parts) if (isManifest(path)) learnManifestSecrets(readText(path));
    return { parts, manifests: parseManifests(text, () => kustomization) };
  }
  const files = statSync(path, { throwIfNoEntry: false })?.isDirectory()
    ? manifestsIn(path)
    : [path];
  const manifests = files.flatMap((file) =>
    parseManifests(readText(file), (line) => `${file}:${line}`),
  );
  if (files.length === 0)
    throw new InputError(`${path} has no manifests. Subfolders are not read, so list each of them`);
  return { parts: files.map((path) => ({ path, holds: "kubernetes" })), manifests };
}

export function isChart(path: string): boolean {
  return existsSync(join(path, "Chart.yaml")) || path.endsWith(".tgz");
}

/** A folder may also hold other YAML and JSON files, such as the system file. */
export function isManifest(file: string): boolean {
  if (!/\.(ya?ml|json)$/i.test(file) || !statSync(file, { throwIfNoEntry: false })?.isFile())
    return false;
  return /^kind *:|(^|[{,])\s*["']?apiVersion["']? *:/m.test(readText(file));
}

export function manifestsIn(folder: string): string[] {
  const names = readdirSync(folder).sort();
  if (isChart(folder))
    throw new InputError(`${folder} is a Helm chart. Name it in \`helm: { chart: ... }\``);
  return names.map((name) => join(folder, name)).filter(isManifest);
}

/** The objects in a YAML or JSON text. The values of its Secrets are masked from now on. Throws an `InputError`. */
export function parseManifests(text: string, placeOf: (line: number) => string): Manifest[] {
  const nested = findDeepText(text);
  if (nested) {
    const line = text.slice(0, nested.offset).split("\n").length;
    throw new InputError(`${placeOf(line)}: ${nested.message}`);
  }
  const manifests = parseDocuments(text).flatMap(({ document, line }) => {
    const [error] = document.errors;
    const place = placeOf(line);
    try {
      if (error) throw error;
      const deep = findDeepValue(document);
      if (deep) throw new Error(deep.message);
      return objectsIn(document.toJS({ maxAliasCount: 10_000 })).map((object) => ({
        object,
        place,
      }));
    } catch (cause) {
      throw new InputError(`${place}: ${messageOf(cause)}`, { cause });
    }
  });
  for (const { object } of manifests) {
    learnNames(object);
    learnSecretObject(object);
    learnVariables(object);
  }
  return manifests;
}

/** Masks the secrets in a string from now on, if it is a manifest. */
export function learnManifestSecrets(text: string): void {
  try {
    if (text.includes("apiVersion")) parseManifests(text, String);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
  }
}

/** A password may also be written directly in a container's `env`. */
function learnVariables(part: unknown): void {
  if (typeof part !== "object" || part === null) return;
  const { name, value } = mappingIn(part);
  if (typeof value === "string" && !value.includes("$(")) learnVariable(String(name), value);
  Object.values(part).forEach(learnVariables);
}

function objectsIn(value: unknown): KubernetesObject[] {
  if (value === null) return [];
  const object = mappingIn(value);
  const { apiVersion, kind, metadata, items } = object;
  if (String(apiVersion).startsWith("kustomize.config.") || (!kind && "resources" in object))
    throw new Error("this is a kustomization, so its file must have the name kustomization.yaml");
  if (typeof apiVersion !== "string" || typeof kind !== "string") {
    const got = apiVersion || kind ? `, got the keys ${Object.keys(object).join(", ")}` : "";
    throw new Error(`expected a Kubernetes object with \`apiVersion\` and \`kind\`${got}`);
  }
  const meant = /^((apps|batch)\/)?v1$/.test(apiVersion) && nearestName(kind, usualKinds);
  if (meant && meant !== kind && !kind.endsWith("List"))
    throw new Error(`${apiVersion} has no kind ${kind}; did you mean ${meant}?`);
  if (kind.endsWith("List") && items !== undefined) {
    // The items of a typed list, such as a PodList, need not repeat their kind.
    const implied = kind === "List" ? {} : { apiVersion, kind: kind.slice(0, -"List".length) };
    return [items ?? []].flat().flatMap((item) => objectsIn({ ...implied, ...mappingIn(item) }));
  }
  const { name, generateName, annotations } = mappingIn(metadata);
  if (typeof (name ?? generateName) !== "string")
    throw new Error(`the ${kind} needs a string in \`metadata.name\``);
  const isTest = /\btest\b/.test(String(mappingIn(annotations)["helm.sh/hook"]));
  return isTest ? [] : [object as KubernetesObject];
}
