import type { Page } from "playwright-core";
import t from "tap";
import { launchBrowser, skip, type TestBrowser } from "../../testing/browser.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";

// Follows the links of a run's page as a reader does.

const plain = syntheticRun({ verdict: "invalid", operations: 400 });
const [check, ...otherChecks] = plain.result.checks;
const [partition] = plain.result.faults;
const [staleRead] = check?.anomalies ?? [];
if (!check || !partition || !staleRead) throw new Error("the run has an anomaly and a fault");
const anomalies = [staleRead, { kind: "broken-invariant", related: [], time: 27e9 } as const];
const overlapping = { ...partition, id: "partition-2", injectedAt: 10e9, healedAt: 14e9 };
const files = {
  ...plain,
  result: {
    ...plain.result,
    checks: [{ ...check, anomalies }, ...otherChecks],
    faults: [...plain.result.faults, overlapping],
  },
};
const culprit = files.table.find(staleRead.operation ?? -1);
let browser: TestBrowser;

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

/** Waits until a section is at the top of the window and has the focus. */
async function arrivesAt(page: Page, id: string): Promise<void> {
  await page.waitForFunction((id) => {
    const section = document.getElementById(id);
    const top = section?.getBoundingClientRect().top ?? -1;
    return top >= 0 && top < 100 && section?.contains(document.activeElement);
  }, id);
}

/** Waits until the log's red line is at a time that starts like `time`. */
async function logIsAt(page: Page, time: string): Promise<void> {
  await page.locator(".log-rows .anchor .number", { hasText: new RegExp(`^${time}`) }).waitFor();
}

function rangeOf(page: Page): Promise<number[]> {
  return page.$eval("#timeline-canvas", ({ dataset }) =>
    [dataset["from"], dataset["to"]].map((ns) => Math.round(Number(ns) / 1e8) / 10),
  );
}

/** Scrolls to a fault's or node's row, and returns its point at a time. The timeline must show the whole run. */
async function pointOf(page: Page, seconds: number, y: number): Promise<[number, number]> {
  await page.$eval("#timeline", (section) => section.scrollIntoView());
  const box = await page.locator("#timeline-canvas").boundingBox();
  const [, end = 1] = await rangeOf(page);
  return [(box?.x ?? 0) + 100 + ((box?.width ?? 0) - 100) * (seconds / end), (box?.y ?? 0) + y];
}

t.test("the anomaly leads to the timeline and the log, and Back returns", { skip }, async (t) => {
  const { page, troubles } = await browser.openRun(files, { hash: "#q=get&section=anomaly" });
  await arrivesAt(page, "anomaly");
  const top = await page.evaluate(() => scrollY);

  await page.locator(".core .culprit .row").press("Enter");
  await arrivesAt(page, "timeline");
  t.equal(await page.evaluate(() => document.activeElement?.id), "timeline-canvas");
  t.match(await page.textContent("#operation"), `#${culprit?.index}`);
  t.ok(await page.isVisible(".keys"), "the key help stays");
  await page.goBack();
  await page.waitForFunction((top) => scrollY === top, top);
  await page.waitForSelector(".core .culprit .row:focus");

  const titles = (selector: string) =>
    page.$$eval(selector, (all) => all.map((one) => one.getAttribute("title")).sort());
  const ofOperations = await titles(".core-operations .link");
  for (const title of await titles(".core-node .link + .link")) {
    const own = ofOperations.filter((one) => one?.startsWith(title?.split(" at ")[0] ?? ""));
    if (own.length > 0) t.ok(own.includes(title), "a node's log opens at its own operation");
  }
  await page.click(".core .culprit > .link");
  await arrivesAt(page, "logs");
  t.match(await page.textContent(".log-rows .anchor"), `client ${culprit?.process}: get`);
  const nodes = await page.locator(".log-rows .log-node").allTextContents();
  t.same([...new Set(nodes)].sort(), [culprit?.node, "–"]);

  await page.click(".log-rows .anchor .link");
  await arrivesAt(page, "timeline");
  t.equal(await page.inputValue("#timeline input[type=search]"), "get", "the filter stays");
  await page.goBack();
  await page.waitForSelector(".log-rows .anchor .link:focus");
  t.same(troubles, []);
  await page.close();
});

t.test("a link opens where it points, and the log follows the anomaly", { skip }, async (t) => {
  const { page, troubles } = await browser.openRun(files, { hash: "#anomaly=2" });
  await arrivesAt(page, "anomaly");
  await logIsAt(page, "27.1");
  t.match(
    await page.textContent(".log-clocks"),
    /omits the trace lines of these nodes from 15\.\d\d s to 29\.\d\d s/,
  );
  await page.getByRole("button", { name: /earlier$/ }).click();
  t.match(await page.textContent(".log-rows"), /gapThe report omits.*role leader, term 3.*gapEnd/);
  await page.click(".log-rows .fault .link");
  await arrivesAt(page, "timeline");
  t.equal(await page.inputValue(".pages"), "1", "the anomaly stays");
  await page.selectOption(".pages", "0");
  await logIsAt(page, "13.");

  for (const [hash, id] of [
    ["#key=k2", "timeline"],
    ["#log=20", "logs"],
    ["#faults", "faults"],
  ] as const) {
    await page.evaluate((hash) => location.assign(hash), hash);
    await arrivesAt(page, id);
  }
  await page.getByRole("link", { name: "Plots" }).click();
  await arrivesAt(page, "plots");
  await logIsAt(page, "20.1");
  t.same(troubles, []);
  await page.close();
});

t.test("a fault leads to its time range and to the logs", { skip }, async (t) => {
  const { page } = await browser.openRun(files, { hash: "#t=0..1000" });
  await arrivesAt(page, "timeline");
  // The rows are clock, kill, and one for each of the overlapping partitions.
  for (const [y, words] of [
    [83, "partition-1, 9.20 s to 12.50 s"],
    [101, "partition-2, 10.00 s to 14.00 s"],
  ] as const) {
    await page.mouse.move(...(await pointOf(page, 11, y)));
    await page.locator("#timeline .tooltip", { hasText: words }).waitFor();
  }
  await page.mouse.click(...(await pointOf(page, 5, 150)));
  await page.getByRole("button", { name: /^Log of n1 at [45]\./ }).waitFor();
  await page.mouse.click(...(await pointOf(page, 11, 101)));
  t.same(await rangeOf(page), [6, 18]);

  await page.locator("#faults").getByRole("button", { name: "kill-1" }).click();
  await arrivesAt(page, "timeline");
  t.same(await rangeOf(page), [14.6, 21.8]);
  await page.locator("#faults").getByRole("button", { name: "22.00 s" }).click();
  await arrivesAt(page, "logs");
  t.match(await page.textContent(".log-rows .anchor"), "pause n1 begins");

  await page.locator("#timeline-canvas").press("0");
  await page.locator("#plots figure").first().scrollIntoViewIfNeeded();
  const plot = page.locator("#plots .u-over").first();
  const position = { x: ((await plot.boundingBox())?.width ?? 0) * (23.5 / 30), y: 80 };
  // The plots follow the timeline after a moment.
  while (!(await page.locator("#plots .tooltip", { hasText: "pause-1" }).isVisible()))
    await plot.hover({ position });
  await plot.click({ position });
  t.same(await rangeOf(page), [19, 28]);
  await page.close();
});

t.test("a filtered table keeps its rows, also in a copied link", { skip }, async (t) => {
  const valid = syntheticRun({ verdict: "valid", operations: 400 });
  const { page } = await browser.openRun(valid, { hash: "#key=k2&q=rejected" });
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  const rejected = valid.ops.filter(({ key, error }) => key === "k2" && error === "ErrVersion");
  const summary = { hasText: new RegExp(`^${rejected.length} operations`) };
  await page.locator("#operations summary", summary).waitFor();
  const whole = await rangeOf(page);

  const row = page.locator(".grid tbody tr").first();
  t.match(await row.innerText(), /\d\.\d{4} s.*rejected/s);
  await row.click();
  await page.locator("#operation", { hasText: "outcomerejected" }).waitFor();
  t.same(await rangeOf(page), whole);

  await page.getByRole("button", { name: "Copy link" }).click();
  await page.getByRole("button", { name: "Copied" }).waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  await page.goto("about:blank");
  await page.goto(link);
  await arrivesAt(page, "timeline");
  t.same(await rangeOf(page), whole);
  await page.locator("#operations summary", summary).waitFor();
  await page
    .locator("#operation")
    .getByRole("button", { name: /^log of/ })
    .click();
  await page.locator(".log-rows .anchor", { hasText: "put k2" }).waitFor();
  await page.close();
});

t.test("a window of 400 pixels shows whole words and values", { skip }, async (t) => {
  const { page } = await browser.openRun(files, { width: 400 });
  await page.getByRole("button", { name: "Show linearization" }).click();
  await page.locator(".log-rows tr").first().waitFor();
  const cut = await page.$$eval(
    ":is(html, .core :is(.op-line, .part, .link), .linear .op-line, .log-rows, #faults .scroll, #checks .scroll)",
    (all) => all.filter((one) => one.scrollWidth > one.clientWidth + 1).map((one) => one.className),
  );
  t.same(cut, []);
  t.match(await page.innerText(".core .culprit"), /→ v\d+ \(version \d+\)/);
  await page.close();
});
