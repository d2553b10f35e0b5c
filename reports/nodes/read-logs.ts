import { type FileHandle, open } from "node:fs/promises";
import { basename, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { RunFiles } from "../run-files.ts";
import { formatCount } from "../wording/describe.ts";
import { readEach } from "./read-recordings.ts";

const logBytesMax = 256 * 1024;
const firstLineBytesMax = 1024;
const newline = 0x0a;

/** Reads as much of each node's log as the page can hold. */
export async function readLogs(
  folder: string,
): Promise<Pick<RunFiles, "logs" | "omittedLogBytes">> {
  const logs = Object.entries(await readEach(join(folder, "logs"), ".log", readLog));
  const clipped = logs.filter(([, { omitted }]) => omitted > 0);
  return {
    logs: Object.fromEntries(
      logs.map(([node, { text }]) => [node, stripVTControlCharacters(text)]),
    ),
    ...(clipped.length > 0 && {
      omittedLogBytes: Object.fromEntries(clipped.map(([node, { omitted }]) => [node, omitted])),
    }),
  };
}

/** For a long log, keeps the end and the first line, in which a driver says whether it also clipped the file. */
async function readLog(file: string): Promise<{ text: string; omitted: number }> {
  const handle = await open(file);
  try {
    const { size } = await handle.stat();
    if (size <= logBytesMax + firstLineBytesMax) {
      return { text: (await readAt(handle, 0, size)).toString(), omitted: 0 };
    }
    const head = await readAt(handle, 0, firstLineBytesMax);
    const first = head.subarray(0, head.indexOf(newline) + 1);
    const tail = await readAt(handle, size - logBytesMax, logBytesMax);
    const last = tail.subarray(tail.subarray(0, -1).indexOf(newline) + 1);
    const omitted = size - first.length - last.length;
    const notice = `[${formatCount(omitted)} bytes are omitted here. See logs/${basename(file)} in the run's folder.]`;
    return { text: `${first}${notice}\n${last}`, omitted };
  } finally {
    await handle.close();
  }
}

async function readAt(handle: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(length), position });
  return buffer.subarray(0, bytesRead);
}
