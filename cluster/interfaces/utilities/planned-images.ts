import type { ContainerPlan, ImageSource } from "../container.ts";
import { mapValues } from "./callbacks.ts";

// Lists the images of a system, and pins them when a run is repeated. The user of an image is whatever runs it: the nodes, the
// clients, a version, a node that has its own image, or a side container. The last two go by their names.
export const theNodes = "the nodes";
export const theClients = "the clients";

/** The user of the image of a version. */
export function theVersion(name: string): string {
  return `version ${name}`;
}

/** The key of an image's digest in a run's provenance. */
export function imageFact(user: string): string {
  return `image of ${user}`;
}

/** The key of the name of an image that Whitewater did not build. */
export function tagFact(user: string): string {
  return `tag of ${user}`;
}

/** All images of a system, keyed by their user. */
export function plannedImages(plan: ContainerPlan): Map<string, readonly ImageSource[]> {
  const { images, ownImages = {}, versions = {}, topology, client } = plan;
  return new Map([
    [theNodes, images],
    ...Object.entries(ownImages),
    ...Object.entries(versions).flatMap(([name, { images }]) =>
      images === null ? [] : [[theVersion(name), images] as const],
    ),
    ...(topology?.sidecars ?? []).map(({ name, images }) => [name, images] as const),
    ...(client === null ? [] : [[theClients, client.images] as const]),
  ]);
}

/**
 * Tries the images of an earlier run first, because a tag or a Dockerfile may now produce a different image. An image from one of
 * the absolute `contexts` is built instead.
 */
export function withImagesOfRun(
  plan: ContainerPlan,
  provenance: Readonly<Record<string, string>>,
  contexts: readonly string[] = [],
): ContainerPlan {
  const pinned = (user: string, sources: readonly ImageSource[]): readonly ImageSource[] => {
    const [first = {}] = sources;
    if ("build" in first && contexts.includes(String(first.build))) return sources;
    const name = provenance[imageFact(user)];
    const [platform] = sources.flatMap((source) => ("platform" in source ? source.platform : []));
    return name === undefined ? sources : [{ name, ...(platform && { platform }) }, ...sources];
  };
  const { images, ownImages = {}, versions, topology, client } = plan;
  const sidecars = (topology?.sidecars ?? []).map((side) => {
    return { ...side, images: pinned(side.name, side.images) };
  });
  return {
    ...plan,
    images: pinned(theNodes, images),
    ownImages: mapValues(ownImages, (sources, node) => pinned(node, sources)),
    ...(versions && {
      versions: mapValues(versions, (version, name) => ({
        ...version,
        images: version.images && pinned(theVersion(name), version.images),
      })),
    }),
    client: client && { ...client, images: pinned(theClients, client.images) },
    ...(topology && { topology: { ...topology, sidecars } }),
  };
}
