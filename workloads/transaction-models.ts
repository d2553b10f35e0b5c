import type { ModelEntry } from "./model-entry.ts";
import type { CheckSpec } from "./workload.ts";

export type TransactionModelName = "list-append" | "rw-register" | "bank" | "predicate";

const byLevel = "transactions are held to an isolation level: `consistency`";

function heldBy(checker: string, options: CheckSpec["options"] = {}): ModelEntry["promises"] {
  return { linearizable: [{ checker, options }], session: byLevel, eventual: byLevel };
}

function transactionOf(write: string): ModelEntry["operations"] {
  const given = `a list of \`["r", key, null]\` and \`["${write}", key, value]\``;
  return { txn: { given, answers: "the same list, with what was read", refusals: {} } };
}

/** Models whose operations are transactions. A few short-lived keys make the transactions conflict. */
export const transactionModels: Readonly<Record<TransactionModelName, ModelEntry>> = {
  "list-append": {
    summary: "transactions that read lists and append to them",
    chooseWhen:
      "it has transactions, and can append to what a key holds: it shows most of what goes wrong with them",
    operations: transactionOf("append"),
    read: "txn",
    absent: [],
    load: {
      keys: { count: 10, choose: "uniform", rotateAfterOps: 60 },
      operations: [{ f: "txn", weight: 1, length: "1..4" }],
    },
    promises: heldBy("transactions"),
  },
  "rw-register": {
    summary: "transactions that read values and replace them",
    chooseWhen: "it has transactions that read and overwrite values",
    operations: transactionOf("w"),
    read: "txn",
    absent: null,
    load: {
      keys: { count: 10, choose: "uniform", rotateAfterOps: 60 },
      operations: [
        { f: "txn", weight: 3, length: "1..3", shape: "read-then-write" },
        { f: "txn", weight: 1, length: "1..4" },
      ],
    },
    promises: heldBy("transactions", { assume: ["wfr-keys"] }),
  },
  bank: {
    summary: "transfers between accounts, and reads of all of them",
    chooseWhen:
      "money moves between rows; a key is one bank, whose accounts begin at 0 and may be overdrawn",
    operations: {
      transfer: { given: "`{from, to, amount}`", answers: "", refusals: {} },
      read: { given: "", answers: "`{account: balance}` of all that were used", refusals: {} },
    },
    read: "read",
    absent: {},
    load: {
      keys: { count: 2, choose: "uniform" },
      operations: [
        { f: "transfer", weight: 2 },
        { f: "read", weight: 1 },
      ],
    },
    promises: heldBy("bank", { total: 0 }),
  },
  predicate: {
    summary: "inserts under the condition that there is no such row",
    chooseWhen:
      "a transaction looks for rows by a condition before it inserts one, and no unique index helps",
    operations: {
      insert: { given: "`value`", answers: "", refusals: { exists: "it found a row of this key" } },
    },
    load: {
      keys: { count: 1, choose: "uniform", rotateAfterOps: 2 },
      operations: [{ f: "insert", weight: 1 }],
    },
    promises: heldBy("predicate"),
  },
};
