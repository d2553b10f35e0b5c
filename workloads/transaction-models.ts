import type { ModelEntry } from "./model-entry.ts";
import type { CheckSpec } from "./workload.ts";

export type TransactionModelName = "list-append" | "rw-register" | "bank" | "predicate";

const byLevel =
  "transactions are checked against an isolation level, which you set in `consistency`";

function checkedBy(checker: string, options: CheckSpec["options"] = {}): ModelEntry["promises"] {
  return { linearizable: [{ checker, options }], session: byLevel, eventual: byLevel };
}

function transactionOf(write: string): ModelEntry["operations"] {
  const given = `a list of \`["r", key, null]\` and \`["${write}", key, value]\``;
  return { txn: { given, answers: "the same list, with the values that were read", refusals: {} } };
}

/** Models whose operations are transactions. A few short-lived keys make the transactions conflict. */
export const transactionModels: Readonly<Record<TransactionModelName, ModelEntry>> = {
  "list-append": {
    summary: "transactions that read lists and append to them",
    chooseWhen:
      "the system has transactions and can append to a key; this model detects the most isolation anomalies",
    operations: transactionOf("append"),
    read: "txn",
    absent: [],
    load: {
      keys: { count: 10, choose: "uniform", rotateAfterOps: 60 },
      operations: [{ f: "txn", weight: 1, length: "1..4" }],
    },
    promises: checkedBy("transactions"),
  },
  "rw-register": {
    summary: "transactions that read values and replace them",
    chooseWhen: "the system has transactions that read and overwrite values",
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
    promises: checkedBy("transactions", { assume: ["wfr-keys"] }),
  },
  bank: {
    summary: "transfers between accounts, and reads of all balances",
    chooseWhen:
      "transactions move money between rows; each key is one bank, whose accounts start at 0 and may be overdrawn",
    operations: {
      transfer: { given: "`{from, to, amount}`", answers: "", refusals: {} },
      read: {
        given: "",
        answers: "`{account: balance}` for every account that was used",
        refusals: {},
      },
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
    promises: checkedBy("bank", { total: 0 }),
  },
  predicate: {
    summary: "inserts that are conditional on no matching row existing",
    chooseWhen:
      "a transaction queries rows by a condition before it inserts a row, without a unique index",
    operations: {
      insert: {
        given: "`value`",
        answers: "",
        refusals: { exists: "a row with this key already exists" },
      },
    },
    load: {
      keys: { count: 1, choose: "uniform", rotateAfterOps: 2 },
      operations: [{ f: "insert", weight: 1 }],
    },
    promises: checkedBy("predicate"),
  },
};
