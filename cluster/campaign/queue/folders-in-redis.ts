import { createHash, randomUUID } from "node:crypto";
import { mkdir, rm } from "node:fs/promises";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import type { Redis as Client } from "ioredis";
import { extract, pack } from "tar-fs";
import { prefix } from "./queued-run.ts";

/** The size limit of one compressed folder. */
export const folderMiBMax = 256;
const partBytes = 4 * 2 ** 20;
/** Data that is not fetched within this time expires. */
export const keptSeconds: number = 7 * 24 * 3600;

export type SentFolder = {
  readonly folder: string;
  /** The files and subfolders to send. */
  readonly entries: readonly string[];
  /** Returns true for a path to leave out. */
  readonly ignore?: (path: string) => boolean;
  readonly mebibytesMax: number;
};

/**
 * Stores a folder in Redis, compressed and in chunks. Returns the key of the complete upload, which is the same for the same
 * files. Returns null and stores nothing if the compressed size exceeds `mebibytesMax`.
 */
export async function sendFolder(
  client: Client,
  { folder, entries, ignore, mebibytesMax }: SentFolder,
): Promise<string | null> {
  const partial = `${prefix}:arriving:${randomUUID()}`;
  const hash = createHash("sha256");
  const bytesMax = mebibytesMax * 2 ** 20;
  let bytes = 0;
  const send = async (parts: Buffer[]): Promise<void> => {
    await client.rpush(partial, Buffer.concat(parts));
    // The partial upload of a killed sender must expire.
    await client.expire(partial, keptSeconds);
  };
  // `pack` empties the array that it receives.
  const tar = pack(folder, { entries: [...entries], ignore });
  const sending = pipeline(tar, createGzip(), async (packed: AsyncIterable<Buffer>) => {
    let parts: Buffer[] = [];
    for await (const chunk of packed) {
      hash.update(chunk);
      parts.push(chunk);
      bytes += chunk.length;
      if (bytes > bytesMax) throw new RangeError(`${folder} is too large`);
      if (parts.reduce((sum, part) => sum + part.length, 0) < partBytes) continue;
      await send(parts);
      parts = [];
    }
    if (parts.length > 0) await send(parts);
  });
  await sending.catch((error) => {
    if (bytes <= bytesMax) throw error;
  });
  if (bytes > bytesMax) {
    await client.del(partial);
    return null;
  }
  const key = `${prefix}:files:${hash.digest("hex")}`;
  await client.rename(partial, key);
  return key;
}

/** Recreates `folder` from the data that `sendFolder` stored. Returns false if that data is gone. */
export async function receiveFolder(client: Client, key: string, folder: string): Promise<boolean> {
  const count = await client.llen(key);
  if (count === 0) return false;
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  async function* parts() {
    for (let at = 0; at < count; at++) yield await client.lindexBuffer(key, at);
  }
  const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  const into = extract(folder, { map: (header) => ({ ...header, ...owner }) });
  await pipeline(Readable.from(parts()), createGunzip(), into);
  return true;
}
