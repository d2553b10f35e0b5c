import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { skipReasons } from "../../campaign/campaign.ts";
import { summaryOf } from "../../campaign/campaign-summary.ts";
import { writeHeader } from "../../campaign/files/header.ts";
import { openStatusFile, statusFile } from "../../campaign/files/status-file.ts";
import { renderCampaignPage } from "../../html/campaign-page.ts";
import { serveStore } from "../../server/server.ts";
import { launchBrowser, skip, type TestBrowser } from "../../testing/browser.ts";
import { hostileText } from "../../testing/hostile-run.ts";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";

// Tests the multi-run pages in a real browser, from disk and from a server.

let browser: TestBrowser;
const folder = t.testdir();
const result = syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 6 });
const before = syntheticCampaign({ startedAt: "2026-11-21T01:00:00.000Z", seeds: 2 });

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

async function openCampaign(options: { hash?: string; dark?: boolean; text?: string } = {}) {
  const { text } = options;
  const page = await renderCampaignPage({
    result: text === undefined ? result : syntheticCampaign({ ...result, seeds: 2, text }),
    earlier: [summaryOf(before, "../before/")],
    place: { launcher: ["npx", "whitewater"], runDir: "elsewhere" },
    home: { launcher: ["node", "/ww.mjs"], runDir: folder },
    server: null,
    now: null,
  });
  const file = join(folder, "index.html");
  writeFileSync(file, page.html);
  const opened = await browser.open(pathToFileURL(file).href, options);
  await opened.page.waitForSelector("#page[data-ready]");
  return opened;
}

t.test("grid, search, sort and comparison work from disk without requests", { skip }, async (t) => {
  const { page, troubles } = await openCampaign();
  const rows = page.locator("#runs tbody tr");
  const found = () => page.textContent("#runs h2 small");

  t.match(await page.textContent("h1"), /^Action needed: 1 known finding is not in the baseline/);
  t.notOk(await page.isVisible("#runs"), "the runs are folded");
  t.equal(await found(), "48");
  await page.click(".cell-button:has-text('6') >> nth=1");
  t.equal(await found(), "6 of 48", "a cell of the grid chooses its runs");
  await page.click("#runs button.active");
  await page.click("#runs button.outcome.invalid");
  t.equal(await found(), "8 of 48");
  await page.fill("#runs input[type=search]", "lock partitions");
  t.equal(await found(), "2 of 48");
  await page.fill("#runs input[type=search]", "no such thing");
  t.match(await page.textContent("#runs"), "No run matches");
  await page.fill("#runs input[type=search]", "");
  await page.click("#runs button.outcome.invalid");
  for (const [word, count] of Object.entries({ failed: 8, invalid: 8, valid: 36 })) {
    await page.fill("#runs input[type=search]", word);
    t.equal(await found(), `${count} of 48`, word);
  }
  await page.selectOption("#runs select[aria-label=workload]", "lock");
  t.equal(await found(), "16 of 48");
  await page.selectOption("#runs select[aria-label=workload]", "");
  await page.fill("#runs input[type=search]", "");
  await page.click("#runs button.sort:has-text('Duration')");
  t.match(await rows.first().textContent(), "6 s", "the longest first");
  t.equal(await page.getAttribute("#runs th:has-text('Duration')", "aria-sort"), "descending");
  await page.click("#runs button.sort:has-text('Duration')");
  t.match(await rows.first().textContent(), "1 s");

  await rows.nth(0).locator("input").check();
  await rows.nth(2).locator("input").check();
  t.match(await page.textContent("#comparison"), /Run comparison\s*\d+ difference/);
  const all = await page.locator("#comparison tbody tr").count();
  await page.click("#comparison label");
  t.ok((await page.locator("#comparison tbody tr").count()) < all);
  t.match(await page.evaluate(() => location.hash), "compare=");
  await page.click("#comparison button:has-text('Close')");
  t.equal(await page.locator("#comparison").count(), 0);
  t.same(troubles, []);
  await page.close();
});

t.test("a page shows findings, trend, flaky cells and coverage gaps", { skip }, async (t) => {
  const { page, troubles } = await openCampaign();

  const finding = page.locator("#known-findings .finding");
  t.match(await finding.first().textContent(), /Stale read.*stale value\.33%8 of 24 runs/);
  t.match(await finding.getByRole("img").getAttribute("aria-label"), /: 50%, 33%$/);
  t.equal(await finding.getByRole("link").count(), 1);
  t.match(await page.textContent("#not-tested"), /Unknown 2 runs.*seed 2.*Vacuous 2 runs.*seed 3/);
  await finding.locator("summary").click();
  const links = await finding
    .locator("details a")
    .evaluateAll((all) => all.map((link) => link.getAttribute("href")));
  t.same(links, ["../before/runs/kv-own-M28-1/report.html", "./runs/kv-own-M28-1/report.html"]);
  await finding.getByRole("button", { name: "List its runs" }).click();
  t.equal(await page.textContent("#runs h2 small"), "8 of 48");
  t.equal(await page.locator(".nights li").count(), 2);
  t.equal(
    await page.getAttribute(".nights li:first-child a", "href"),
    "../before/index.html",
    "an earlier night is a click away",
  );
  t.match(await page.textContent("#flaky tbody"), /3 of 8/);
  t.match(await page.textContent("#coverage h2"), "of 16 combinations never occurred");
  t.ok((await page.locator("#coverage td.never").count()) >= 10);
  t.same(troubles, []);
  await page.close();
});

t.test(
  "a finding's command can be copied, and Back returns to the same place",
  { skip },
  async (t) => {
    const { page } = await openCampaign();
    const run = join(folder, "runs", "kv-own-M28-1");
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.locator(".finding > .repeat").getByRole("button", { name: "Copy" }).click();
    await page.getByText("Copied").waitFor();
    t.equal(await page.evaluate(() => navigator.clipboard.readText()), `node /ww.mjs run ${run}`);

    mkdirSync(run, { recursive: true });
    writeFileSync(join(run, "report.html"), "<h1>The run</h1>");
    await page.click("#all-runs > summary");
    await page.click("#runs button.more");
    const link = page.locator("#runs tbody a").first();
    await link.evaluate((one) => one.scrollIntoView({ block: "center" }));
    const place = await link.boundingBox();
    await link.click();
    await page.getByText("The run", { exact: true }).waitFor();
    await page.goBack();
    await page.waitForSelector("#page[data-ready]");
    t.same(await link.boundingBox(), place);
    t.ok(await page.evaluate(() => scrollY > 100));
    t.equal(await page.locator("#runs tbody tr").count(), 48);
    await page.close();
  },
);

t.test("a URL restores the view, in dark mode without sideways scrolling", { skip }, async (t) => {
  const { page } = await openCampaign({ hash: "#outcome=unknown&compare=1,2", dark: true });
  t.equal(await page.textContent("#runs h2 small"), "2 of 48");
  t.equal(await page.locator("#comparison").count(), 1);
  const colour = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  t.ok(Number(/\d+/.exec(colour)?.[0]) < 60, colour);
  await page.setViewportSize({ width: 380, height: 800 });
  t.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  await page.close();
});

t.test("markup in any campaign string is shown as text", { skip }, async (t) => {
  const { page, troubles } = await openCampaign({ text: hostileText, hash: "#compare=0,1" });
  t.equal(await page.evaluate(() => "harmed" in window), false);
  t.equal(await page.locator("img").count(), 0);
  t.match(await page.textContent("header"), hostileText);
  t.match(await page.textContent("#comparison"), hostileText);
  for (const link of await page.locator("#runs tbody a").all()) {
    t.match(await link.getAttribute("href"), /^\.\/runs\//);
  }
  t.same(troubles, []);
  await page.close();
});

t.test("a setting between backticks is shown as code", { skip }, async (t) => {
  const { page } = await openCampaign({ text: "Raise `rate`" });
  for (const part of ["#new-findings h3 + p", "#not-tested", "#runs .sentence"]) {
    t.equal(await page.locator(`${part} code`).first().textContent(), "rate", part);
  }
  await page.close();
});

t.test("a served home page filters, and a running campaign updates", { skip }, async (t) => {
  const store = t.testdir({ night: {}, "run-a": {}, "run-b": {} });
  for (const [at, name] of ["run-a", "run-b"].entries()) {
    const run = {
      whitewater: 1,
      verdict: at === 0 ? "invalid" : "valid",
      workload: name,
      seed: at,
      sentence: hostileText,
      subject: "raft-kv",
      bug: at === 0 ? "M28" : null,
      driver: "sim",
      startedAt: "2026-11-22T01:00:00.000Z",
      durationMs: 5,
      environment: [],
      checks: [],
      operations: { ok: 1, fail: 0, info: 0 },
      nodes: [],
      options: {},
      provenance: {},
      faults: [],
      skippedFaults: [],
      vacuous: [],
      repeat: "",
      run: name,
      droppedArrivals: 0,
      interrupted: false,
    };
    writeFileSync(join(store, name, "result.json"), JSON.stringify(run));
  }
  const night = join(store, "night");
  mkdirSync(join(night, "runs"));
  writeFileSync(join(night, "campaign.json"), JSON.stringify({ ...result, runs: [] }));
  const server = await serveStore({
    store,
    host: "127.0.0.1",
    port: 0,
    onError: (error) => t.fail(String(error)),
  });
  t.teardown(() => server.close());

  const { page, troubles } = await browser.open(server.url);
  await page.waitForSelector("#page[data-ready]");
  t.equal(await page.locator("#single-runs tbody tr").count(), 2);
  await page.selectOption("select[aria-label=bug]", "M28");
  t.equal(await page.locator("#single-runs tbody tr").count(), 1);
  await page.selectOption("select[aria-label=bug]", "");
  for (const box of await page.locator("#single-runs input[type=checkbox]").all())
    await box.check();
  await page.click("text=Compare selected runs");
  await page.waitForSelector("#comparison");
  t.match(await page.textContent("#comparison"), hostileText);

  // The page polls every two seconds, which is too slow for a test.
  await page.addInitScript(() => {
    const wait = window.setTimeout;
    Object.assign(window, { setTimeout: (then: () => void) => wait(then, 50) });
  });
  await page.goto(`${server.url}store/night/index.html`);
  await page.waitForSelector(".connection.live");
  t.equal(await page.locator("#runs tbody tr").count(), 0);
  const now = openStatusFile(night, { kind: "campaign", name: "nightly", total: 3 });
  const going = now.begin({
    workload: hostileText,
    schedule: "own",
    subject: "raft-kv",
    bug: "M28",
    seed: 1,
    driver: "docker",
    loadMs: 20_000,
  });
  await page.waitForSelector(".now:not(.invalid)");
  for (let op = 0; op < 5; op++)
    going.violation(`violation: stale-read at op ${op} ${hostileText}`);
  await page.waitForSelector(".now.invalid");
  t.match(await page.textContent(".now"), "anomaly found", "red before the run has ended");
  t.equal(await page.locator("#runs tbody tr").count(), 0);
  t.equal(await page.locator(".now .found").count(), 3);
  t.match(await page.textContent(".now"), "and 2 more");
  going.end();
  now.done();
  await page.waitForSelector(".now:not(.invalid)");
  t.match(await page.textContent(".now"), "1 of 3 runs done");
  const written = JSON.parse(readFileSync(join(night, statusFile), "utf8"));
  now.close();
  await page.waitForSelector(".now", { state: "detached" });
  // A resumed campaign already has elapsed time.
  const startedAt = new Date(Date.parse(written.updatedAt) - 90 * 60_000).toISOString();
  writeFileSync(join(night, statusFile), JSON.stringify({ ...written, startedAt }));
  await page.waitForSelector("#head .facts >> text=90 min");
  for (const run of result.runs.slice(0, 3)) {
    appendFileSync(join(night, "progress.jsonl"), `${JSON.stringify(run)}\n`);
  }
  await page.click("#all-runs > summary");
  await page.waitForSelector("#runs tbody tr >> nth=2");
  t.match(
    await page.textContent("h1"),
    /^Action needed: 1 new finding.*3 of 99 runs done/,
    "the headline follows",
  );
  const executed = result.runs
    .slice(0, 3)
    .map(({ operations: { ok, fail, info } }) => ok + fail + info);
  const operations = executed.reduce((sum, count) => sum + count).toLocaleString("en-US");
  t.match(await page.textContent("#head .facts"), `${operations} operations`, "and the figures do");
  await writeHeader(night, { ...result, canaries: [{ name: "M1", runs: [] }] });
  await page.waitForSelector("h1 >> text=the canary M1 was missed");
  t.equal(await page.evaluate(() => "harmed" in window), false);
  t.same(troubles, []);
  await page.close();
});

t.test("the home page says of each campaign whether you must act", { skip }, async (t) => {
  const clean = {
    ...before,
    planned: [],
    runs: before.runs.filter(({ seed, bug }) => seed === 1 && !bug),
  };
  const cut = {
    ...result,
    planned: [],
    startedAt: "2026-11-23T01:00:00.000Z",
    runs: result.runs.map(({ digest, ...run }, at) =>
      at === 0 ? { ...run, digest } : { ...run, verdict: "vacuous", skipped: skipReasons.budget },
    ),
  };
  const store = t.testdir({
    "night-1": { "campaign.json": JSON.stringify(clean) },
    "night-2": { "campaign.json": JSON.stringify({ ...result, planned: [], durationMs: 120_000 }) },
    "night-3": { "campaign.json": JSON.stringify(cut) },
    other: { "campaign.json": JSON.stringify({ ...clean, name: "smoke" }) },
  });
  const onError = (error: unknown) => t.fail(String(error));
  const server = await serveStore({ store, host: "127.0.0.1", port: 0, onError });
  t.teardown(() => server.close());

  const { page, troubles } = await browser.open(server.url, { hash: "#order=took" });
  await page.waitForSelector("#page[data-ready]");
  const [nightly, smoke] = await page.locator("#latest .latest").allTextContents();
  t.match(nightly, /Action needed: .*1 of 48 runs valid, 47 not run.*7 combinations never ran/);
  t.match(smoke, "No new findings in 4 runs. No action needed.");
  t.equal(await page.locator(".night-strip a").count(), 3);
  const rows = page.locator("#campaigns tbody tr");
  t.match(
    await rows.last().textContent(),
    /night-2.*Action needed: 1 new finding.*stale read \(8 runs\)/,
    "the longest at the end",
  );
  await page.selectOption("select[aria-label=campaign]", "nightly");
  t.equal(await rows.count(), 3);
  t.equal(await page.evaluate(() => location.hash), "#order=took&campaign=nightly");
  await page.click("#campaigns a:has-text('stale read')");
  await page.waitForSelector("#runs");
  t.equal(await page.textContent("#runs h2 small"), "8 of 48", "a link to the runs that show it");
  t.match(await page.textContent(".finding > .repeat code"), ` run ${store}/night-2/runs/kv-`);

  await page.goto(`${server.url}store/night-3/index.html`);
  const absent = page.locator("#absent-findings");
  t.match(await absent.textContent(), /^Not seen in this campaign.*M28 not tested/);
  t.match(await absent.getByRole("img").getAttribute("aria-label"), /33%, not tested$/);
  t.same(await page.locator("#slow td:first-of-type").allTextContents(), ["1"]);
  t.same(troubles, []);
  await page.close();
});
