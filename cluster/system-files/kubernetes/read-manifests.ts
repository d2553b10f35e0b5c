import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "porcupine-ts";
import { LineCounter, parseAllDocuments, type ScalarTag } from "yaml";
import { findDeepValue } from "../../../workloads/yaml/nesting.ts";
import { mappingIn } from "../../../workloads/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { KubernetesObject, Manifest } from "../../interfaces/kubernetes.ts";
import { learnSecretObject } from "../../interfaces/secrets/secret-objects.ts";
import { learnSecret, learnUrlPasswords } from "../../interfaces/secrets/secrets.ts";
import { readText } from "../read-text.ts";
import { isSecretName, learnNames } from "../system-secrets.ts";

function scalar(name: string, test: RegExp, resolve: (text: string) => unknown): ScalarTag {
  return { tag: `tag:yaml.org,2002:${name}`, default: true, test, resolve };
}

/** kubectl has the booleans and the integers of YAML 1.1, but leaves dates and `12:30` as strings. */
const kubectlTags = [
  scalar("bool", /^([yY]|[yY]es|YES|[oO]n|ON)$/, () => true),
  scalar("bool", /^([nN]|[nN]o|NO|[oO]ff|OFF)$/, () => false),
  scalar("int", /^[-+]?0[0-7]+$/, (text) => Number.parseInt(text, 8)),
  scalar("int", /^([-+]?[1-9][\d_]*|0b[01]+)$/, (text) => Number(text.replaceAll("_", ""))),
];

const kustomizeAdvice =
  "Whitewater does not run Kustomize. Save the output of `kubectl kustomize FOLDER` in a file, and use that file";

/** Reads a file, or the manifests directly in a folder. Throws an `InputError`. */
export function readManifests(path: string): { files: string[]; manifests: Manifest[] } {
  const files = statSync(path, { throwIfNoEntry: false })?.isDirectory()
    ? manifestsIn(path)
    : [path];
  const manifests = files.flatMap((file) =>
    parseManifests(readText(file), (line) => `${file}:${line}`),
  );
  if (files.length === 0)
    throw new InputError(`${path} has no manifests. Subfolders are not read, so list each of them`);
  return { files, manifests };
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
  if (names.some((name) => /^kustomization(\.ya?ml)?$/i.test(name)))
    throw new InputError(`${folder} has a kustomization. ${kustomizeAdvice}`);
  if (isChart(folder))
    throw new InputError(`${folder} is a Helm chart. Name it in \`helm: { chart: ... }\``);
  return names.map((name) => join(folder, name)).filter(isManifest);
}

/** The objects in a YAML or JSON text. The values of its Secrets are masked from now on. Throws an `InputError`. */
export function parseManifests(text: string, placeOf: (line: number) => string): Manifest[] {
  const lineCounter = new LineCounter();
  const placeAt = (offset: number): string => placeOf(lineCounter.linePos(offset).line);
  const documents = parseAllDocuments(text.replace(/\r\n?/g, "\n"), {
    customTags: (tags) => [...kubectlTags, ...tags],
    lineCounter,
    merge: true,
    // Many charts repeat a label.
    uniqueKeys: false,
    // These two would print a part of the text, which may be a secret.
    prettyErrors: false,
    logLevel: "error",
  });
  const manifests = documents.flatMap((document) => {
    const [error] = document.errors;
    const place = placeAt(error?.pos[0] ?? document.contents?.range[0] ?? 0);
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

/** Masks the secrets in a text from now on, if it is a manifest. */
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
  if (typeof value === "string" && !value.includes("$("))
    (isSecretName(String(name)) && !value.startsWith("/") ? learnSecret : learnUrlPasswords)(value);
  Object.values(part).forEach(learnVariables);
}

function objectsIn(value: unknown): KubernetesObject[] {
  if (value === null) return [];
  const object = mappingIn(value);
  const { apiVersion, kind, metadata, items } = object;
  if (String(apiVersion).startsWith("kustomize.config.") || (!kind && "resources" in object))
    throw new Error(`this is a kustomization. ${kustomizeAdvice}`);
  if (typeof apiVersion !== "string" || typeof kind !== "string")
    throw new Error("expected a Kubernetes object with `apiVersion` and `kind`");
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
