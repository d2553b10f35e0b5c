import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { isSecretName } from "../../interfaces/secrets/secret-names.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import { findOverride } from "../../systems/compose/compose-files.ts";
import { readExtended } from "../../systems/merge-files.ts";
import { secretsUsedIn } from "../../systems/system-secrets.ts";
import { isLocalApplication } from "../files/local/local-keys.ts";

/** The file that a workflow or a campaign in this folder runs. A system file needs no workload. */
export function testedFile(folder = "."): string {
  const names = ["workload.yaml", "system.yaml"];
  return names.find((name) => existsSync(join(folder, name))) ?? "workload.yaml";
}

/** The file is only scanned, because it may be unfinished. */
export function isApplication(file: string): boolean {
  const written = mappingIn(parseYamlSource(file, readText(file)).value);
  return ["entry", "journeys", "explore"].some((key) => key in written);
}

/** Whether a system file has an application that sends its own requests. The file is only scanned. */
export function isExplorable(file: string): boolean {
  const written = existsSync(file) ? mappingIn(readExtended(file).value) : {};
  const isOwn = isLocalApplication(written) || ("compose" in written && "entry" in written);
  return isOwn && !["load", "nodes", "roles"].some((key) => key in written);
}

/** The secrets that a workload or a system file needs. The files are only scanned, because the secrets may not be set here. */
export function testedSecrets(file: string = testedFile()): string[] {
  if (!existsSync(file)) return [];
  const named = String(mappingIn(readExtended(file).value)["system"]);
  const isWorkload = /\.ya?ml$/.test(named) && existsSync(named);
  const { value, locate } = readExtended(isWorkload ? named : file);
  const folder = dirname(locate({ path: ["compose"], message: "" }).file);
  const listed = [mappingIn(value)["compose"] ?? []].flat().map((one) => resolve(folder, `${one}`));
  const files = [...listed, findOverride(listed[0] ?? "") ?? ""].filter(existsSync);
  const required = /(?<!\$)\$\{?(\w+)\b(?!:?[-+])/g;
  const uses = [...files.map(readText).join("\n").matchAll(required)].map(([, name = ""]) => name);
  return [...new Set([...secretsUsedIn(JSON.stringify([value])), ...uses.filter(isSecretName)])];
}
