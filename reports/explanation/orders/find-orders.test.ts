import t from "tap";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { anomalyKeys } from "../anomaly-sentence.ts";
import { findOrders, orderedMax } from "./find-orders.ts";

t.test("every key of a short run has an order, and keys with anomalies come first", async (t) => {
  const { result, table } = syntheticRun({ verdict: "invalid", operations: 1500 });
  const orders = findOrders(result, table) ?? [];
  const [contradicted] = anomalyKeys(result.checks);
  t.match(orders[0], { key: contradicted, verdict: "invalid" });
  t.same(orders.map(({ key }) => key).sort(), table.words(table.key).sort());
});

t.test("a page keeps orders for a few thousand operations", async (t) => {
  const { result, table } = syntheticRun({ verdict: "valid", operations: 5000 });
  const orders = findOrders(result, table) ?? [];
  const ordered = orders.reduce((sum, { order }) => sum + order.length, 0);
  t.ok(ordered <= orderedMax.withOthers, `${ordered} operations`);
  t.ok(orders.length < table.words(table.key).length);
});

t.test("no order is kept if no check searched for one", async (t) => {
  const { result, table } = syntheticRun({ verdict: "valid", operations: 100 });
  t.equal(findOrders({ ...result, checks: [] }, table), null);
});
