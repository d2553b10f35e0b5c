import { isDeepStrictEqual } from "node:util";
import type { MicroOperation } from "porcupine-ts";
import { createBank } from "../clients/generators/bank.ts";
import { createTransactions } from "../clients/generators/transactions.ts";
import type { CheckSpec } from "../workload.ts";
import {
  fails,
  loadOf,
  type ModelEntry,
  ok,
  onlyLinearizable,
  type PreflightStep,
  returns,
} from "./model-entry.ts";

const byLevel =
  "transactions are checked against an isolation level, which you set in `consistency`";

function checkedBy(checker: string, options: CheckSpec["options"] = {}): ModelEntry["promises"] {
  return onlyLinearizable([{ checker, options }], byLevel);
}

function transactionOf(write: string): ModelEntry["operations"] {
  const given = `a list of \`["r", key, null]\` and \`["${write}", key, value]\``;
  return { txn: { given, answers: "the same list, with the values that were read", refusals: {} } };
}

/** Models whose operations are transactions. A few short-lived keys make the transactions conflict. */
export const transactionModels = {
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
    generator: (draws) => createTransactions("append", draws),
    preflight: (v, key) =>
      writeTwice(`${key}-list`, "append", [v(1), v(2)], [[], [v(1)], [v(1), v(2)]]),
    // A client may read a missing list as null.
    matches: (got, expected) =>
      Array.isArray(got) &&
      isDeepStrictEqual(
        got.map((step) => (step?.[2] === null ? [step[0], step[1], []] : step)),
        expected,
      ),
    promises: checkedBy("transactions"),
  },
  "rw-register": {
    summary: "transactions that read values and replace them",
    chooseWhen: "the system has transactions that read and overwrite values",
    operations: transactionOf("w"),
    overwrites: ["w"],
    read: "txn",
    absent: null,
    load: {
      keys: { count: 10, choose: "uniform", rotateAfterOps: 60 },
      operations: [
        { f: "txn", weight: 3, length: "1..3", shape: "read-then-write" },
        { f: "txn", weight: 1, length: "1..4" },
      ],
    },
    generator: (draws) => createTransactions("w", draws),
    preflight: (v, key) => writeTwice(`${key}-register`, "w", [v(1), v(2)], [null, v(1), v(2)]),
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
    load: loadOf({ transfer: 2, read: 1 }, { keys: 2 }),
    generator: createBank,
    preflight: () => [
      returns("read", {}),
      ok("transfer", { from: "a", to: "b", amount: 5 }),
      ok("transfer", { from: "b", to: "c", amount: 2 }),
      returns("read", { a: -5, b: 3, c: 2 }),
    ],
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
    load: loadOf({ insert: 1 }, { keys: 1, rotateAfterOps: 2 }),
    preflight: (v) => [ok("insert", v(1)), fails("insert", v(2))],
    promises: checkedBy("predicate"),
  },
} satisfies Record<string, ModelEntry>;

/** Two writes of a key, with reads before, between and after them. Another key must stay unchanged. */
function writeTwice(
  key: string,
  write: string,
  [first, second]: readonly string[],
  [before, between, after]: readonly unknown[],
): PreflightStep[] {
  const steps: (readonly MicroOperation[])[] = [
    [
      ["r", key, before],
      [write, key, first],
    ],
    [["r", key, between]],
    [[write, key, second]],
    [
      ["r", key, after],
      ["r", `${key}-other`, before],
    ],
  ];
  return steps.map((answer) => ({
    ...returns("txn", answer),
    value: answer.map(([f, own, value]) => [f, own, f === "r" ? null : value]),
  }));
}
