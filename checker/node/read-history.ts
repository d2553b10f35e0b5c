import { readSync } from "node:fs";
import { basename } from "node:path";
import type { History, HistoryHeader, Op } from "../history/history.ts";
import { mapOps } from "../history/mapped-sink.ts";
import type { ReadSummary } from "../history/operation-sink.ts";
import { OpsBuilder } from "../history/ops-builder.ts";
import { IntegerValues } from "../history/values.ts";
import { OpReader } from "./op-reader.ts";
import { withPlainFile } from "./plain-file.ts";
import { type Reading, readInto, withFile } from "./read-operations.ts";
import { refuseBinary } from "./refuse-file.ts";

export type ReadHistoryOptions = Partial<Reading>;

export type ReadHistory = History & {
  /** How a third-party file was read. Pass its `knownOrder` to the transactions checker. Absent for Whitewater's own files. */
  readonly source?: Omit<ReadSummary, "integersMax"> & { readonly format: string };
};

/**
 * Reads a history file of any format, which may be compressed with gzip.
 *
 * Whitewater's own files keep every line and field. Other files yield their clients' operations, numbered from 0, and a header
 * whose `model` is empty unless the file names one. An ignored, half-written last line is reported in `truncatedAtLine`. Throws
 * `HistoryError` for any other bad line, and the file system's error if the file cannot be read.
 */
export async function readHistory(
  file: string,
  { format = "auto", ...options }: ReadHistoryOptions = {},
): Promise<ReadHistory> {
  return await withPlainFile(file, async (plain) => {
    const mayBeOwn = format === "auto" || format === "jsonl";
    if (!(mayBeOwn && hasHeader(plain))) return readOther(plain, file, { ...options, format });
    const reader = new OpReader();
    const read: Op[] = [];
    for await (const some of reader.read(plain)) for (const op of some) read.push(op);
    const ops = mapOps(read, options.functions ?? new Map());
    const { header, truncatedAtLine } = reader;
    if (header === null) return readOther(plain, file, { ...options, format });
    return truncatedAtLine === null ? { header, ops } : { header, ops, truncatedAtLine };
  });
}

function hasHeader(file: string): boolean {
  return /^[^\n[{]*\{[^\n]*"whitewater"\s*:/.test(startOf(file));
}

/** Whether a JSON Lines file has a line for each event, and not one for each whole operation. */
export function hasEventLines(file: string): boolean {
  return /"whitewater"\s*:|":?(?:invoke|nemesis)"\s*[,}]/.test(startOf(file));
}

function startOf(file: string): string {
  const start = Buffer.alloc(4096);
  const length = withFile(file, (fd) => readSync(fd, start));
  // Without its zero bytes, ASCII text in UTF-16 looks the same.
  return start.toString("latin1", 0, length).replaceAll("\0", "");
}

/** Reads the clients' operations from the uncompressed file `plain`, which messages call `file`. */
export function readOther(
  plain: string,
  file: string,
  reading: Reading,
): History & Required<Pick<ReadHistory, "source">> {
  const builder = new OpsBuilder();
  const { integersMax, model, ...source } = withFile(plain, (fd) => {
    refuseBinary(fd, file);
    return readInto(fd, reading, builder, () => {});
  });
  const run = basename(file);
  const header: HistoryHeader = { whitewater: 1, run, seed: 0, subject: "", model: model ?? "" };
  const ops = builder.finish(integersMax === null ? undefined : new IntegerValues(integersMax));
  const { truncatedAtLine } = source;
  return { header, ops, source, ...(truncatedAtLine !== null && { truncatedAtLine }) };
}
