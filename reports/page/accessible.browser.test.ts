import t from "tap";
import { findings } from "../testing/axe.ts";
import { launchBrowser, skip, type TestBrowser } from "../testing/browser.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";

// Scans a run's page with axe, in light and dark mode.

let browser: TestBrowser;

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

for (const verdict of ["valid", "invalid", "unknown", "vacuous"] as const) {
  t.test(`a ${verdict} run has no serious accessibility violation`, { skip }, async (t) => {
    const { page } = await browser.openRun(syntheticRun({ verdict, operations: 100 }));
    t.same(await findings(page), []);
    // Dark mode changes only colours.
    await page.emulateMedia({ colorScheme: "dark" });
    t.same(await findings(page, ["color-contrast", "link-in-text-block"]), [], "in dark mode");
    await page.close();
  });
}

t.test("the scan detects an image without alternative text", { skip }, async (t) => {
  const { page } = await browser.open("about:blank");
  await page.setContent('<html lang="en"><title>Image</title><img>');
  t.match(await findings(page), [/^image-alt/]);
  await page.close();
});
