import { mapFunctions } from "../history/mapped-sink.ts";
import { SinkNames } from "../history/names.ts";
import type { OperationSink, SinkEvent } from "../history/operation-sink.ts";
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
  let found: number | null = null;
  const visit = (event: SinkEvent): number => {
    if (event.index === index) found ??= reader.line;
    return 0;
  };
  const sink: OperationSink = {
    ...new SinkNames(),
    values: new PassingValues(),
    onCall: visit,
    onReturn: (_, event) => visit(event),
  };
  const reader = formatOf(fd, format).open(mapFunctions(sink, functions), nil, columns);
  if (feed(fd, reader, () => found !== null)) reader.end();
  return found;
}
