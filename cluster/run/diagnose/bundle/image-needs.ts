import { imageFact, tagFact, theNodes } from "../../../interfaces/planned-images.ts";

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
