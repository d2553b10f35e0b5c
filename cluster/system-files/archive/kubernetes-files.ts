import { readFileSync, statSync } from "node:fs";
import { relative } from "node:path";
import { gunzipSync } from "node:zlib";
import { decodeText } from "porcupine-ts";
import { hideSecretValues } from "../../interfaces/secrets/secret-objects.ts";
import { hideSecretBytes } from "../../interfaces/secrets/secrets.ts";
import { hasOnlyExamples, hasPrivateKey, hasPrivateName } from "./file-kinds.ts";
import { hideByName, secretPlaces } from "./redact.ts";

/** Leaves out files such as `values-prod.yaml`, whose secrets are unknown. Those that the system file names are separate parts. */
export function withoutOtherValues(chart: string, paths: readonly string[]): readonly string[] {
  const nameOf = (path: string) => relative(chart, path).replace(/^(charts\/[^/]+\/)+/, "");
  const reads = paths
    .filter((path) => nameOf(path).startsWith("templates/") && statSync(path).isFile())
    .flatMap((path) => readFileSync(path, "utf8").match(/\.Files\b.*(values|Glob|printf).*/g) ?? [])
    .join("\n");
  const otherValues = /^(?!values\.yaml$|(templates|crds|files)\/).*values.*\.ya?ml$/;
  const isRead = (name: string) =>
    reads.includes("values") || reads.includes(`"${name.split("/")[0]}/`);
  return paths.filter((path) => !otherValues.test(nameOf(path)) || isRead(nameOf(path)));
}

/** Masks the secrets in a manifest, a file of values or a file of a chart. Null if the whole file must be left out. */
export function publicKubernetesFile(name: string, written: Buffer): Buffer | null {
  const isArchive = name.endsWith(".tgz");
  const bytes = isArchive ? gunzipSync(written, { maxOutputLength: 2 ** 27 }) : written;
  const text = bytes.toString("latin1");
  const isYaml = /\.(ya?ml|json)$/i.test(name);
  // `secrets.yaml` is the usual name of a template. As a file of values, it may also have secrets that this run does not use.
  const isTemplate = /(^|\/)templates\//.test(name) && text.includes("{{");
  const hasObjects = isTemplate || (isYaml && decodeText(bytes).includes("apiVersion"));
  if (hasPrivateName(name) && !hasObjects) return null;
  if (hasPrivateKey(name, bytes, true)) return null;
  if (isYaml && !isTemplate) return hideByName(bytes, "kubernetes");
  const rest = hasOnlyExamples(name) ? bytes : Buffer.from(hideSecretValues(text), "latin1");
  const hidden = hideSecretBytes(rest, secretPlaces(name));
  if (hidden.equals(bytes)) return written;
  return bytes.includes(0) ? null : hidden;
}
