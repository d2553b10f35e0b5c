import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  mkdtempDisposableSync,
  openSync,
  readSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { PassThrough, Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { maskedHistoryName } from "../../../../reports/store/shown-history.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { notedSecrets } from "../../../interfaces/secrets/history-secrets.ts";
import { addSecret } from "../../../interfaces/secrets/secrets.ts";
import { codeOf } from "../../../run/execute/error-kind.ts";
import { exitCodes } from "../../terminal/exit-code.ts";
import { onStopSignal } from "../../terminal/interrupt.ts";
import { uncheckedResult } from "./stored-verdict.ts";

/** A history named on the command line, and a path from which it can be read repeatedly. */
type OpenHistory = {
  readonly file: string;
  /** Set if the user named the folder of a run. */
  readonly folder?: string;
  /** Set if `file` ends at this time, because the run checked no later operation either. */
  readonly untilNs?: number;
};

/** The history's file name in Whitewater's and Jepsen's run folders. */
const historyNames = ["history.jsonl", "history.edn"];

/** The magic bytes of a gzip file. */
const gzipStart = Buffer.from([0x1f, 0x8b]);

/** Calls `use` while the named history is open. An unreadable file is an input error. */
export async function withHistory<T>(
  name: string,
  use: (history: OpenHistory) => Promise<T>,
): Promise<T> {
  try {
    await recallSecrets(name);
    using cleanUp = new DisposableStack();
    return await use(await openHistory(name, cleanUp));
  } catch (cause) {
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new InputError(`cannot read ${name}: expected a history file`, { cause });
  }
}

/** If the history belongs to the run of a system file, masks that run's secrets from now on. */
async function recallSecrets(name: string): Promise<void> {
  const runDir = [name, dirname(name)].find((one) => existsSync(join(one, "system.yaml")));
  if (runDir === undefined) return;
  // Loaded lazily, so that checking a plain history starts quickly.
  const { hideDeclaredSecrets } = await import("../../../systems/system-secrets.ts");
  hideDeclaredSecrets(runDir);
  for (const secret of notedSecrets(runDir) ?? []) addSecret(secret);
}

/**
 * Opens a file (decompressing gzip), the history in a folder, or standard input for `-`. Standard input, named pipes and
 * `<(...)` are copied to a temporary file until `cleanUp` is disposed, because a history is read more than once. Throws an `InputError` for
 * a folder without a history.
 */
async function openHistory(name: string, cleanUp: DisposableStack): Promise<OpenHistory> {
  if (name === "-") return await keep(cleanUp, process.stdin);
  const stat = statSync(name, { throwIfNoEntry: false });
  if (stat?.isFIFO() === true) return await keep(cleanUp, createReadStream(name));
  if (stat?.isFile() === true && readStart(name, gzipStart.length).equals(gzipStart)) {
    return await unpack(name, cleanUp);
  }
  if (stat?.isDirectory() !== true) return { file: name };
  const file = [...historyNames, maskedHistoryName]
    .map((one) => join(name, one))
    .find((one) => existsSync(one));
  if (file === undefined) {
    const expected = `expected a run folder, but it has no ${historyNames.join(" and no ")}`;
    throw new InputError(`cannot read ${name}: ${expected}`);
  }
  const { checkedUntilNs: untilNs } = uncheckedResult(name);
  if (typeof untilNs !== "number") return { file, folder: name };
  const copy = await keep(cleanUp, Readable.from(linesBefore(file, untilNs)));
  return { ...copy, folder: name, untilNs };
}

async function* linesBefore(file: string, untilNs: number): AsyncGenerator<string> {
  const input = createReadStream(file);
  try {
    for await (const line of createInterface({ input })) {
      if (Number(/"time":(\d+)/.exec(line)?.[1]) >= untilNs) return;
      yield `${line}\n`;
    }
  } finally {
    input.destroy();
  }
}

async function unpack(name: string, cleanUp: DisposableStack): Promise<OpenHistory> {
  try {
    return await keep(cleanUp, createReadStream(name), createGunzip());
  } catch (cause) {
    if (!codeOf(cause).startsWith("Z_")) throw cause;
    const message = `cannot decompress ${name}: the gzip file is truncated or corrupt`;
    throw new InputError(message, { cause });
  }
}

/** Copies a stream to a temporary file, which Ctrl-C removes too. `through` transforms the data while it is copied. */
async function keep(
  cleanUp: DisposableStack,
  stream: NodeJS.ReadableStream,
  through: NodeJS.ReadWriteStream = new PassThrough(),
): Promise<OpenHistory> {
  const folder = cleanUp.use(mkdtempDisposableSync(join(tmpdir(), "whitewater-")));
  const stopWatching = onStopSignal(() => {
    folder.remove();
    process.exit(exitCodes.interrupted);
  });
  cleanUp.defer(stopWatching);
  const file = join(folder.path, "history");
  await pipeline(stream, through, createWriteStream(file));
  return { file };
}

export function readStart(file: string, bytesMax: number): Buffer {
  const start = Buffer.alloc(bytesMax);
  const fd = openSync(file, "r");
  try {
    return start.subarray(0, readSync(fd, start));
  } finally {
    closeSync(fd);
  }
}
