import { HistoryError } from "../base/errors.ts";
import type { Budget, CheckOptions, CheckResult } from "../contracts/checker.ts";
import { nothingToCheck } from "../contracts/nothing-to-check.ts";
import { checkTransactions } from "../transactions/check-transactions.ts";
import { TransactionsBuilder } from "../transactions/history/transactions-builder.ts";
import { parseOptions } from "../transactions/parse-options.ts";
import type { FileFacts, ReadingProgress } from "./check-file-messages.ts";
import { type ReadFile, type Reading, readInto } from "./read-operations.ts";

/** Reads transactions from an open file, straight into their own columns. Throws `HistoryError` with the line. */
export function loadTransactions(
  fd: number,
  reading: Reading,
  onProgress: (progress: ReadingProgress) => void,
): Omit<FileFacts, "parseMs"> & {
  readonly check: (options: CheckOptions, budget?: Budget) => CheckResult;
} {
  const builder = new TransactionsBuilder();
  const { integersMax: _, ...summary } = readInto(fd, reading, builder, onProgress);
  const transactions = builder.finish();
  return {
    ...summary,
    operationCount: transactions.count,
    model: transactions.keyKind,
    check: (options, budget) =>
      transactions.count === 0
        ? nothingToCheck
        : checkTransactions(transactions, optionsFor(options, summary), budget),
  };
}

/** An option cannot claim more order than the file has. Throws `HistoryError` for a level that needs more. */
function optionsFor(
  options: CheckOptions,
  { format, knownOrder: recorded }: Omit<ReadFile, "integersMax">,
) {
  // The reader of this format has already turned the initial zeros into null.
  const initial = format === "plume" && options["initial"] === 0 ? null : options["initial"];
  const knownOrder =
    options["knownOrder"] === "none" ? "none" : (recorded ?? options["knownOrder"]);
  try {
    return parseOptions({ ...options, initial, knownOrder });
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw new HistoryError(cause.message, {}, { cause });
  }
}
