import { checkers, type Op, storyOf } from "porcupine-ts";
import t from "tap";
import { tableOf } from "../../operations/table-builder.ts";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip } from "../../testing/browser.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";

const hostile = "<img src=x>";
const steps = [
  [
    ["r", hostile, null],
    ["w", "y", 1],
  ],
  [
    ["r", "y", null],
    ["w", hostile, 1],
  ],
];
const ops = [0, 1, 0, 1].map(
  (process, index): Op => ({
    index,
    time: index * 1e6,
    process,
    type: index < 2 ? "invoke" : "ok",
    f: "txn",
    value: steps[process],
  }),
);
const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const story = storyOf("Over its sites", [
  { who: "site A", time: 1, text: "in doubt", mark: "waits" },
  { who: "coordinator", time: 2, text: hostile },
  { who: "site A", time: 3, text: "aborted", mark: "wrong" },
]);

t.test(
  "a cycle shows its reasons, and a story shows who waits and who is wrong",
  { skip },
  async (t) => {
    const browser = await launchBrowser();
    t.teardown(browser.close);
    const anomalies =
      checkers["transactions"]
        ?.check(ops, {}, budget)
        .anomalies.map((anomaly) => ({ ...anomaly, story })) ?? [];
    const checks = [
      { checker: "transactions", verdict: "invalid", summary: "", tookMs: 0, anomalies } as const,
    ];
    const run = syntheticRun({ verdict: "invalid", operations: 100 });
    const { page, troubles } = await browser.openRun(
      { ...run, table: tableOf(ops), result: { ...run.result, checks } },
      { dark: true },
    );

    t.equal(await page.locator("#anomaly-title").textContent(), "Write skew (G2-item)");
    t.same(await page.locator(".cycle svg text").allTextContents(), ["rw", "T0", "rw", "T1"]);
    t.match(
      await page.locator(".cycle li").first().textContent(),
      `T0 read key "${hostile}" = null, before T1 wrote 1`,
    );
    t.same(await page.locator(".story .waits").allTextContents(), ["in doubt", ""]);
    t.same(await page.locator(".story .wrong").allTextContents(), ["◆ aborted"]);
    t.same([...troubles, ...(await findings(page))], []);
  },
);
