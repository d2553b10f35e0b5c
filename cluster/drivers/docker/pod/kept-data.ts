import { posix } from "node:path";
import { Readable } from "node:stream";
import { extract, type Header, pack } from "tar-stream";
import type { NodeContainer } from "../../../interfaces/container.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { statusOf } from "../engine/engine-error.ts";
import { chooseDataPath } from "./data-path.ts";
import type { Container } from "./pod-software.ts";

/**
 * Gives the data directory and the image's volumes named volumes, so that the node's next container finds its data. Throws an
 * `InputError` if nothing would be kept.
 */
export function withKeptData(
  node: string,
  described: NodeContainer,
  imageVolumes: readonly string[],
): NodeContainer {
  const { dataPath, dataDisks = [], inMemory = [] } = described;
  const isNamed = dataPath !== undefined || dataDisks.length + imageVolumes.length === 0;
  // Unlike a disk fault, an upgrade can keep several volumes, and shared ones.
  const data = isNamed
    ? [chooseDataPath({ ...(dataPath !== undefined && { dataPath }), inMemory }, [])]
    : [];
  const disks = { ...described.disks };
  const tmpfs = inMemory.map((entry) => posix.resolve("/", entry.split(":")[0] ?? ""));
  const add = (path: string): void => {
    disks[path] ??= { name: `kept by ${node} at ${path}`, isEmpty: false };
  };
  for (const path of imageVolumes.map((volume) => posix.resolve("/", volume)))
    if (!tmpfs.includes(path)) add(path);
  for (const path of data) if (!isOnDisk(path, disks)) add(path);
  return { ...described, ...(data[0] !== undefined && { dataPath: data[0] }), disks };
}

/** The node may have changed the files in its volumes, so a new container gets only those that its version changes. */
export function withoutKeptFiles(next: NodeContainer, previous: NodeContainer): NodeContainer {
  const { disks = {}, copies = [] } = next;
  const files = Object.entries(next.files).filter(([path, bytes]) => {
    const before = previous.files[path];
    return !isOnDisk(path, disks) || before === undefined || Buffer.compare(before, bytes) !== 0;
  });
  return {
    ...next,
    files: Object.fromEntries(files),
    copies: copies.filter(({ to }) => !isOnDisk(to, disks)),
  };
}

function isOnDisk(path: string, disks: object): boolean {
  return Object.keys(disks).some((disk) => `${path}/`.startsWith(`${disk}/`));
}

/** The engine creates a mount point that the image lacks as root, but without the volume, the store would create it itself. */
export async function makeWritable(container: Container, path: string): Promise<void> {
  const { User: user } = (await container.inspect()).Config;
  if (/^(root|0|)(:|$)/.test(user)) return;
  const [directory, ...others] = await readFirstEntries(container, path);
  if (others.length > 0 || directory?.uid !== 0 || directory.mode === undefined) return;
  if ((directory.mode & 0o777) === 0o755) await putOpenDirectory(container, path);
}

/** A run with disk faults mounts a file system here, so a system may rely on the directory. */
export async function createIfMissing(container: Container, path: string): Promise<void> {
  await readFirstEntries(container, path).catch((error: unknown) =>
    statusOf(error) === 404 ? putOpenDirectory(container, path) : Promise.reject(error),
  );
}

async function putOpenDirectory(container: Container, path: string): Promise<void> {
  const archive = pack();
  archive.entry({ name: path.replace(/^\/+/, ""), type: "directory", mode: 0o777 });
  archive.finalize();
  await container.putArchive(Readable.from(archive), { path: "/" });
}

export async function isEmptyDirectory(container: Container, path: string): Promise<boolean> {
  return (await readFirstEntries(container, path)).length < 2;
}

/** The directory itself, and one of its entries. */
async function readFirstEntries(container: Container, path: string): Promise<Header[]> {
  const stream = await container.getArchive({ path });
  const archive = extract();
  const headers: Header[] = [];
  return new Promise<Header[]>((resolve, reject) => {
    archive.on("entry", (header, content, next) => {
      if (headers.push(header) === 2) resolve(headers);
      else content.on("end", next).resume();
    });
    archive.on("finish", () => resolve(headers)).on("error", reject);
    stream.on("error", reject).pipe(archive);
  }).finally(() => (stream as Readable).destroy());
}

/** Replaces the volumes that belong to the node alone with new ones. */
export function withNewVolumes(described: NodeContainer): NodeContainer {
  const disks = mapValues(described.disks ?? {}, (disk, path) =>
    described.sharedDisks?.[path] ? disk : { ...disk, name: `${disk.name}, renewed` },
  );
  return { ...described, disks };
}
