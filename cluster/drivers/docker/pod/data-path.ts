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
  const { Config: config } = await engine.getImage(image).inspect();
  return chooseDataPath(described, Object.keys(config?.Volumes ?? {}));
}

export function chooseDataPath(
  { dataPath, disks = {}, inMemory = [] }: Pick<NodeContainer, "dataPath" | "disks" | "inMemory">,
  imageVolumes: readonly string[],
): string {
  const volumes = imageVolumes.map(normalize);
  const written = dataPath ?? (volumes.length === 1 ? volumes[0] : undefined);
  if (written === undefined) {
    const found = volumes.length === 0 ? "no VOLUME" : `several volumes (${volumes.join(", ")})`;
    throw new InputError(
      `the schedule's faults need the nodes' data directory, but the image has ${found}. ` +
        "Add it to the system file, for example `data: /var/lib/store`.",
    );
  }
  const path = normalize(written);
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

function normalize(path: string): string {
  return posix.resolve("/", path);
}
