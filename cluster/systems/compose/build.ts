import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../workloads/src/yaml/yaml-source.ts";
import type { ImageSource } from "../../interfaces/container.ts";
import type { ImageBuild } from "../../interfaces/image-build.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { type ComposeSource, pairsOf } from "./compose-source.ts";

const buildKeys = [
  ...["context", "dockerfile", "dockerfile_inline", "target", "args"],
  ...["network", "secrets", "additional_contexts"],
];
const url = /^([\w-]+:\/\/|git@)/;

/** A service that only names an image gets the build of another service, if that service builds this image. */
export function imageOf(
  source: ComposeSource,
  { image, build, extends: other }: Mapping,
  path: Path,
): ImageSource {
  if (build !== undefined) return buildOf(source, build, [...path, "build"]);
  if (image === undefined) {
    // `extends` remains only if it failed, which is already reported.
    if (other === undefined) source.refuse(path, `${path.at(-1)}: expected image or build`);
    return { name: "" };
  }
  const builtBy = (name: string): unknown =>
    source.read("services", name, "image") ?? `${source.variable("COMPOSE_PROJECT_NAME")}-${name}`;
  const builder = source
    .names("services")
    .filter((name) => source.names("services", name).includes("build"))
    .find((name) => fullName(builtBy(name)) === fullName(image));
  if (builder === undefined) return { name: String(image) };
  const place = ["services", builder, "build"];
  return buildOf(source, source.read(...place), place);
}

/** Normalizes the different ways to write one image name. */
function fullName(image: unknown): string {
  return String(image).replace(/^(docker\.io\/)?(library\/)?|:latest$/g, "");
}

function buildOf(source: ComposeSource, written: unknown, path: Path): ImageBuild {
  const options = isMapping(written) ? written : { context: written };
  source.noteOtherKeys(path, buildKeys);
  const {
    context = source.scopeOf(path).project,
    dockerfile,
    dockerfile_inline: inline,
    target,
    args,
    network,
  } = options;
  const { secrets, additional_contexts: contexts } = options;
  const contextsPath = [...path, "additional_contexts"];
  if (url.test(String(context))) source.refuse(path, `build: expected a folder, got ${context}`);
  return {
    build: source.resolve(String(context), [...path, "context"]),
    ...(dockerfile === undefined ? {} : { dockerfile: String(dockerfile) }),
    ...(inline === undefined ? {} : { dockerfileInline: String(inline) }),
    ...(target === undefined ? {} : { target: String(target) }),
    ...(args === undefined ? {} : { args: source.withValues(pairsOf(args), [...path, "args"]) }),
    ...(network === undefined ? {} : { network: String(network) }),
    ...(secrets === undefined ? {} : { secrets: secretsOf(source, secrets, [...path, "secrets"]) }),
    ...(contexts === undefined ? {} : { contexts: contextsOf(source, contexts, contextsPath) }),
  };
}

function secretsOf(
  source: ComposeSource,
  written: unknown,
  path: Path,
): NonNullable<ImageBuild["secrets"]> {
  const secrets = listIn(written).map((entry, at) => {
    source.noteOtherKeys([...path, at], ["source", "target"]);
    const { source: name, target = name } = isMapping(entry) ? entry : { source: entry };
    const place = ["secrets", String(name)];
    const { file, environment } = mappingIn(source.read(...place));
    if (typeof file === "string")
      return [target, { file: source.resolve(file, [...place, "file"]) }];
    const value =
      typeof environment === "string" ? source.scopeOf(place).variables(environment) : undefined;
    if (value !== undefined) addSecret(value);
    else source.refuse([...path, at], `secrets.${name}: expected file or environment with a value`);
    return [target, { value: value ?? "" }];
  });
  return Object.fromEntries(secrets);
}

function contextsOf(source: ComposeSource, written: unknown, path: Path): Record<string, string> {
  return mapValues(pairsOf(written), (value, name) => {
    const context = value ?? "";
    if (context.startsWith("service:")) {
      const message = `additional_contexts: ${context} is not supported. Build that image first, and name it with docker-image://`;
      source.refuse([...path, name], message);
    }
    return url.test(context) ? context : source.resolve(context, [...path, name]);
  });
}
