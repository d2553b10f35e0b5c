import { refuse } from "../base/errors.ts";
import type { History, Op } from "../history/history.ts";
import { OpReader } from "./op-reader.ts";

/**
 * Reads a Whitewater history file (a header followed by JSON lines) as a stream.
 *
 * A killed orchestrator may leave a last line that has no line end and is not JSON. That line is ignored and reported in
 * `truncatedAtLine`. Throws `HistoryError` for any other bad line or a compressed file, and the file system's error if the
 * file cannot be read.
 */
export async function readHistory(file: string): Promise<History> {
  const reader = new OpReader();
  const ops: Op[] = [];
  for await (const some of reader.read(file)) for (const op of some) ops.push(op);
  const { header, truncatedAtLine } = reader;
  if (header === null) {
    refuse(1, `expected a header like {"whitewater":1,"run":...,"model":...}, got an op`);
  }
  return truncatedAtLine === null ? { header, ops } : { header, ops, truncatedAtLine };
}
