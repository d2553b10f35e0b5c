import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { HistoryError } from "../base/errors.ts";
import { detectFormat, type Format, formats } from "../formats/detect-format.ts";
import type { ObjectOptions } from "../formats/records/records.ts";
import { countIgnored, type FunctionMap, mapFunctions } from "../history/mapped-sink.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../history/operation-sink.ts";
import type { Operations } from "../history/operations.ts";
import { OperationsBuilder } from "../history/operations-builder.ts";
import { IntegerValues } from "../history/values.ts";
import type { ReadingProgress } from "./check-file-messages.ts";

const chunkBytes = 2 ** 20;

export type ReadOperations = ReadFile & { readonly operations: Operations };

/** Options for reading a file. */
export type Reading = ObjectOptions & {
  /** A name of `formats`, or `auto`. */
  readonly format: string;
  readonly functions?: FunctionMap;
};

/** A reader's summary, plus the file's metadata. */
export type ReadFile = ReadSummary & {
  /** The operations that `functions` hid. */
  readonly ignoredCount?: number;
  readonly format: string;
  /** The model that the file names. */
  readonly model: string | null;
};

/**
 * Synchronously reads a history of any format from an open file into columns, chunk by chunk. Calls `onProgress` after each
 * chunk. Throws `HistoryError`, with the line if there is one.
 */
export function readOperations(
  fd: number,
  reading: Reading,
  onProgress: (progress: ReadingProgress) => void = () => {},
): ReadOperations {
  const builder = new OperationsBuilder();
  let isFirst = true;
  const summary = readInto(fd, reading, builder, (progress) => {
    onProgress(progress);
    const { bytes, fileBytes, operations } = progress;
    // Growing a column copies it, so estimate the final length early.
    if (isFirst) builder.reserve(Math.ceil((operations * fileBytes * 1.02) / bytes));
    isFirst = false;
  });
  const { integersMax } = summary;
  const values = integersMax === null ? builder.values : new IntegerValues(integersMax);
  return { ...summary, operations: builder.finish(values) };
}

/** Like `readOperations`, but reads into any sink that counts its operations. */
export function readInto(
  fd: number,
  { format, nil, columns, functions }: Reading,
  sink: OperationSink & { readonly count: number },
  onProgress: (progress: ReadingProgress) => void,
): ReadFile {
  const fileBytes = fstatSync(fd).size;
  const { name, open } = formatOf(fd, format);
  const mapped = mapFunctions(sink, functions);
  const reader = open(mapped, nil, columns);
  feed(fd, reader, (bytes) => {
    onProgress({ bytes, fileBytes, operations: sink.count });
    return false;
  });
  const summary = { ...reader.end(), format: name, model: reader.model };
  return mapped === sink ? summary : { ...summary, ignoredCount: countIgnored(mapped) };
}

/** The format with this name, or for `auto` the format that the file starts like. Throws `HistoryError` if there is none. */
export function formatOf(fd: number, name: string): Format {
  if (name === "auto") return detectFormat(readChunk(fd, new Uint8Array(chunkBytes), 0));
  const format = formats[name];
  if (format !== undefined) return format;
  const known = ["auto", ...Object.keys(formats)].join(", ");
  throw new HistoryError(`unknown format "${name}", expected one of: ${known}`);
}

/**
 * Pushes a file to a reader from its start. After each chunk, `shouldStop` receives the number of bytes read. Returns false
 * if that stopped the reading.
 */
export function feed(
  fd: number,
  reader: HistoryReader,
  shouldStop: (bytes: number) => boolean,
): boolean {
  const buffer = new Uint8Array(chunkBytes);
  for (let bytes = 0; ;) {
    const chunk = readChunk(fd, buffer, bytes);
    if (chunk.length === 0) return true;
    reader.push(chunk);
    bytes += chunk.length;
    if (shouldStop(bytes)) return false;
  }
}

/** Opens a file for as long as `use` runs. */
export function withFile<Result>(file: string, use: (fd: number) => Result): Result {
  const fd = openSync(file, "r");
  try {
    return use(fd);
  } finally {
    closeSync(fd);
  }
}

function readChunk(fd: number, buffer: Uint8Array, position: number): Uint8Array {
  return buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, position));
}
