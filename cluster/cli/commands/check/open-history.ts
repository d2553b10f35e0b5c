import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  mkdtempSync,
  openSync,
  readSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { InputError } from "../../../interfaces/errors.ts";
import { exitCodes } from "../../terminal/exit-code.ts";

/** A history named on the command line, and a path from which it can be read repeatedly. */
export type OpenHistory = {
  readonly file: string;
  /** Set if the user named the folder of a run. */
  readonly folder?: string;
  close(): void;
};

/** The history's file name in Whitewater's and Jepsen's run folders. */
const historyNames = ["history.jsonl", "history.edn"];

/** The magic bytes of a gzip file. */
const gzipStart = Buffer.from([0x1f, 0x8b]);

/**
 * Opens a file (decompressing gzip), the history in a folder, or standard input for `-`. Standard input, named pipes and
 * `<(...)` are copied to a temporary file until `close`, because a history is read more than once. Throws an `InputError` for
 * a folder without a history.
 */
export async function openHistory(name: string): Promise<OpenHistory> {
  if (name === "-") return await keep(process.stdin);
  const stat = statSync(name, { throwIfNoEntry: false });
  if (stat?.isFIFO() === true) return await keep(createReadStream(name));
  if (stat?.isFile() === true && isGzip(name)) {
    return await unpack(name);
  }
  if (stat?.isDirectory() !== true) return { file: name, close: () => {} };
  const file = historyNames.map((one) => join(name, one)).find((one) => existsSync(one));
  if (file === undefined) {
    const expected = `expected a run folder, but it has no ${historyNames.join(" and no ")}`;
    throw new InputError(`cannot read ${name}: ${expected}`);
  }
  return { file, folder: name, close: () => {} };
}

async function unpack(name: string): Promise<OpenHistory> {
  try {
    return await keep(createReadStream(name), createGunzip());
  } catch (error) {
    const isTorn = error instanceof Error && "code" in error && /^Z_/.test(String(error.code));
    if (!isTorn) throw error;
    throw new InputError(`cannot decompress ${name}: the gzip file is truncated or corrupt`, {
      cause: error,
    });
  }
}

/** `through` transforms the data while it is copied. */
async function keep(
  stream: NodeJS.ReadableStream,
  through: NodeJS.ReadWriteStream = new PassThrough(),
): Promise<OpenHistory> {
  const folder = mkdtempSync(join(tmpdir(), "whitewater-"));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  const onSignal = (): void => {
    remove();
    process.exit(exitCodes.interrupted);
  };
  const signals = ["SIGINT", "SIGTERM"] as const;
  for (const signal of signals) process.once(signal, onSignal);
  const close = (): void => {
    for (const signal of signals) process.off(signal, onSignal);
    remove();
  };
  try {
    const file = join(folder, "history");
    await pipeline(stream, through, createWriteStream(file));
    return { file, close };
  } catch (error) {
    close();
    throw error;
  }
}

function isGzip(file: string): boolean {
  const start = Buffer.alloc(gzipStart.length);
  const fd = openSync(file, "r");
  try {
    readSync(fd, start);
  } finally {
    closeSync(fd);
  }
  return start.equals(gzipStart);
}
