import { createReadStream, readSync, statSync } from "node:fs";
import { HistoryError } from "../base/errors.ts";
import { ToUtf8 } from "../base/utf8.ts";
import { sampleBytes } from "../formats/binary.ts";
import { whyNotText } from "../formats/detect-format.ts";

/**
 * Throws `HistoryError`, with advice, if the path is not a regular file. Call this before opening it: opening a pipe would
 * block until there is a writer, and a history is read more than once.
 */
export function refuseSpecial(file: string): void {
  const stat = statSync(file);
  if (stat.isFile()) return;
  const refusal = `cannot read ${file}: expected a file, got`;
  if (stat.isDirectory()) throw new HistoryError(`${refusal} a directory`);
  const kind = stat.isFIFO() ? "a pipe" : stat.isSocket() ? "a socket" : "a device";
  throw new HistoryError(`${refusal} ${kind}: save its output to a file first`);
}

/** Yields a file in chunks, as UTF-8 without a byte order mark (see `ToUtf8`). Throws `HistoryError` if it is binary. */
export async function* uncompressed(file: string): AsyncGenerator<Uint8Array> {
  const converter = new ToUtf8();
  let isFirst = true;
  for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
    if (isFirst) refuseStart(chunk, file);
    isFirst = false;
    yield converter.push(chunk);
  }
  yield converter.end();
}

/** Throws `HistoryError` if an open file is binary, whatever format was specified. */
export function refuseBinary(fd: number, file: string): void {
  const start = new Uint8Array(sampleBytes);
  refuseStart(start.subarray(0, readSync(fd, start, 0, start.length, 0)), file);
}

function refuseStart(start: Uint8Array, file: string): void {
  const problem = whyNotText(start);
  if (problem !== null) throw new HistoryError(`${file} is ${problem}`);
}
