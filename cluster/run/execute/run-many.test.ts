import { setImmediate } from "node:timers/promises";
import t from "tap";
import { range, runMany } from "./run-many.ts";

t.test("items start in order, and at most `jobs` run at once", async (t) => {
  const log: number[] = [];
  await runMany(range(1, 3), { jobs: 2 }, async (item) => {
    log.push(item);
    await setImmediate();
    log.push(-item);
  });
  t.same(log, [1, 2, -1, 3, -2, -3]);
});

for (const limit of ["until", "signal", "budget"] as const) {
  t.test(`\`${limit}\` stops new runs, and leaves their items in the iterator`, async (t) => {
    const stop = new AbortController();
    let done = 0;
    const budget = { limitMs: 20, spentMs: () => done * 10 };
    const limits = { until: () => done === 2, signal: stop.signal, budget };
    const items = range(1, 4);
    await runMany(items, { [limit]: limits[limit] }, async () => {
      if (++done === 2) stop.abort();
    });
    t.same([...items], [3, 4]);
  });
}

t.test("after an error, the runs in progress end and no other starts", async (t) => {
  const ended: number[] = [];
  const all = runMany(range(1, 9), { jobs: 2 }, async (item) => {
    if (item === 1) throw new Error("first");
    await setImmediate();
    ended.push(item);
  });
  t.same(await all.catch(({ message }) => [message, ...ended]), ["first", 2]);
});
