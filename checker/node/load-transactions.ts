import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import { nothingToJudge } from "../contracts/nothing-to-judge.ts";
import { checkTransactions } from "../transactions/check-transactions.ts";
import { TransactionsBuilder } from "../transactions/history/transactions-builder.ts";
import { parseOptions } from "../transactions/parse-options.ts";
import type { FileFacts, ReadingProgress } from "./check-file-messages.ts";
import { type Reading, readInto } from "./read-operations.ts";

/** Reads transactions from an open file, straight into their own columns. Throws `HistoryError` with the line. */
export function loadTransactions(
  fd: number,
  reading: Reading,
  onProgress: (progress: ReadingProgress) => void,
): Omit<FileFacts, "parseMs"> & { readonly check: (options: CheckOptions) => CheckResult } {
  const builder = new TransactionsBuilder();
  const { integersMax: _, ...summary } = readInto(fd, reading, builder, onProgress);
  const transactions = builder.finish();
  return {
    ...summary,
    operationCount: transactions.count,
    model: transactions.keyKind,
    check: (options) =>
      transactions.count === 0
        ? nothingToJudge
        : checkTransactions(transactions, parseOptions(options)),
  };
}
