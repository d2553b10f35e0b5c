import { mapFunctions } from "../history/mapped-sink.ts";
import { SinkNames } from "../history/names.ts";
import type { HistoryReader, OperationSink, SinkEvent } from "../history/operation-sink.ts";
import { PassingValues } from "../streaming/passing-values.ts";
import { feed, formatOf, type Reading } from "./read-operations.ts";

/**
 * Finds the line of the event with this `index` by reading the file again. Columns do not store lines, because only errors
 * need them. Returns null if there is no such event. Throws the reader's `HistoryError`.
 */
export function lineOf(
  fd: number,
  { format, nil, columns, functions }: Reading,
  index: number,
): number | null {
  const sink = new LineSink(index, () => reader.line);
  const reader: HistoryReader = formatOf(fd, format).open(
    mapFunctions(sink, functions),
    nil,
    columns,
  );
  if (feed(fd, reader, () => sink.found !== null)) reader.end();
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
    this.#visit(index);
    return 0;
  }

  onReturn(_operation: number, { index }: SinkEvent): void {
    this.#visit(index);
  }

  #visit(index: number): void {
    if (index === this.#index) this.found ??= this.#currentLine();
  }
}
