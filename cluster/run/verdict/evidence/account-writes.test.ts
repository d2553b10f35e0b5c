import t from "tap";
import type { WriteAccounting } from "../../../../reports/result.ts";
import { type ModelName, models } from "../../../../workloads/src/models/models.ts";
import { type Step, sequentialHistory } from "../../testing/sequential-history.ts";
import { accountForWrites } from "./account-writes.ts";

const write = (value: string, fields: Step[3] = {}): Step => ["write", value, value, fields];
const read = (value: unknown, fields: Step[3] = {}): Step => ["read", null, value, fields];
const info = { type: "info" } as const;

const cases: readonly [string, ModelName, Step[], Partial<WriteAccounting>][] = [
  [
    "each fate",
    "register",
    [write("v1"), write("v12"), read("v12"), write("v3")],
    { overwritten: 1, confirmed: 1, neverRead: 1 },
  ],
  ["a read of another key", "register", [write("v1"), read(null, { key: "j" })], { neverRead: 1 }],
  ["an unanswered read", "register", [write("v1"), read(null, info)], { neverRead: 1 }],
  [
    "an unknown write that nobody saw",
    "register",
    [write("v1"), write("v2", info)],
    { neverRead: 1 },
  ],
  [
    "an unknown write that was seen",
    "register",
    [write("v1"), write("v2", info), read("v2")],
    { overwritten: 1 },
  ],
  [
    "a lost write",
    "register",
    [write("v1"), write("v2"), read("v1")],
    { confirmed: 1, undetermined: 1 },
  ],
  [
    "appended strings",
    "kv",
    [
      ["put", "v1"],
      ["append", "v2"],
      ["get", null, "v1v2"],
    ],
    { confirmed: 2 },
  ],
  ["a sum", "counter", [["add", 1], read(1), ["add", 1]], { undetermined: 1, neverRead: 1 }],
  [
    "a delivery",
    "queue",
    [
      ["enqueue", "v1"],
      ["dequeue", null, "v1"],
    ],
    { confirmed: 1 },
  ],
  ["no reads", "mutex", [["acquire", null]], { undetermined: 1 }],
  [
    "a read of its own write",
    "rw-register",
    [
      [
        "txn",
        [
          ["w", "x", "v1"],
          ["r", "x", "v1"],
        ],
      ],
    ],
    { neverRead: 1 },
  ],
];

for (const [name, model, steps, expected] of cases) {
  t.test(`writes are accounted for: ${model}, ${name}`, async (t) => {
    const none = { confirmed: 0, overwritten: 0, neverRead: 0, undetermined: 0 };
    t.same(accountForWrites(sequentialHistory(steps), models[model]), { ...none, ...expected });
  });
}
