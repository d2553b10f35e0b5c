import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import { tableOf } from "../../operations/table-builder.ts";
import { pieces, second } from "../../testing/sentence-pieces.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { viewModel } from "../../view-model.ts";
import { sentenceFor } from "../run-sentence.ts";

const answer = "500 leadership lost while committing log";

type Call = readonly [f: string, value: unknown, error?: string];

/** Sequential calls, each by its own client. A call with an error was rejected. */
function history(calls: readonly Call[]): Op[] {
  return calls.flatMap(([f, value, error], place) => {
    const op = { process: place, f, key: "k1", node: "n2" };
    const isRead = ["read", "get", "dequeue"].includes(f);
    const time = (place + 1) * second;
    const told = error === undefined ? { type: "ok" as const } : { type: "fail" as const, error };
    return [
      { ...op, index: place * 2, time, type: "invoke" as const, ...(isRead ? {} : { value }) },
      { ...op, index: place * 2 + 1, time: time + 1e6, ...told, ...(isRead ? { value } : {}) },
    ];
  });
}

function checked(name: string, model: string, calls: readonly Call[]) {
  const checker = checkers[name as keyof typeof checkers];
  const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
  const ops = history(calls);
  if (checker === undefined) throw new RangeError(`no checker ${name}`);
  const result = checker.check(ops, { model }, budget);
  const checks = [{ ...result, checker: name, tookMs: 1 }];
  return { ops, checks };
}

function told(name: string, model: string, calls: readonly Call[]): string {
  return sentenceFor({ ...pieces, faults: [], ...checked(name, model, calls) });
}

t.test("the picture of the anomaly shows the failed write", async (t) => {
  const run = syntheticRun({ verdict: "invalid", operations: 100 });
  const shown = (model: string, ...calls: Call[]) => {
    const { ops, checks } = checked("linearizable", model, calls);
    const [focus] = viewModel({
      ...run,
      table: tableOf(ops),
      result: { ...run.result, checks },
    }).focuses;
    const write = focus?.operations.find(({ outcome }) => outcome === "fail");
    return { ...focus, write: `${write?.part}: ${write?.label}` };
  };
  const expected = { title: "Dirty read", write: "related: recorded as failed" };
  t.match(shown("register", ["write", 1], ["write", 7, answer], ["read", 7]), expected);
  t.match(shown("cas-register", ["write", 1], ["write", 7, answer], ["cas", [7, 8]]), expected);
  t.match(shown("append-list", ["append", 7, answer], ["read", [7]]), {
    ...expected,
    comparison: {
      expected: { pieces: [{ text: "not 7" }] },
      observed: { pieces: [{ text: "7" }] },
    },
  });
  t.match(
    shown("register", ["write", 7], ["write", 1], ["write", 7, "rejected"], ["read", 7]),
    { class: "stale-read", write: expected.write, sentence: /may be a read of a failed write/ },
    "an earlier write of the same value may explain the read too",
  );
});

t.test("if the value of a failed write is read, the write's error is quoted", async (t) => {
  const stories: readonly (readonly [string, string, readonly Call[]])[] = [
    [
      "linearizable",
      "register",
      [
        ["write", "v2", answer],
        ["read", "v2"],
      ],
    ],
    [
      "linearizable",
      "cas-register",
      [
        ["write", "v1"],
        ["cas", ["v1", "v2"], answer],
        ["read", "v2"],
      ],
    ],
    [
      "linearizable",
      "kv",
      [
        ["put", "v2", answer],
        ["get", "v2"],
      ],
    ],
    [
      "linearizable",
      "versioned-kv",
      [
        ["put", { value: "v2", version: 0 }, answer],
        ["get", { value: "v2", version: 1 }],
      ],
    ],
    [
      "linearizable",
      "append-list",
      [
        ["append", "v2", answer],
        ["read", ["v2"]],
      ],
    ],
    [
      "linearizable",
      "set",
      [
        ["add", "v1"],
        ["add", "v2", answer],
        ["read", ["v1", "v2"]],
      ],
    ],
    [
      "queue",
      "queue",
      [
        ["enqueue", "v2", answer],
        ["dequeue", "v2"],
      ],
    ],
  ];
  for (const [checker, model, calls] of stories) {
    const expected =
      /^Dirty read on k1: .*v2.*, but client \d's .* was recorded as failed \(500 leadership lost .*\) on n2 at/;
    t.match(told(checker, model, calls), expected, model);
  }
});

t.test(
  "if only a failed write's effect is visible, its error is quoted as a possible cause",
  async (t) => {
    const expected =
      /was recorded as failed at .*"500 leadership lost .*"\), but may have taken effect\.$/;
    const put = (value: string, version: number, error?: string): Call =>
      error === undefined ? ["put", { value, version }] : ["put", { value, version }, error];
    t.match(
      told("linearizable", "versioned-kv", [put("v1", 0), put("v2", 1, answer), put("v3", 2)]),
      expected,
    );
    t.match(
      told("linearizable", "counter", [
        ["add", 2, answer],
        ["read", 2],
      ]),
      expected,
    );
    for (const error of [
      "ErrVersion",
      "not sent: timeout",
      "no connection: timed out",
      'connection to server at "n1", port 5432 failed: timeout expired',
    ]) {
      const calls = [put("v1", 0), put("v2", 1, error), put("v3", 2)];
      t.notMatch(told("linearizable", "versioned-kv", calls), /may have taken effect/, error);
    }
  },
);

t.test(
  "a version that only failed puts can have created is named, even if nobody read it",
  async (t) => {
    const refused: Call = ["put", { value: "v2", version: 1 }, "ErrVersion"];
    const first: Call = ["put", { value: "v1", version: 0 }];
    const next: Call = ["put", { value: "v3", version: 2 }];
    const found = told("linearizable", "versioned-kv", [first, refused, next]);
    t.match(found, /the only put at version 1 was rejected, but it seems to have taken effect/);
    t.match(
      told("linearizable", "versioned-kv", [first, refused, refused, next]),
      /all 2 puts at version 1 were rejected, but one of them seems to have taken effect/,
    );
  },
);

t.test("a failed append is not suspected if the list does not contain its element", async (t) => {
  const sentence = told("linearizable", "append-list", [
    ["append", "v1", answer],
    ["append", "v2"],
    ["read", []],
  ]);
  t.match(sentence, /lacks v2/);
  t.notMatch(sentence, /may have taken effect/);
});
