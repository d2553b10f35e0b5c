import { checkers, type Op } from "porcupine-ts";
import { storyOf } from "porcupine-ts/internal";
import t from "tap";
import { tableOf } from "../../operations/table-builder.ts";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip, type TestBrowser } from "../../testing/browser.ts";
import { oneByOne } from "../../testing/checked-history.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import { viewModel } from "../../view-model.ts";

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

let browser: TestBrowser;

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

t.test(
  "a cycle shows its reasons, and a story shows who waits and who is wrong",
  { skip },
  async (t) => {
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
      `T0 read key "${hostile}" = null, without seeing that T1 wrote 1`,
    );
    t.same(await page.locator(".story .waits").allTextContents(), ["in doubt", ""]);
    t.same(await page.locator(".story .wrong").allTextContents(), ["◆ aborted"]);
    t.same([...troubles, ...(await findings(page))], []);

    await page.setViewportSize({ width: 400, height: 800 });
    const aborted = await page.locator(".story .wrong").boundingBox();
    t.ok(aborted && aborted.x + aborted.width <= 400, "a phone shows every column");
    await page.locator(".story .link").last().click();
    await page.waitForSelector("#logs:focus");
    await page.locator(".cycle").getByRole("button", { name: "T1" }).first().click();
    await page.waitForSelector("#timeline:focus #operation:has-text('#1')");
  },
);

t.test(
  "a long cycle is abridged from its closing edge, and the picker groups by name",
  { skip },
  async (t) => {
    // Each of nine concurrent transactions reads the key that the next one writes.
    const size = 9;
    const ring = Array.from({ length: 2 * size }, (_, index): Op => {
      const process = index % size;
      const value = [
        ["r", `k${(process + 1) % size}`, null],
        ["w", `k${process}`, 1],
      ];
      return {
        index,
        time: index * 1e6,
        process,
        type: index < size ? "invoke" : "ok",
        f: "txn",
        value,
      };
    });
    const cycles = checkers["transactions"]?.check(ring, {}, budget).anomalies ?? [];
    const violations = [1, 2].map(
      (at) => ({ kind: "broken-invariant", related: [], time: at * 1e9 }) as const,
    );
    const failed = { verdict: "invalid", summary: "", tookMs: 0 } as const;
    const checks = [
      { ...failed, checker: "transactions", anomalies: cycles },
      { ...failed, checker: "atomic-commit", anomalies: violations },
    ];
    const run = syntheticRun({ verdict: "invalid", operations: 100 });
    const { page, troubles } = await browser.openRun({
      ...run,
      table: tableOf(ring),
      result: { ...run.result, checks },
    });

    t.equal(await page.locator(".core").count(), 0, "no time axis");
    t.same(await page.locator(".cycle .name").allTextContents(), [
      "T8",
      "T0",
      "T1",
      "T2",
      "4 more",
      "T7",
    ]);
    const shown = page.locator(".cycle li:visible");
    t.match(await shown.allTextContents(), [/^T8 before T0/, /^T0 before T1/]);
    t.equal(await shown.count(), 2);
    await page.click(".cycle summary");
    t.equal(await shown.count(), size);

    t.equal(await page.getAttribute(".pages optgroup", "label"), "Invariant violation (2)");
    t.same(await page.locator(".pages optgroup option").allTextContents(), [
      "2 of 3 · Invariant violation at 1.0000 s",
      "3 of 3 · Invariant violation at 2.0000 s",
    ]);
    t.same(troubles, []);
  },
);

t.test(
  "a cycle marks the transaction that completes it, and no label is clipped",
  { skip },
  async (t) => {
    const lines = oneByOne(
      [0, "txn", [["append", "x", 1]]],
      [1, "txn", [["r", "x", []]]],
      [0, "txn", [["r", "x", [1]]]],
    );
    const missed = lines.map((line, index) => ({ ...line, index, time: index * 1e6 }) as Op);
    const result = checkers["transactions"]?.check(
      missed,
      { level: "strict-serializable" },
      budget,
    );
    const { anomalies = [] } = result ?? {};
    const checks = [
      { checker: "transactions", verdict: "invalid", summary: "", tookMs: 0, anomalies } as const,
    ];
    const run = syntheticRun({ verdict: "invalid", operations: 100 });
    const files = { ...run, table: tableOf(missed), result: { ...run.result, checks } };

    const { page } = await browser.openRun(files);

    const [focus] = viewModel(files).focuses;
    const marked = focus?.operations.filter(({ part }) => part === "culprit");
    t.same(
      marked?.map(({ asked }) => asked),
      ["r x"],
    );
    const ring = await page.locator(".cycle svg").boundingBox();
    const label = await page.locator(".cycle svg text", { hasText: "realtime" }).boundingBox();
    t.ok(ring && label && label.y >= ring.y && label.y + label.height <= ring.y + ring.height);
  },
);
