import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { parseJsonLine } from "../../nodes/byte-lines.ts";

/** Like `readPlain`, and also returns null for anything but complete JSON. */
export async function readJson(file: string, bytesMax: number): Promise<unknown> {
  return parseJsonLine((await readPlain(file, bytesMax)) ?? "");
}

/**
 * Reads a regular file of at most `bytesMax` bytes. Returns null for a missing or larger file, a symlink (which may lead out
 * of a store), and a pipe or device (which would block).
 */
export async function readPlain(file: string, bytesMax: number): Promise<string | null> {
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  const handle = await open(file, flags).catch(() => null);
  if (handle === null) return null;
  try {
    const stat = await handle.stat();
    return stat.isFile() && stat.size <= bytesMax ? await handle.readFile("utf8") : null;
  } catch {
    return null;
  } finally {
    await handle.close();
  }
}
