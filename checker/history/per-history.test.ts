import t from "tap";
import type { Op } from "./history.ts";
import { perHistory } from "./per-history.ts";

t.test("a view is built once for a history, and again after the history has grown", async (t) => {
  const timesIn = perHistory((ops) => ops.map(({ time }) => time));
  const ops: Op[] = [{ index: 0, time: 5, process: 0, type: "invoke", f: "read" }];
  t.equal(timesIn(ops), timesIn(ops));
  ops.push({ index: 1, time: 7, process: 0, type: "ok", f: "read" });
  t.same(timesIn(ops), [5, 7]);
});
