import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { execaSync } from "execa";
import { parseDocument } from "yaml";
import { mappingIn } from "../../../workloads/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { readText } from "../read-text.ts";
import type { SystemPart } from "../system.ts";

const saveAdvice = "save the output of `kubectl kustomize FOLDER` in a file, and use that file";
const fileNames = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
/** The fields that name a file or a folder, as paths without list indexes. */
const pathField =
  /^(resources|bases|components|crds|configurations|generators|transformers|validators|patchesStrategicMerge|\w+Generator\.(files|envs?)|(patches\w*|replacements|openapi)\.path)$/;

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
  const end = execaSync("kustomize", ["build", resolve(dirname(file))], options);
  if (!end.failed) return { text: end.stdout, parts };
  const reason =
    end.code === "ENOENT" ? `it is not on PATH. Install it, or ${saveAdvice}` : end.stderr;
  throw new InputError(`kustomize failed for ${file}: ${hideSecrets(reason).trim()}`);
}

/** A stored run must have all its files, so this refuses the remote ones that Kustomize would download. */
function partsOf(file: string, seen: Set<string>): SystemPart[] {
  if (seen.has(realpathSync(file))) return [];
  seen.add(realpathSync(file));
  const partsIn = (value: unknown, field: string): SystemPart[] => {
    if (Array.isArray(value)) return value.flatMap((one) => partsIn(one, field));
    // A string with several lines is an inline patch.
    if (typeof value !== "string" || !pathField.test(field) || value.includes("\n"))
      return Object.entries(mappingIn(value)).flatMap(([key, one]) =>
        partsIn(one, field ? `${field}.${key}` : key),
      );
    const path = resolve(dirname(file), value.replace(/^[\w.-]+=/, ""));
    if (!existsSync(path))
      throw new InputError(
        `${file}: ${value} is not on this machine. If it is remote, ${saveAdvice}`,
      );
    const inner = findKustomization(path);
    if (inner) return partsOf(inner, seen);
    return [{ path, holds: field.startsWith("secretGenerator") ? "secret" : "kubernetes" }];
  };
  const written = parseDocument(readText(file), { logLevel: "error" }).toJS();
  return [{ path: file, holds: "kubernetes" }, ...partsIn(written, "")];
}
