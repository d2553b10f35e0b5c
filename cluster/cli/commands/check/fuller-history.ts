import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readTail } from "../../../drivers/read-tail.ts";

// This concerns histories of Maelstrom's `kafka` workload, whose clients end by polling the log.

/** The final polls last 10 s, and their lines are short. */
const tailBytes = 2 ** 20;
const signs = [/:type :ok\b/, /:value \[\[:poll\]\]/];

/**
 * The history.txt next to a history.edn that lacks the results of its final polls; otherwise null. Jepsen 0.3.1, which
 * Maelstrom 0.2.3 uses, prints the invocation's value in history.edn for an operation with extra fields, such as `:poll-ms`.
 */
export async function fullerHistory(file: string): Promise<string | null> {
  const text = join(dirname(file), "history.txt");
  if (basename(file) !== "history.edn" || !existsSync(text)) return null;
  const lines = (await readTail(file, tailBytes)).toString().split("\n");
  return lines.some((line) => signs.every((sign) => sign.test(line))) ? text : null;
}
