import { type Model, models } from "porcupine-ts";
import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import { findOrder } from "./find-order.ts";

const model = models["versioned-kv"] as Model;

function op(index: number, call: number, end: number | null, fields: Partial<PairedOperation>) {
  return {
    index,
    process: index,
    f: "get",
    key: "k1",
    input: undefined,
    output: undefined,
    outcome: end === null ? "info" : "ok",
    error: null,
    node: null,
    call,
    return: end,
    ...fields,
  } satisfies PairedOperation;
}

const put = (index: number, call: number, end: number | null, value: string, version: number) =>
  op(index, call, end, { f: "put", input: { value, version } });
const get = (index: number, call: number, end: number, value: string | null, version: number) =>
  op(index, call, end, { output: { value, version } });

t.test("a linearizable history gives an order with the state after each operation", async (t) => {
  // The put of b never completes, but its value was read.
  const operations = [put(0, 0, 10, "a", 0), put(2, 5, null, "b", 1), get(4, 20, 30, "b", 2)];
  t.same(findOrder(model, operations), {
    verdict: "valid",
    order: [0, 2, 4],
    states: ['"a" at version 1', '"b" at version 2', null],
    stuck: null,
  });
});

t.test(
  "a non-linearizable history gives its longest valid prefix and the operation that cannot follow",
  async (t) => {
    const operations = [
      put(0, 0, 10, "a", 0),
      put(2, 20, 30, "b", 1),
      get(4, 40, 50, "a", 1),
      get(6, 60, 70, "b", 2),
    ];
    t.match(findOrder(model, operations), { verdict: "invalid", order: [0, 2], stuck: 4 });
    t.match(findOrder(model, [get(0, 0, 10, "z", 3)]), { order: [], stuck: 0 }, "the very first");
  },
);

t.test("events at the same instant overlap", async (t) => {
  t.equal(findOrder(model, [put(0, 0, 10, "a", 0), get(2, 10, 20, null, 0)]).verdict, "valid");
  const next = op(4, 10, 20, { process: 0, output: { value: "a", version: 1 } });
  t.equal(findOrder(model, [put(0, 0, 10, "a", 0), next]).verdict, "valid");
});

t.test("long states are truncated, with a higher limit for the last state", async (t) => {
  const long = (letter: string) => letter.repeat(2000);
  const puts = [put(0, 0, 10, long("a"), 0), put(2, 20, 30, long("b"), 1)];
  const lengths = findOrder(model, puts).states.map((state) => state?.length);
  t.same(lengths, [60, 1000]);
});

t.test("nothing is claimed about a damaged history", async (t) => {
  const twice = { ...get(1, 5, 8, "a", 1), process: 0 };
  const nothing = { verdict: "unknown", order: [], stuck: null };
  t.match(findOrder(model, [put(0, 0, 10, "a", 0), twice]), nothing);
});
