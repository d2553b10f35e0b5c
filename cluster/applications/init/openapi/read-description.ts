import { realpathSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { CORE_SCHEMA, load, mergeTag, YAMLException } from "js-yaml";
import { WorkloadError } from "../../../../workloads/src/yaml/workload-error.ts";
import {
  type Mapping,
  mappingIn,
  parseYamlSource,
} from "../../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { readText } from "../../../interfaces/utilities/read-text.ts";
import { shortLine } from "../quote.ts";
import { resolveRefs } from "./resolve-refs.ts";

export type Description = {
  /** Each `$ref` is replaced with its target, so this can have cycles. It is not validated, because few real descriptions are valid. */
  readonly root: Mapping;
  /** A sentence for each `$ref` that was not followed, and for the other files that were read. */
  readonly notes: readonly string[];
};

/** Reads an OpenAPI 2 or 3 description without using the network. Throws an `InputError` or a `WorkloadError`. */
export function readDescription(file: string): Description {
  if (/^https?:/i.test(file)) {
    throw new InputError(`--openapi: expected a file, got ${file}. Download the description first`);
  }
  const text = readText(file);
  const root = mappingIn(parse(file, text));
  checkKind(file, text, root);
  const folders = [dirname(file), "."].map((folder) => join(realpathSync(folder), sep));
  const others: string[] = [];
  const rootUrl = pathToFileURL(resolve(file)).href;
  // A broken reference seldom concerns the few operations that are chosen.
  const notes = resolveRefs(rootUrl, (url) => {
    if (url === rootUrl) return root;
    const target = Object(readTarget(url, folders));
    others.push(relative(".", fileURLToPath(url)));
    return target;
  });
  // Examples become requests, so a description could copy a private value into a file that gets committed.
  const sources = new Set(
    others.map((one) => (dirname(one) === "." ? one : `${dirname(one)}${sep}`)),
  );
  for (const one of sources) notes.push(`A $ref reads ${one}. Check that it has no secrets.`);
  return { root, notes };
}

function readTarget(url: string, folders: readonly string[]): unknown {
  if (!url.startsWith("file:///")) throw new Error("it is remote. Refer to a local copy");
  const path = realpathSync(fileURLToPath(url));
  const folder = folders.find((one) => path.startsWith(one));
  if (folder === undefined) {
    throw new Error("it is outside the description's folder and the working directory");
  }
  if (path.includes(`${sep}.`, folder.length - 1)) throw new Error("it is hidden");
  if (!/\.(json|ya?ml)$/i.test(path) || !statSync(path).isFile()) {
    throw new Error("it is not a JSON or YAML file");
  }
  return parse(path, readText(path));
}

/** Descriptions have megabytes, for each of which the `yaml` package needs seconds. */
function parse(file: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The YAML parser also reads JSON, and its errors have a line.
  }
  try {
    return load(text, { schema: CORE_SCHEMA.withTags(mergeTag), json: true });
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const { line = 0, column = 0 } = error.mark ?? {};
    const message = `expected an OpenAPI description in JSON or YAML: ${shortLine(error.reason)}`;
    throw new WorkloadError([{ file, line: line + 1, column: column + 1, message }]);
  }
}

function checkKind(file: string, text: string, root: Mapping): void {
  const refusal = (key: string, message: string) =>
    new WorkloadError([parseYamlSource(file, text).locate({ path: [key], message })]);
  const key = "swagger" in root ? "swagger" : "openapi";
  const version = root[key];
  if (typeof version !== "string" && typeof version !== "number") {
    const advice =
      "services" in root
        ? "Pass a Compose file to --from"
        : "Many servers offer theirs at /openapi.json or /swagger.json";
    throw refusal(
      key,
      `expected an OpenAPI description, which has a version in \`openapi\` or \`swagger\`. ${advice}`,
    );
  }
  if (!/^[23](\.|$)/.test(`${version}`)) {
    throw refusal(key, `${key}: expected version 2.0, 3.0 or 3.1, got ${shortLine(`${version}`)}`);
  }
  if (Object.keys(mappingIn(root["paths"])).length === 0) {
    throw refusal("paths", "paths: expected at least one path. Pass the description's main file");
  }
}
