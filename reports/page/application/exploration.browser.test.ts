import t from "tap";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip, type TestBrowser } from "../../testing/browser.ts";
import { exploredRun, wideExploration } from "../../testing/explored-run.ts";

/** The page also quotes the JSON of each check, whose values stay. */
const heldAsStatus = /held(?!")/;

const diagnosis = {
  launcher: ["ww"],
  runDir: "run",
  hasImage: false,
  canSave: true,
  done: {},
  rate: null,
  shrunk: null,
};

let browser: TestBrowser;

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

t.test("the report of 30 operations and 20 findings", { skip }, async (t) => {
  const { page, troubles } = await browser.openRun(wideExploration(), { view: { diagnosis } });
  const rows = page.locator("#findings tbody tr");
  const cells = page.locator(".pair-matrix tbody td");

  t.equal(await page.locator("main > section").first().getAttribute("id"), "findings");
  t.same(await rows.locator("td:nth-child(2)").allTextContents(), [
    "Extra data",
    ...Array(18).fill("Lost effect"),
    "Wrong number",
  ]);

  const marks = (await cells.allTextContents()).map((text) => text.replace(/\d+/, ""));
  t.same(
    ["✕", "?", "✓", "○", ""].map((mark) => marks.filter((one) => one === mark).length),
    [20, 1, 13, 401, 406],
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

  t.same(await page.locator(".calls mark").allTextContents(), [
    "UPDATE orders SET texts = ?, count = ?",
  ]);
  await page.getByText("More about this cause").click();
  await page.getByText("Add a version to the row").waitFor();
  t.match(await page.locator(".command code").allTextContents(), {
    length: 4,
    0: /^ww explore \.\/run --only \S+$/,
    1: "ww save ./run 2",
  });

  await page.getByLabel("Filter the pairs").fill("undecided");
  await page.getByText("List of pairs: 1 undecided").waitFor();
  t.equal(await cells.count(), 1);
  t.match(await page.locator("#pairs details td:nth-child(2)").textContent(), "run at once");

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
