import type { Checker, CheckOptions } from "../../contracts/checker.ts";
import { transactionFunction } from "../../contracts/refuse-foreign.ts";
import { checkTransactions, transactionParts } from "../../transactions/check-transactions.ts";
import { transactionsOf } from "../../transactions/history/transactions-of.ts";
import { knownOrders, levelAliases, levels } from "../../transactions/levels.ts";
import { assumptions } from "../../transactions/orders/assumptions.ts";
import { anomalyNames, parseOptions } from "../../transactions/parse-options.ts";

/**
 * Determines which isolation levels a history of transactions on lists (`append`) or registers (`w`) excludes. Finds the
 * anomalies of Adya 1999 as Elle does (Kingsbury & Alvaro 2020), and searches for a witness order of the serializable and
 * snapshot levels.
 */
export const checker: Checker = {
  name: "transactions",
  summary: "transactions satisfy their isolation level",
  options: {
    consistency: {
      enum: [...levels, ...Object.keys(levelAliases)],
      default: "strict-serializable",
      description: "The isolation level that the database guarantees.",
    },
    assume: {
      type: "array",
      items: { enum: Object.keys(assumptions) },
      default: [],
      description:
        "Additional guarantees that the database gives for each single key. They let the checker infer the order of the writes to a register, even if the isolation level does not. `wfr-keys`: a transaction that reads a key and then writes it overwrites the value that it read. `sequential-keys`: each key respects the order of each client's transactions. `linearizable-keys`: each key respects real time. Default: none.",
    },
    allow: {
      type: "array",
      items: { enum: anomalyNames },
      description:
        "Anomalies that do not make the history invalid. An allowed anomaly can hide others, so `valid` then does not prove the level. Default: none.",
    },
    initial: {
      type: ["string", "number", "boolean"],
      description:
        "The value that every register holds before the first transaction. No transaction may write this value, and a read of `null` is then a `garbage-read`. Default: no value.",
    },
    knownOrder: {
      enum: knownOrders,
      description:
        "Which order of the transactions the history records: their real-time order, only each client's own order (`session`), or none. Isolation levels that need a missing order are not checked. Default: `real-time`.",
    },
    witness: {
      type: "boolean",
      description:
        "Whether a valid result lists the order that explains the history, in `stats.witness`. Default: `false`.",
    },
  },
  required: [],
  separatesReads: true,
  soundOnPrefix: true,
  functions: [transactionFunction],
  parts: () => transactionParts,
  check: (ops, options: CheckOptions, budget) =>
    checkTransactions(transactionsOf(ops), parseOptions(options), budget),
};
