import { existsSync, realpathSync } from "node:fs";
import { devNull } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { execaSync } from "execa";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import type { SystemPart } from "../system-file.ts";
import { parseDocuments } from "./kubectl-yaml.ts";

const fileNames = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/** The fields that name a file or a folder, as paths without list indexes. Kustomize ignores their case. */
const pathField =
  /^(resources|bases|components|crds|configurations|patchesStrategicMerge|\w+Generator\.(files|envs?)|(patches\w*|replacements|openapi)\.path|plugin\.(paths?|files|envs?|targetFilePath|replacements\.path))$/i;
/** These fields hold the settings of built-in plugins, which can name further files. */
const pluginField = /^(generators|transformers|validators)$/i;

/** The kustomization that is at this path, or in this folder. */
export function findKustomization(path: string): string | undefined {
  const files = fileNames.includes(basename(path))
    ? [path]
    : fileNames.map((name) => join(path, name));
  return files.find((file) => existsSync(file));
}

/** The objects as YAML, and the files that they come from. It needs no cluster. Throws an `InputError`. */
export function kustomize(file: string): { text: string; parts: SystemPart[] } {
  const parts = partsOf(file, new Set());
  const options = { timeout: 120_000, reject: false, stripFinalNewline: false } as const;
  // Without these files, kubectl knows no cluster, and no default flag enables plugins.
  const env = { KUBECONFIG: devNull, KUBERC: "off" };
  const end = execaSync("kubectl", ["kustomize", resolve(dirname(file))], { ...options, env });
  if (!end.failed) return { text: end.stdout, parts };
  const reason = end.code === "ENOENT" ? "kubectl is not installed, or not on PATH" : end.stderr;
  throw new InputError(`kustomize failed for ${file}: ${hideSecrets(reason).trim()}`);
}

/** A stored run must have all its files, so this refuses the remote ones that Kustomize would download. */
function partsOf(file: string, seen: Set<string>): SystemPart[] {
  if (seen.has(realpathSync(file))) return [];
  seen.add(realpathSync(file));
  const valuesIn = (text: string) => parseDocuments(text).map(({ document }) => document.toJS());
  const partsIn = (value: unknown, field: string): SystemPart[] => {
    if (Array.isArray(value)) return value.flatMap((one) => partsIn(one, field));
    if (typeof value === "string" && pluginField.test(field)) {
      const own = partsIn(value, "resources");
      const texts = value.includes("\n") ? [value] : own.map(({ path }) => readText(path));
      return [...own, ...partsIn(texts.map(valuesIn), "plugin")];
    }
    // A string with several lines is an inline patch.
    if (typeof value !== "string" || !pathField.test(field) || value.includes("\n"))
      return Object.entries(mappingIn(value)).flatMap(([key, one]) =>
        partsIn(one, field ? `${field}.${key}` : key),
      );
    const path = resolve(dirname(file), value.replace(/^[\w.-]+=/, ""));
    if (!existsSync(path))
      throw new InputError(
        `${file}: ${value} is not on this machine. If it is remote, save the output of \`kubectl kustomize FOLDER\` in a file, and use that file`,
      );
    const inner = findKustomization(path);
    if (inner) return partsOf(inner, seen);
    const isSecret = /^(secretGenerator|plugin\.(files|env))/i.test(field);
    return [{ path, holds: isSecret ? "secret" : "kubernetes" }];
  };
  return [{ path: file, holds: "kubernetes" }, ...partsIn(valuesIn(readText(file)), "")];
}
