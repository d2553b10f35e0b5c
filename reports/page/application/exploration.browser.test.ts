import { readFile } from "node:fs/promises";
import t from "tap";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip, type TestBrowser } from "../../testing/browser.ts";
import { exploredRun, wideExploration } from "../../testing/explored-run.ts";

/** The page also quotes the JSON of each check, whose values stay. */
const heldAsStatus = /held(?! until|")/;

let browser: TestBrowser;

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

t.test("the report of 30 operations and 20 findings", { skip }, async (t) => {
  const { page, troubles } = await browser.openRun(wideExploration());
  const rows = page.locator("#findings tbody tr");
  const cells = page.locator(".pair-matrix tbody td");

  t.equal(await page.locator("main > section").first().getAttribute("id"), "findings");
  t.same(await rows.locator("code").allTextContents(), [
    "repeated-effect",
    ...Array(18).fill("lost-data"),
    "illegal-state",
  ]);

  const marks = (await cells.allTextContents()).map((text) => text.replace(/\d+/, ""));
  t.same(
    ["✕", "?", "✓", "○", ""].map((mark) => marks.filter((one) => one === mark).length),
    [20, 1, 13, 401, 30],
    "each status has a mark of its own",
  );
  const matrix = await page.locator(".pair-matrix").boundingBox();
  t.ok(matrix && matrix.x + matrix.width <= 1280, "the matrix needs no scrolling");

  await page.getByRole("button", { name: "✕20", exact: true }).click();
  await page.getByRole("heading", { name: "Finding 20: Wrong number" }).waitFor();
  await rows.nth(1).getByRole("button").click();
  await page.getByRole("heading", { name: "Finding 2: Lost effect" }).waitFor();
  const value = await page.locator(".differences mark").first().boundingBox();
  t.ok(value && value.y > 0 && value.y < 300, "a long read leaves the wrong value in view");

  const [read, missed, write] = await Promise.all(
    ["stale read", "write that the read missed", "overwriting write"].map((part) =>
      page.locator(".calls td", { hasText: part }).boundingBox(),
    ),
  );
  t.ok(read && missed && write && read.y < missed.y && missed.y < write.y, "in their order");
  t.ok(read?.x === write?.x && read?.x !== missed?.x, "in two columns");

  const link = new URL(
    `${await page.getByRole("link", { name: "race-remedies.md" }).getAttribute("href")}`,
  );
  t.equal(link.hash, "#read-modify-write");
  t.match(await readFile(link, "utf8"), "\n## Read-modify-write\n");

  t.notMatch(await page.locator("main").textContent(), heldAsStatus);
  t.same(await findings(page), []);
  await page.emulateMedia({ colorScheme: "dark" });
  t.same(await findings(page, ["color-contrast", "link-in-text-block"]), [], "in dark mode");
  t.same(troubles, []);
});

t.test("without findings, the report opens with the matrix", { skip }, async (t) => {
  const { page } = await browser.openRun(exploredRun([{ operations: ["a", "b"], fate: "passes" }]));

  t.equal(await page.locator("main > section").first().getAttribute("id"), "pairs");
  t.match(await page.locator("h1").textContent(), "1 of 1 pair passed");
  t.notMatch(await page.locator("main").textContent(), heldAsStatus);
});
