import type { MicroOperation } from "porcupine-ts";
import t from "tap";
import { createRng } from "../../../../cluster/interfaces/utilities/rng.ts";
import type { OperationSpec } from "../../operation-spec.ts";
import { createGenerator } from "../generator.ts";

function draw(model: string, operation: Partial<OperationSpec>) {
  const load = {
    keys: { count: 2, choose: "uniform" },
    operations: [{ f: "txn", weight: 1, ...operation }],
  } as const;
  const generator = createGenerator(load, model, createRng(1));
  const next = () => generator.next({ process: 0, thread: 0 }).value as MicroOperation[];
  return { transactions: Array.from({ length: 200 }, next), finalReads: generator.finalReads() };
}

t.test(
  "transactions have the configured lengths and keys, and write each value once",
  async (t) => {
    const { transactions, finalReads } = draw("list-append", { length: "2..3", keys: 5 });
    t.same(new Set(transactions.map(({ length }) => length)), new Set([2, 3]));
    const written = transactions.flat().filter(([f]) => f === "append");
    t.equal(new Set(written.map(([, key]) => key)).size, 5);
    t.equal(new Set(written.map(([, , value]) => value)).size, written.length);
    t.equal(finalReads.length, 5);
    t.match(finalReads[0], { f: "txn", value: [["r", /^k\d$/, null]] });
  },
);

t.test("each shape generates the expected steps", async (t) => {
  const shapes = { read: ["r", "rr"], write: ["w", "ww"], "read-then-write": ["rw", "rrw"] };
  for (const [shape, expected] of Object.entries(shapes)) {
    const { transactions } = draw("rw-register", { length: 2, shape: shape as "read" });
    t.same(new Set(transactions.map((steps) => steps.map(([f]) => f).join(""))), new Set(expected));
  }
});
