import t from "tap";
import { shareTime } from "./share-time.ts";

/** Runs the entries one at a time for 1,000 ms, and returns the time that each got. */
async function timeOf(entries: Record<string, { share?: string; ms: number; count?: number }>) {
  const all = Object.entries(entries).flatMap(([file, { ms, count = 1000, ...own }]) =>
    Array.from({ length: count }, () => ({ cell: { own: { file, ...own } } as never, file, ms })),
  );
  let nowMs = 0;
  const spent: Record<string, number> = {};
  const { items, charge } = shareTime(all, () => nowMs);
  for (const { cell, file, ms } of items) {
    await charge(
      cell,
      Promise.resolve().then(() => {
        nowMs += ms;
      }),
    );
    spent[file] = (spent[file] ?? 0) + ms;
    if (nowMs >= 1000) break;
  }
  return spent;
}

t.test("each entry gets its share of the time, however long its runs are", async (t) => {
  t.same(await timeOf({ slow: { share: "20%", ms: 50 }, fast: { ms: 2 } }), {
    slow: 200,
    fast: 800,
  });
});

t.test("an entry without runs left gives its time to the others", async (t) => {
  const spent = await timeOf({ few: { share: "90%", ms: 10, count: 3 }, many: { ms: 10 } });
  t.same(spent, { few: 30, many: 970 });
});
