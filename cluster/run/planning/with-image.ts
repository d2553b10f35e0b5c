import { parse, stringify } from "yaml";
import { type ImageConfig, imageSchema, imageSource } from "../../../workloads/reader/image.ts";
import { findSchemaProblems } from "../../../workloads/yaml/schema-problems.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { SubjectFacts, ThirdPartySystem } from "../../interfaces/subject.ts";

type System = SubjectFacts & Extract<ThirdPartySystem, { readonly containers: unknown }>;

/**
 * Overrides the image of a system's nodes. `text` is an image name, or another form that a system file accepts: `{ packages:
 * [...] }` or `{ build: folder }`. Throws an `InputError`.
 */
export function withImage(system: System, text: string): System {
  const image = readImage(text);
  const source = imageSource(image, ".");
  const written = "build" in source ? source : image;
  return {
    ...system,
    containers: { ...system.containers, images: [source], ownImages: {} },
    otherImage: text,
    systemText: stringify({ ...parse(system.systemText), image: written }),
  };
}

function readImage(text: string): ImageConfig {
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
