import { open } from "node:fs/promises";

/** At most `bytesMax` from the end of a file, starting at a line boundary. Empty if there is no file. */
export async function readTail(path: string, bytesMax: number): Promise<Buffer> {
  const file = await open(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return null; // the node never wrote the file
    throw error;
  });
  if (file === null) return Buffer.alloc(0);
  try {
    const { size } = await file.stat();
    const start = Math.max(0, size - bytesMax);
    const bytes = Buffer.alloc(size - start);
    const { bytesRead } = await file.read(bytes, 0, bytes.length, start);
    return wholeLines(bytes.subarray(0, bytesRead), start > 0);
  } finally {
    await file.close();
  }
}

/** Drops the first line if its beginning was cut off. */
export function wholeLines(bytes: Buffer, isCut: boolean): Buffer {
  return isCut ? bytes.subarray(bytes.indexOf("\n") + 1) : bytes;
}
