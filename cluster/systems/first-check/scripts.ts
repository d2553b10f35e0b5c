import type { MicroOperation } from "porcupine-ts";
import type { ModelName } from "../../../workloads/models.ts";

/** One operation, and the result that the model expects. */
export type Step = {
  readonly f: string;
  readonly value?: unknown;
  /** The expected outcome. An `ok` step may also expect a value. */
  readonly ends: "ok" | "fail";
  readonly gives?: unknown;
};

/** Generates unique values for one key. */
type Value = (number: number) => string;

const did = (f: string, value?: unknown): Step => ({ f, value, ends: "ok" });
const gives = (f: string, answer: unknown): Step => ({ f, ends: "ok", gives: answer });
const refused = (f: string, value?: unknown): Step => ({ f, value, ends: "fail" });

/**
 * The steps to run on an unused key: reads of the absent key, writes and rejections. A script ends with the read that every
 * node must serve. Steps are skipped if the system lacks their operation.
 */
export const scripts: Readonly<Record<ModelName, (v: Value, key: string) => readonly Step[]>> = {
  "versioned-kv": (v) => [
    gives("get", { value: null, version: 0 }),
    did("put", { value: v(1), version: 0 }),
    gives("get", { value: v(1), version: 1 }),
    refused("put", { value: v(2), version: 0 }),
    did("put", { value: v(3), version: 1 }),
    refused("put", { value: v(4), version: 1 }),
    gives("get", { value: v(3), version: 2 }),
  ],
  kv: (v) => [
    gives("get", ""),
    did("put", v(1)),
    gives("get", v(1)),
    did("append", v(2)),
    did("put", v(3)),
    gives("get", v(3)),
  ],
  register: (v) => [
    gives("read", null),
    did("write", v(1)),
    did("write", v(2)),
    gives("read", v(2)),
  ],
  "cas-register": (v) => [
    gives("read", null),
    did("write", v(1)),
    did("cas", [v(1), v(2)]),
    refused("cas", [v(1), v(3)]),
    gives("read", v(2)),
  ],
  "append-list": (v) => [
    gives("read", []),
    did("append", v(1)),
    did("append", v(2)),
    gives("read", [v(1), v(2)]),
  ],
  set: (v) => [gives("read", []), did("add", v(1)), did("add", v(2)), gives("read", [v(1), v(2)])],
  counter: () => [gives("read", 0), did("add", 2), did("add", 3), gives("read", 5)],
  queue: (v) => [
    did("enqueue", v(1)),
    did("enqueue", v(2)),
    gives("dequeue", v(1)),
    gives("dequeue", v(2)),
    refused("dequeue"),
  ],
  mutex: () => [did("acquire"), did("release"), did("acquire"), did("release")],
  "fenced-lock": () => [did("acquire"), did("release")],
  "list-append": (v, key) =>
    transactions(`${key}-list`, "append", [v(1), v(2)], [[], [v(1)], [v(1), v(2)]]),
  "rw-register": (v, key) => transactions(`${key}-register`, "w", [v(1), v(2)], [null, v(1), v(2)]),
  bank: () => [
    gives("read", {}),
    did("transfer", { from: "a", to: "b", amount: 5 }),
    did("transfer", { from: "b", to: "c", amount: 2 }),
    gives("read", { a: -5, b: 3, c: 2 }),
  ],
  znodes: (v) => [
    gives("get", { value: null }),
    did("create", { value: v(1) }),
    refused("create", { value: v(2) }),
    did("set", { value: v(3), ifVersion: 0 }),
    refused("set", { value: v(4), ifVersion: 0 }),
    gives("get", { value: v(3), version: 1 }),
  ],
  records: (v) => [
    { ...gives("append", { offset: 0 }), value: v(1) },
    did("append", v(2)),
    did("read"),
  ],
  predicate: (v) => [did("insert", v(1)), refused("insert", v(2))],
};

/** Two writes of a key, with reads before, between and after them. Another key must stay unchanged. */
function transactions(
  key: string,
  write: string,
  [first, second]: readonly string[],
  [before, between, after]: readonly unknown[],
): Step[] {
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
    ...gives("txn", answer),
    value: answer.map(([f, own, value]) => [f, own, f === "r" ? null : value]),
  }));
}
