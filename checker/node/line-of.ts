import { readSync } from "node:fs";
import { SinkNames } from "../history/names.ts";
import type { HistoryReader, OperationSink, SinkEvent } from "../history/operation-sink.ts";
import { PassingValues } from "../streaming/passing-values.ts";
import { formatNamed } from "./read-operations.ts";

const chunkBytes = 2 ** 20;

/**
 * Finds the line of the event with this `index` by reading the file again. Columns do not store lines, because only errors
 * need them. Returns null if there is no such event. Throws the reader's `HistoryError`.
 */
export function lineOf(fd: number, format: string, index: number): number | null {
  const sink = new LineSink(index, () => reader.line);
  const reader: HistoryReader = formatNamed(format).open(sink);
  const chunk = new Uint8Array(chunkBytes);
  for (let position = 0; sink.found === null; ) {
    const length = readSync(fd, chunk, 0, chunk.length, position);
    if (length === 0) break;
    reader.push(chunk.subarray(0, length));
    position += length;
  }
  if (sink.found === null) reader.end();
  return sink.found;
}

/** Keeps only the line of one event. */
class LineSink extends SinkNames implements OperationSink {
  readonly values: PassingValues = new PassingValues();
  found: number | null = null;
  readonly #index: number;
  readonly #currentLine: () => number;

  constructor(index: number, currentLine: () => number) {
    super();
    this.#index = index;
    this.#currentLine = currentLine;
  }

  onCall({ index }: SinkEvent): number {
    this.#look(index);
    return 0;
  }

  onReturn(_operation: number, { index }: SinkEvent): void {
    this.#look(index);
  }

  #look(index: number): void {
    if (index === this.#index) this.found ??= this.#currentLine();
  }
}
