import { createHash } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { type FileHandle, open, readdir, rm, stat, truncate } from "node:fs/promises";
import { basename, join } from "node:path";
import type { DamagedFile, FileDamage } from "../../../interfaces/disks.ts";
import { globToRegExp } from "../../../interfaces/utilities/glob.ts";
import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import { runTool } from "./run-tool.ts";

const chunkBytes = 2 ** 20;
const blockBytes = 4096;

/** Changes files in `data`, and returns those that differ when they are read again. `copy` is where a copy is kept. */
export async function damageFiles(
  { data, copy }: { readonly data: string; readonly copy: string },
  { action, pattern, seed, marginBytes }: FileDamage,
): Promise<DamagedFile[]> {
  if (action === "restore") return restore(data, copy, pattern);
  if (action === "copy") {
    await rm(copy, { recursive: true, force: true });
    await runTool("cp", ["-a", "--sparse=always", data, copy]);
    return [];
  }
  const rng = createRng(seed);
  if (action === "flip" && marginBytes !== undefined)
    return flipEarlyBit(data, pattern, marginBytes, rng);
  for (const file of rng.shuffle(await listFiles(data, pattern))) {
    const path = join(data, file);
    const length = await contentLength(path);
    // Damage to an empty file, such as a lock, would test nothing.
    if (length === 0) continue;
    const place = await actions[action](path, length, rng);
    return place === null ? [] : [{ action, file, ...place }];
  }
  return [];
}

/** Null if the file is unchanged afterwards. */
type Action = (path: string, length: number, rng: Rng) => Promise<{ offset?: number } | null>;

const actions: Readonly<Record<"flip" | "truncate" | "delete", Action>> = {
  flip: (path, length, rng) => flipAt(path, rng.int(0, length - 1), rng),
  async truncate(path, length, rng) {
    const offset = rng.int(Math.floor(length / 2), length - 1);
    await truncate(path, offset);
    return (await stat(path)).size === offset ? { offset } : null;
  },
  async delete(path) {
    await rm(path);
    return existsSync(path) ? null : {};
  },
};

async function flipAt(path: string, offset: number, rng: Rng): ReturnType<Action> {
  const byteOf = async (file: FileHandle): Promise<number> =>
    (await file.read(Buffer.alloc(1), 0, 1, offset)).buffer.readUInt8();
  const flipped = (await withFile(path, byteOf)) ^ (1 << rng.int(0, 7));
  await withFile(path, (file) => file.write(Buffer.of(flipped), 0, 1, offset));
  return (await withFile(path, byteOf)) === flipped ? { offset } : null;
}

/** A damaged last record looks like a torn write, which even a correct store discards. One record may hold a large batch. */
async function flipEarlyBit(
  data: string,
  pattern: string,
  marginBytes: number,
  rng: Rng,
): Promise<DamagedFile[]> {
  const places: { file: string; start: number }[] = [];
  for (const file of await listFiles(data, pattern)) {
    const blocks = await blocksWithData(join(data, file));
    // The last block may hold a single byte.
    const sparedCount = 1 + Math.ceil(Math.max(blocks.length / 2, marginBytes / blockBytes));
    for (const start of blocks.slice(0, -sparedCount)) places.push({ file, start });
  }
  if (places.length === 0) return [];
  const { file, start } = rng.pick(places);
  const place = await flipAt(join(data, file), start + rng.int(0, blockBytes - 1), rng);
  return place === null ? [] : [{ action: "flip", file, ...place }];
}

/** The offsets of the blocks that are not all zeros. Preallocated space can also be in the middle of a file. */
function blocksWithData(path: string): Promise<number[]> {
  const zeros = Buffer.alloc(blockBytes);
  const buffer = Buffer.alloc(chunkBytes);
  return withFile(path, async (file) => {
    const starts: number[] = [];
    const { size } = await file.stat();
    for (let start = 0; start < size; start += chunkBytes) {
      const { bytesRead } = await file.read(buffer.fill(0), 0, chunkBytes, start);
      for (let at = 0; at < bytesRead; at += blockBytes)
        if (!buffer.subarray(at, at + blockBytes).equals(zeros)) starts.push(start + at);
    }
    return starts;
  });
}

async function restore(data: string, copy: string, pattern: string): Promise<DamagedFile[]> {
  if (!existsSync(copy)) return [];
  const before = await hashFiles(data, pattern);
  if (pattern === "*") {
    // Directories and links go back too.
    await emptyFolder(data);
    await runTool("cp", ["-a", `${copy}/.`, data]);
  } else {
    for (const file of before.keys()) await rm(join(data, file));
    for (const file of await listFiles(copy, pattern))
      await runTool("cp", ["-a", "--parents", "--", file, data], copy);
  }
  await rm(copy, { recursive: true });
  const after = await hashFiles(data, pattern);
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((file) => before.get(file) !== after.get(file))
    .map((file) => ({ action: "restore", file }));
}

/** Keeps the folder itself, which the node has mounted. */
export async function emptyFolder(folder: string): Promise<void> {
  for (const name of await readdir(folder)) await rm(join(folder, name), { recursive: true });
}

/** The relative paths of the regular files that match, sorted. Links are not followed. */
export async function listFiles(folder: string, pattern: string): Promise<string[]> {
  const matcher = globToRegExp(pattern.replace(/^\.\//, ""));
  const files: string[] = [];
  async function visit(inner: string): Promise<void> {
    for (const entry of await readdir(join(folder, inner), { withFileTypes: true })) {
      const file = join(inner, entry.name);
      if (entry.isDirectory()) await visit(file);
      else if (entry.isFile()) files.push(file);
    }
  }
  await visit("");
  return files.filter((file) => matcher.test(pattern.includes("/") ? file : basename(file))).sort();
}

async function hashFiles(folder: string, pattern: string): Promise<Map<string, string>> {
  const hashes = new Map<string, string>();
  for (const file of await listFiles(folder, pattern)) {
    const hash = createHash("sha1");
    for await (const chunk of createReadStream(join(folder, file))) hash.update(chunk);
    hashes.set(file, hash.digest("hex"));
  }
  return hashes;
}

/** The length without trailing zeros. Stores preallocate their logs, and never read that part. */
function contentLength(path: string): Promise<number> {
  const zeros = Buffer.alloc(chunkBytes);
  const buffer = Buffer.alloc(chunkBytes);
  return withFile(path, async (file) => {
    for (let end = (await file.stat()).size; end > 0; end -= chunkBytes) {
      const start = Math.max(0, end - chunkBytes);
      await file.read(buffer, 0, end - start, start);
      const chunk = buffer.subarray(0, end - start);
      if (!chunk.equals(zeros.subarray(0, chunk.length)))
        return start + chunk.findLastIndex((byte) => byte !== 0) + 1;
    }
    return 0;
  });
}

async function withFile<Result>(
  path: string,
  use: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, "r+");
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}
