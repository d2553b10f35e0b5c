import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import t from "tap";
import { scoreBug, scoreCorrect } from "../campaign/scorecard.ts";
import { renderCampaignPage } from "../html/campaign-page.ts";
import { renderScorecardPage } from "../html/scorecard-page.ts";
import { launchBrowser, skip, type TestBrowser } from "../testing/browser.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";

let browser: TestBrowser;
const folder = t.testdir();

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

/** The width of portrait A4 within its margins, in CSS pixels. */
const sheetWidth = 700;

/** Captures each canvas synchronously during this event, because the browser prints right after it. */
function drawnAt(page: Page, event: "beforeprint" | "afterprint") {
  return page.evaluate((name) => {
    dispatchEvent(new Event(name));
    const all = document.querySelectorAll<HTMLCanvasElement>("#timeline-canvas, .plot canvas");
    return [...all].map((canvas) => {
      const { width, height } = canvas;
      const pixels = canvas.getContext("2d")?.getImageData(0, 0, width, height).data;
      const colours = new Set(new Uint32Array(pixels?.buffer ?? new ArrayBuffer(0)));
      return { width, corner: pixels?.[0], isDrawn: colours.size > 3 };
    });
  }, event);
}

async function openCampaign(): Promise<Page> {
  const result = syntheticCampaign({ startedAt: "2026-11-22T01:00:00.000Z", seeds: 6 });
  const { html } = await renderCampaignPage({ result, earlier: [], server: null, now: null });
  const page = await openHtml(html);
  await page.waitForSelector("#page[data-ready]");
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.waitForSelector("#coverage");
  return page;
}

function openScorecard(): Promise<Page> {
  const bug = {
    id: "M1",
    subject: "raft-kv",
    family: "elections",
    breaks: "a vote is not on disk",
  };
  const caught = { verdict: "invalid", seconds: 2, caughtBy: ["raft-invariants"] } as const;
  const trial = { ...caught, seed: 7, workload: "sim-default", faults: { "lossy-links": 12 } };
  const card = {
    driver: "sim",
    caughtBugs: 1,
    totalBugs: 1,
    budgetSeconds: 60,
    commit: "abc",
    measuredAt: "2026-01-02T03:04:05.678Z",
    correct: scoreCorrect([]),
    bugs: [scoreBug({ ...bug, witness: true }, [trial])],
  };
  return openHtml(renderScorecardPage(card));
}

async function openHtml(html: string): Promise<Page> {
  const file = join(folder, "page.html");
  writeFileSync(file, html);
  return (await browser.open(pathToFileURL(file).href)).page;
}

t.test(
  "printing an unscrolled page includes all its drawings, in light colours",
  { skip },
  async (t) => {
    const run = syntheticRun({ verdict: "invalid", operations: 200 });
    const { page } = await browser.openRun(run, { dark: true });
    t.equal(await page.locator(".plot canvas").count(), 0, "plots wait until they come near");

    const printed = await drawnAt(page, "beforeprint");
    const after = await drawnAt(page, "afterprint");

    t.equal(printed.length, 7);
    t.same(
      printed.filter(({ isDrawn }) => !isDrawn),
      [],
    );
    t.equal(printed[0]?.corner, 255, "white");
    t.equal(new Set(printed.map(({ width }) => width)).size, 1, "as wide as each other");
    t.ok((after[0]?.corner ?? 255) < 60, "dark again on the screen");
    t.not(after[0]?.width, printed[0]?.width);
    await page.close();
  },
);

const pages: Readonly<Record<string, () => Promise<Page>>> = {
  "a run": async () =>
    (await browser.openRun(syntheticRun({ verdict: "invalid", operations: 1000 }))).page,
  "a campaign": openCampaign,
  "a scorecard": openScorecard,
};

for (const [name, open] of Object.entries(pages)) {
  t.test(
    `${name} fits the sheet, and has nothing on it to press or fill in`,
    { skip },
    async (t) => {
      const page = await open();
      await page.setViewportSize({ width: sheetWidth, height: 1000 });
      await page.emulateMedia({ media: "print" });

      const controls = page.locator("input, select, .tools, .command button, .more");
      t.equal(await controls.locator("visible=true").count(), 0);
      const beyond = await page.evaluate(() =>
        [...document.querySelectorAll("body *")]
          .filter((element) => element.checkVisibility())
          .filter((element) => element.getBoundingClientRect().right > innerWidth + 1)
          .map((element) => `${element.tagName} ${element.className} ${element.textContent}`),
      );
      t.same(beyond, []);
      await page.close();
    },
  );
}
