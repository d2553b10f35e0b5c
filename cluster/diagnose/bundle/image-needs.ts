import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { imageFact, tagFact, theNodes } from "../../interfaces/planned-images.ts";
import { readContents } from "../../system-files/archive/archived-system.ts";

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
  const files = (readContents(copy)?.builds ?? []).map(({ folder, dockerfile = "Dockerfile" }) =>
    join(copy, "system", folder, dockerfile),
  );
  const tags = [...files, join(copy, "image/Dockerfile")].filter(existsSync).flatMap((file) => {
    const from = /^FROM +(?:--\S+ +)*(\w[\w./:@-]*)(?!\S)(?: +AS +(\S+))?/gim;
    const stages = [...readFileSync(file, "utf8").matchAll(from)];
    const own = ["scratch", ...stages.map(([, , stage]) => stage)];
    return stages.map(([, tag = ""]) => tag).filter((tag) => !own.includes(tag));
  });
  return [...new Set(tags)].map((tag) => ({ tag, isLocal: false }));
}
