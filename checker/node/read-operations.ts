import { fstatSync, readSync } from "node:fs";
import { HistoryError } from "../base/errors.ts";
import { detectFormat, formats } from "../formats/detect-format.ts";
import type { NilReading } from "../formats/op-lines.ts";
import { type FunctionMap, mapFunctions } from "../history/mapped-sink.ts";
import type { OperationSink, ReadSummary } from "../history/operation-sink.ts";
import type { Operations } from "../history/operations.ts";
import { OperationsBuilder } from "../history/operations-builder.ts";
import { IntegerValues } from "../history/values.ts";
import type { ReadingProgress } from "./check-file-messages.ts";

const chunkBytes = 2 ** 20;

export type ReadOperations = ReadFile & { readonly operations: Operations };

/** Options for reading a file. */
export type Reading = {
  /** A name of `formats`, or `auto`. */
  readonly format: string;
  readonly nil?: NilReading | undefined;
  readonly functions?: FunctionMap;
};

/** A reader's summary, plus the file's metadata. */
export type ReadFile = ReadSummary & {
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
  { format, nil, functions }: Reading,
  sink: OperationSink & { readonly count: number },
  onProgress: (progress: ReadingProgress) => void,
): ReadFile {
  const { size } = fstatSync(fd);
  const chunk = new Uint8Array(chunkBytes);
  const start = readFully(fd, chunk);
  const { name, open } = format === "auto" ? detectFormat(start) : formatNamed(format);
  const reader = open(mapFunctions(sink, functions), nil);
  let bytes = 0;
  for (let part = start; part.length > 0; part = readFully(fd, chunk)) {
    reader.push(part);
    bytes += part.length;
    onProgress({ bytes, fileBytes: size, operations: sink.count });
  }
  return { ...reader.end(), format: name, model: reader.model };
}

/** The entry of `formats`. Throws `HistoryError` for an unknown name. */
export function formatNamed(name: string): (typeof formats)[string] {
  const format = formats[name];
  if (format !== undefined) return format;
  const known = ["auto", ...Object.keys(formats)].join(", ");
  throw new HistoryError(`unknown format "${name}", expected one of: ${known}`);
}

/** As much as the chunk holds, or all that is left of the file. */
function readFully(fd: number, chunk: Uint8Array): Uint8Array {
  let length = 0;
  while (length < chunk.length) {
    const count = readSync(fd, chunk, length, chunk.length - length, null);
    if (count === 0) break;
    length += count;
  }
  return chunk.subarray(0, length);
}
