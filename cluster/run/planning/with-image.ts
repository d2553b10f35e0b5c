import { parse, stringify } from "yaml";
import { type ImageConfig, imageSchema, imageSource } from "../../../workloads/src/reader/image.ts";
import { findSchemaProblems } from "../../../workloads/src/yaml/schema-problems.ts";
import type { ContainerPlan } from "../../interfaces/container.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { System } from "../../interfaces/system.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { withPodImage } from "./pod-image.ts";

/**
 * Overrides the image of a system's containers. `text` is an image name, or another form that a system file accepts: `{ packages:
 * [...] }` or `{ build: folder }`. Throws an `InputError`.
 */
export function withImage(system: System, text: string | undefined): System {
  const { deployment, source: file } = system;
  if (text !== undefined && deployment.kind === "kubernetes") {
    if (!/^\w\S*$/.test(text))
      throw new InputError(
        `--image takes the name of an image that the cluster can pull, got ${text}`,
      );
    const topology = system.topology(nodeNames(system.nodesDefault, system), {});
    const source = file && { ...file, otherImage: text };
    return { ...system, source, deployment: withPodImage(deployment, topology, text) };
  }
  if (text === undefined || deployment.kind !== "containers") return system;
  const image = readImage(text);
  const source = imageSource(image, ".");
  const written = "build" in source ? source : image;
  return {
    ...system,
    deployment: { ...deployment, images: [source], ownImages: imagesOfRoles(deployment) },
    source: file && {
      ...file,
      otherImage: text,
      text: stringify({ ...parse(file.text), image: written }),
    },
  };
}

/** A role with its own image runs other software, so it keeps that image. So does a service without the image of the entry. */
function imagesOfRoles({ ofRole, ownImages = {}, topology: compose }: ContainerPlan) {
  if (compose?.services !== undefined) return ownImages;
  const count = Object.keys(ownImages).length;
  if (ofRole === undefined || count === 0) return {};
  if (compose === undefined && count < Object.keys(ofRole).length) return ownImages;
  throw new InputError(
    "--image replaces the top-level image, but the roles have their own images. Set roles.NAME.image in a variant, or in a file with `extends`",
  );
}

export function readImage(text: string): ImageConfig {
  if (!text.startsWith("{")) return text;
  let image: unknown;
  try {
    image = parse(text);
  } catch {
    // Invalid YAML is not a valid image either.
  }
  if (findSchemaProblems(image, imageSchema).length === 0) return image as ImageConfig;
  throw new InputError(`--image takes ${imageSchema["title"]}, got ${text}`);
}
