import type { Checker, CheckOptions } from "../../contracts/checker.ts";
import { transactionFunction } from "../../contracts/refuse-foreign.ts";
import { checkTransactions } from "../../transactions/check-transactions.ts";
import { transactionsOf } from "../../transactions/history/transactions-of.ts";
import { levels } from "../../transactions/levels.ts";
import { assumptions } from "../../transactions/orders/assumptions.ts";
import { parseOptions } from "../../transactions/parse-options.ts";

/**
 * Determines which isolation levels a history of transactions on lists (`append`) or registers (`w`) excludes. Finds the
 * anomalies of Adya 1999 as Elle does (Kingsbury & Alvaro 2020). `invalid` iff `consistency` is excluded.
 */
export const checker: Checker = {
  name: "transactions",
  summary: "transactions satisfy their isolation level",
  options: {
    consistency: {
      enum: levels,
      default: "strict-serializable",
      description: "The isolation level that the database guarantees.",
    },
    assume: {
      type: "array",
      items: { enum: Object.keys(assumptions) },
      default: [],
      description:
        "Additional guarantees that the database gives for each single key. They help to order the writes of registers. Default: none.",
    },
  },
  required: [],
  functions: [transactionFunction],
  check: (ops, options: CheckOptions) =>
    checkTransactions(transactionsOf(ops), parseOptions(options)),
};
