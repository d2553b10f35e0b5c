import t from "tap";
import type { CheckResult } from "../contracts/checker.ts";
import type { Op } from "../history/history.ts";
import { begin, commit, inTurn, numbered, together } from "../testing/transactions/histories.ts";
import type { AnomalyName } from "./anomalies.ts";
import { checkTransactions, type TransactionOptions } from "./check-transactions.ts";
import { transactionsOf } from "./history/transactions-of.ts";
import type { Level } from "./levels.ts";

function check(ops: readonly Op[], options: Partial<TransactionOptions> = {}): CheckResult {
  const all = { consistency: "strict-serializable", assume: [], ...options } as const;
  return checkTransactions(transactionsOf(ops), all);
}

type Example = {
  readonly name: AnomalyName;
  readonly excluded: readonly Level[];
  readonly ops: readonly Op[];
  readonly assume?: TransactionOptions["assume"];
};

const examples: readonly Example[] = [
  {
    name: "G0",
    excluded: ["read-uncommitted"],
    ops: together(
      [
        ["append", "x", 1],
        ["append", "y", 1],
      ],
      [
        ["append", "x", 2],
        ["append", "y", 2],
      ],
      [
        ["r", "x", [1, 2]],
        ["r", "y", [2, 1]],
      ],
    ),
  },
  {
    name: "G1c",
    excluded: ["read-committed"],
    ops: together(
      [
        ["append", "x", 1],
        ["r", "y", [1]],
      ],
      [
        ["append", "y", 1],
        ["r", "x", [1]],
      ],
    ),
  },
  {
    name: "G-single",
    excluded: ["read-atomic", "repeatable-read", "consistent-view"],
    ops: together(
      [
        ["append", "x", 1],
        ["append", "y", 1],
      ],
      [
        ["r", "x", [1]],
        ["r", "y", []],
      ],
    ),
  },
  {
    name: "G-nonadjacent",
    excluded: ["snapshot-isolation", "repeatable-read"],
    ops: together(
      [["append", "x", 1]],
      [["append", "y", 1]],
      [
        ["r", "x", [1]],
        ["r", "y", []],
      ],
      [
        ["r", "x", []],
        ["r", "y", [1]],
      ],
    ),
  },
  {
    name: "G2-item",
    excluded: ["repeatable-read"],
    ops: together(
      [
        ["r", "x", []],
        ["append", "y", 1],
      ],
      [
        ["r", "y", []],
        ["append", "x", 1],
      ],
    ),
  },
  {
    name: "G-single-realtime",
    excluded: ["strong-snapshot-isolation"],
    ops: inTurn([["append", "x", 1]], [["r", "x", []]]),
  },
  {
    name: "lost-update",
    excluded: ["update-atomic", "cursor-stability"],
    ops: together(
      [
        ["r", "x", 1],
        ["w", "x", 2],
      ],
      [
        ["r", "x", 1],
        ["w", "x", 3],
      ],
      [["w", "x", 1]],
    ),
  },
  {
    name: "duplicate-elements",
    excluded: ["read-uncommitted"],
    ops: together([["append", "x", 1]], [["r", "x", [1, 1]]]),
  },
  {
    name: "incompatible-order",
    excluded: ["read-committed"],
    ops: together(
      [["append", "x", 1]],
      [["append", "x", 2]],
      [["r", "x", [1, 2]]],
      [["r", "x", [2, 1]]],
    ),
  },
  {
    name: "garbage-read",
    excluded: ["read-uncommitted"],
    ops: together([["w", "x", 1]], [["r", "x", 2]]),
  },
  {
    name: "G1b",
    excluded: ["read-committed"],
    ops: together(
      [
        ["w", "x", 1],
        ["w", "x", 2],
      ],
      [["r", "x", 1]],
    ),
  },
  {
    name: "internal",
    excluded: ["read-atomic"],
    ops: together(
      [
        ["append", "x", 1],
        ["r", "x", []],
      ],
      [["r", "x", []]],
    ),
  },
  {
    name: "future-read",
    excluded: ["read-committed"],
    ops: together([
      ["r", "x", [1]],
      ["append", "x", 1],
    ]),
  },
  {
    name: "cyclic-versions",
    excluded: ["read-uncommitted"],
    ops: inTurn([["w", "x", 1]], [["w", "x", 2]], [["r", "x", 2]], [["r", "x", 1]]),
    assume: ["linearizable-keys"],
  },
];

for (const { name, excluded, ops, assume = [] } of examples) {
  t.test(`${name} is found, and excludes ${excluded.join(" and ")}`, async (t) => {
    const { verdict, anomalies, stats } = check(ops, { assume });
    t.equal(verdict, "invalid");
    t.ok(anomalies.some(({ isolation }) => isolation?.name === name));
    t.match(stats?.["excluded"], excluded);
  });
}

t.test("a behaviour that an isolation level allows is not an anomaly at that level", async (t) => {
  const skew = examples.find(({ name }) => name === "G2-item")?.ops ?? [];
  const result = check(skew, { consistency: "snapshot-isolation" });
  t.match(result, { verdict: /^valid$/, anomalies: [], stats: { excluded: ["repeatable-read"] } });
  t.same(result.stats?.["strongest"], ["strong-snapshot-isolation"]);
});

t.test("a read of an aborted write is reported with the writer", async (t) => {
  const aborted = begin([["append", "x", 1]], 0);
  const read = [["r", "x", [1]]] as const;
  const ops = numbered([aborted, { ...aborted, type: "fail" }, begin(read, 1), commit(read, 1)]);
  const [anomaly] = check(ops).anomalies;
  t.match(anomaly, { isolation: { name: "G1a" }, operation: 2, related: [0] });
  t.match(anomaly?.reason, /^T2 read key "x" = \[1\], but T0, which wrote 1, was aborted/);
});

t.test("each edge of a cycle has its reason, with the values that prove it", async (t) => {
  const skew = examples.find(({ name }) => name === "G-single")?.ops ?? [];
  const [anomaly] = check(skew).anomalies;
  t.same(anomaly?.isolation?.cycle, [
    {
      from: 0,
      to: 1,
      kind: "wr",
      key: "x",
      before: 1,
      reason: 'T0 appended 1 to key "x", and T1 read [1]',
    },
    {
      from: 1,
      to: 0,
      kind: "rw",
      key: "y",
      before: [],
      after: 1,
      reason: 'T1 read key "y" = [], without seeing that T0 appended 1',
    },
  ]);
});

t.test("a transaction of unknown outcome took effect only if it was observed", async (t) => {
  const both = begin(
    [
      ["append", "x", 1],
      ["append", "y", 1],
    ],
    0,
  );
  const unknown = [both, { ...both, type: "info" as const }];
  const half = [
    ["r", "x", [1]],
    ["r", "y", []],
  ] as const;
  const none = [
    ["r", "x", []],
    ["r", "y", []],
  ] as const;
  const seen = numbered([...unknown, begin(half, 1), commit(half, 1)]);
  t.match(check(seen), { verdict: "invalid", anomalies: [{ isolation: { name: "G-single" } }] });
  t.equal(check(numbered([...unknown, begin(none, 1), commit(none, 1)])).verdict, "valid");
  // The same applies to a transaction that is still open when the history ends.
  t.equal(check(numbered([both, begin(half, 1), commit(half, 1)])).verdict, "invalid");
});

t.test("transactions that do not depend on each other prove nothing", async (t) => {
  t.equal(check(together([["w", "x", 1]], [["w", "x", 2]])).verdict, "vacuous");
  t.equal(check([]).verdict, "vacuous");
});

t.test("an operation that is not a transaction is rejected and named", async (t) => {
  const refused: readonly [ops: readonly Op[], message: RegExp][] = [
    [
      together([["w", "x", 1]], [["w", "x", 1]]),
      /^op 1: value 1 is written to key "x" again, after op 0/,
    ],
    [together([["w", "x", 1]], [["append", "y", 1]]), /^op 1: expected keys of one kind, but op 0/],
    [
      together([["w", "x", null]]),
      /^op 0: expected a transaction like .*, got \[\["w","x",null\]\]/,
    ],
    [numbered([{ process: 0, type: "invoke", f: "txn", value: "x" }]), /^op 0: .*, got "x"/],
    [numbered([{ process: 0, type: "invoke", f: "txn" }]), /^op 0: .*, got nothing/],
    [
      numbered([{ process: 0, type: "invoke", f: "read" }]),
      /^op 0: checker transactions has no function "read"/,
    ],
  ];
  for (const [ops, message] of refused) {
    t.throws(() => check(ops), { code: "E_HISTORY", message });
  }
});
