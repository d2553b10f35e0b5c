import { posix } from "node:path";
import type { NodeContainer } from "../../../interfaces/container.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { Engine } from "../engine/engine.ts";

/** The data directory of a node. Throws an `InputError` if it is unknown, or if another mount would cover a part of it. */
export async function findDataPath(
  engine: Engine,
  image: string,
  described: NodeContainer,
): Promise<string> {
  return chooseDataPath(described, await readVolumes(engine, image));
}

/** The paths of an image's `VOLUME` instructions. */
export async function readVolumes(engine: Engine, image: string): Promise<string[]> {
  const { Config: config } = await engine.getImage(image).inspect();
  return Object.keys(config?.Volumes ?? {});
}

type Storage = Pick<NodeContainer, "dataPath" | "disks" | "dataDisks" | "sharedDisks" | "inMemory">;

/** `data` from the system file; otherwise the Compose service's only volume for data; otherwise the image's only `VOLUME`. */
export function chooseDataPath(described: Storage, imageVolumes: readonly string[]): string {
  const { dataPath, disks = {}, sharedDisks = {}, inMemory = [] } = described;
  const volumes = imageVolumes.map(normalize);
  const written = dataPath ?? defaultPath(described, volumes);
  const path = normalize(written);
  if (!written.startsWith("/") || path === "/") {
    throw new InputError(`data: expected an absolute path other than /, got "${written}"`);
  }
  const [, sharers] =
    Object.entries(sharedDisks).find(([mount]) => normalize(mount) === path) ?? [];
  if (sharers !== undefined) {
    throw new InputError(
      `the volume at ${path} cannot be a node's disk, because it is shared with ${sharers.join(", ")}. ` +
        "Give each node its own volume, or set `data` to a directory that only this node uses.",
    );
  }
  const tmpfs = inMemory.map((entry) => normalize(entry.split(":")[0] ?? ""));
  if (tmpfs.includes(path)) {
    throw new InputError(
      `the data directory ${path} is a tmpfs. Remove that mount, or change \`data\`.`,
    );
  }
  const mounts = [...volumes, ...Object.keys(disks).map(normalize), ...tmpfs];
  const inner = mounts.find((mount) => mount.startsWith(`${path}/`));
  if (inner === undefined) return path;
  throw new InputError(
    `${inner} is a separate mount inside the data directory ${path}, so faults would not affect its files. ` +
      `Set \`data: ${inner}\` in the system file.`,
  );
}

function defaultPath({ dataDisks = [], sharedDisks = {} }: Storage, volumes: string[]): string {
  const own = dataDisks.filter((path) => sharedDisks[path] === undefined).map(normalize);
  const declared = own.filter((path) => volumes.includes(path));
  // A shared volume comes last, so that the error says why it cannot be used.
  const found = [declared, own, volumes, dataDisks].find((paths) => paths.length > 0) ?? [];
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  const owner = found === volumes || only === undefined ? "image" : "service";
  const has = only === undefined ? "no VOLUME" : `several volumes (${found.join(", ")})`;
  throw new InputError(
    `the schedule's faults need the nodes' data directory, but the ${owner} has ${has}. ` +
      `Add it to the system file, for example \`data: ${only ?? "/var/lib/store"}\`.`,
  );
}

function normalize(path: string): string {
  return posix.resolve("/", path);
}
