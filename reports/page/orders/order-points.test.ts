import t from "tap";
import type { KeyOrder } from "../../explanation/orders/find-orders.ts";
import { rowsOf } from "../../testing/rows-of.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { type Point, pageOf, pointsOf, underWay } from "./order-points.ts";

const [first, second] = rowsOf(syntheticRun({ verdict: "valid", operations: 10 }).table);
if (first === undefined || second === undefined) throw new Error("the made-up run is empty");

function found(fields: Partial<KeyOrder>): KeyOrder {
  return { key: "k1", verdict: "valid", order: [], states: [], stuck: null, ...fields };
}

t.test("each operation takes effect no earlier than its call or its predecessor", async (t) => {
  const late = { ...first, index: 1, call: 50, return: 90 };
  const early = { ...second, index: 2, call: 10, return: 80 };
  const points = pointsOf(found({ order: [1, 2], states: ["a", null] }), [early, late]);
  t.same(
    points.map(({ operation, at, state }) => [operation.index, at, state]),
    [
      [1, 50, "a"],
      [2, 50, "a"],
    ],
  );
});

t.test("a long order is read page by page, from its beginning to its end", async (t) => {
  const order: Point[] = Array.from({ length: 130 }, (_, at) => {
    return { operation: first, at, state: "" };
  });
  t.match(pageOf(order, 0, 60), { from: 1, to: 60, pages: 3 });
  t.match(pageOf(order, 2, 60), { from: 121, to: 130, pages: 3 });
  t.same(pageOf(order, 99, 60), pageOf(order, 2, 60), "beyond the end is the end");
  t.match(pageOf([], 0, 60), { points: [], from: 0, to: 0, pages: 1 });
});

t.test("operations in flight where the order got stuck are counted", async (t) => {
  const operations = [
    { ...first, index: 0, call: 0, return: 10 },
    { ...first, index: 1, call: 5, return: null },
    { ...first, index: 2, call: 20, return: 30 },
    { ...first, index: 3, call: 40, return: 50 },
  ];
  t.equal(underWay(found({ order: [0], stuck: 2 }), operations), 1, "the one that never returned");
  t.equal(underWay(found({ order: [0, 2, 3] }), operations), 0);
});
