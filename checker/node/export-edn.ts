import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { absentMark, EdnOps, ElleTransactions } from "../formats/edn/to-edn.ts";
import { OpReader } from "./op-reader.ts";

/**
 * Converts a JSON lines history, with or without our header, to Jepsen's history.edn with one op per line. Set `transactions`
 * for append lists that Elle will read. Ignores a truncated last line. Returns the number of ops written. Throws
 * `HistoryError` for a bad line or a compressed file, and file system errors.
 */
export async function exportEdn(
  file: string,
  out: Writable,
  { transactions }: { readonly transactions: boolean },
): Promise<number> {
  const edn = transactions ? new ElleTransactions() : new EdnOps();
  const reader = new OpReader();
  let count = 0;
  let isMarked = transactions;
  async function* toEdn(): AsyncGenerator<string> {
    for await (const ops of reader.read(file)) {
      // For third-party files, leave the meaning of a nil read to the reader.
      if (!isMarked && reader.header !== null) {
        isMarked = true;
        yield `${absentMark}\n`;
      }
      count += ops.length;
      if (ops.length > 0) yield ops.map((op) => `${edn.format(op)}\n`).join("");
    }
  }
  await pipeline(toEdn, out, { end: out !== process.stdout });
  return count;
}
