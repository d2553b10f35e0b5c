import { join } from "node:path";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { imageFact, tagFact, theNodes } from "../../../interfaces/utilities/planned-images.ts";
import { readContents } from "../../../systems/archive/archived-system.ts";
import { baseImagesOf } from "../../../systems/archive/base-images.ts";

/** `isLocal`: the image has no registry digest. The containerd image store also gives one to a local image. */
export type ImageNeed = { readonly tag: string; readonly isLocal: boolean };

/** The images that a run took by their names, and that its bundle therefore cannot build. */
export function imageNeeds(provenance: Readonly<Record<string, string>>): ImageNeed[] {
  // Earlier releases recorded only the name of the nodes' image.
  const older = /^(?!whitewater-system:)([^\s@]+)(?<!sha256:\w+) /.exec(provenance["system"] ?? "");
  const needs = Object.entries(provenance).flatMap(([key, digest]) => {
    if (!key.startsWith(imageFact(""))) return [];
    const user = key.slice(imageFact("").length);
    const tag = provenance[tagFact(user)] ?? (user === theNodes ? older?.[1] : undefined);
    return tag === undefined ? [] : [[tag, { tag, isLocal: !digest.includes("@") }] as const];
  });
  return [...new Map(needs).values()];
}

/** The base images in the Dockerfiles of a bundled run. The run did not record whether they are local. */
export function baseImageNeeds(copy: string): ImageNeed[] {
  const { builds = [], variables = {} } = readContents(copy) ?? {};
  // Earlier releases did not record the bases. A Compose variable usually has the name of its build argument.
  const args = mapValues(variables, (value) => value ?? "***");
  const tags = [
    ...builds.map(
      ({ bases, folder, ...source }) =>
        bases ?? baseImagesOf({ ...source, args, build: join(copy, "system", folder) }),
    ),
    baseImagesOf({ build: join(copy, "image") }),
  ].flatMap((names) => names ?? []);
  return [...new Set(tags)].map((tag) => ({ tag, isLocal: false }));
}
