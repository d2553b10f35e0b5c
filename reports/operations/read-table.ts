import { createReadStream } from "node:fs";
import { formats, HistoryError, type Op } from "porcupine-ts";
import { parseHeader, parseOp } from "porcupine-ts/internal";
import { parseJsonLine, type TakeLine } from "../nodes/byte-lines.ts";
import { eachLine } from "../nodes/file-lines.ts";
import type { OperationTable } from "./operation-table.ts";
import { TableBuilder } from "./table-builder.ts";

const chunkBytes = 2 ** 20;
/** The placeholder that the porcupine-ts reader uses when there are too many distinct errors. */
const anotherError = "(another error)";

/**
 * Reads a history file in chunks, directly into columns.
 *
 * A torn last line is skipped. A history that single-threaded clients could not have recorded is read again line by line and
 * paired tolerantly, so that it can be viewed although it cannot be checked. Throws `HistoryError` with the line number for a
 * line that is not an op, and passes on file system errors.
 */
export async function readTable(file: string): Promise<OperationTable> {
  return (await readWellFormed(file)) ?? readLineByLine(file);
}

/** Null when the file has to be read tolerantly. */
async function readWellFormed(file: string): Promise<OperationTable | null> {
  const builder = new TableBuilder();
  const reader = formats["jsonl"]?.open(builder);
  try {
    for await (const chunk of createReadStream(file, { highWaterMark: chunkBytes })) {
      reader?.push(chunk);
    }
    reader?.end();
  } catch (error) {
    if (error instanceof HistoryError) return null;
    throw error;
  }
  for (const f of reader?.header?.customOperations ?? []) builder.custom.add(f);
  // The reader does not pass `rejected` on, which only custom operations have.
  if (builder.custom.size > 0) await eachLine(file, takeRejections(builder.rejections));
  return builder.errors.list.includes(anotherError) ? null : builder.finish();
}

function takeRejections(errors: Set<string>): TakeLine {
  return (bytes, from, end) => {
    if (!bytes.subarray(from, end).includes('"rejected"')) return;
    const op = parseJsonLine<Op>(bytes.toString("utf8", from, end));
    if (op?.rejected) errors.add(op.error ?? "");
  };
}

async function readLineByLine(file: string): Promise<OperationTable> {
  const builder = new TableBuilder();
  let line = 0;
  const take: TakeLine = (bytes, from, end, isUnterminated) => {
    const text = bytes.toString("utf8", from, end);
    if (++line === 1) parseHeader(text);
    else if (isUnterminated && parseJsonLine(text) === null) return;
    else if (text.trim() !== "") builder.add(parseOp(text, line));
  };
  await eachLine(file, take, Infinity);
  return builder.finish();
}
