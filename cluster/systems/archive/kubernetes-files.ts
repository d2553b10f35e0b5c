// Decides which manifests and files of a Helm chart a run stores, and masks their secrets.
import { readFileSync, statSync } from "node:fs";
import { basename, relative } from "node:path";
import { gunzipSync } from "node:zlib";
import { decodeText } from "porcupine-ts/internal";
import { hideSecretValues } from "../../interfaces/secrets/secret-objects.ts";
import { hideSecretBytes } from "../../interfaces/secrets/secrets.ts";
import { globToRegExp } from "../../interfaces/utilities/glob.ts";
import { hasOnlyExamples, hasPrivateKey, hasPrivateName } from "./file-kinds.ts";
import { hideByName, secretPlaces } from "./redact.ts";

/** Leaves out files such as `values-prod.yaml`, whose secrets are unknown. Those that the system file names are separate parts. */
export function withoutOtherValues(chart: string, paths: readonly string[]): readonly string[] {
  const nameOf = (path: string) => relative(chart, path).replace(/^(charts\/[^/]+\/)+/, "");
  const chartOf = (path: string) => path.slice(0, -nameOf(path).length);
  const templates = paths.filter(
    (one) => nameOf(one).startsWith("templates/") && statSync(one).isFile(),
  );
  const otherValues = /^(?!values\.yaml$|(templates|crds|files)\/).*values.*\.ya?ml$/;
  // A template reads the files of its own chart, but any chart can include a helper.
  const isRead = (path: string) =>
    templates
      .filter((one) => chartOf(one) === chartOf(path) || basename(one).startsWith("_"))
      .some((one) => mayRead(readFileSync(one, "utf8"), nameOf(path)));
  return paths.filter((path) => !otherValues.test(nameOf(path)) || isRead(path));
}

/** A literal pattern decides. Of a name that the template computes, only parts are known. */
function mayRead(text: string, name: string): boolean {
  const template = text.replaceAll(/\{\{-? ?\/\*[\s\S]*?\*\/ ?-?\}\}/g, "");
  const literal = /\.Files\.(?:Glob|Get)\s+"([^"]*)"/g;
  const globs = [...template.matchAll(literal)].flatMap(([, glob = ""]) => expandBraces(glob));
  const others = template.replace(literal, "").match(/\.Files\b.*(values|Glob|printf).*/g) ?? [];
  return (
    globs.some((glob) => globToRegExp(glob).test(name)) ||
    others.some((code) => code.includes("values") || code.includes(`"${name.split("/")[0]}/`))
  );
}

function expandBraces(glob: string): string[] {
  const [, before, choices, after] = /^(.*)\{([^{}]*)\}(.*)$/.exec(glob) ?? [];
  return choices?.split(",").flatMap((one) => expandBraces(`${before}${one}${after}`)) ?? [glob];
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
