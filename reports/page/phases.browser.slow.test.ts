import t from "tap";
import { findings } from "../testing/axe.ts";
import { launchBrowser, skip } from "../testing/browser.ts";
import { phasedRun, secondPhase } from "../testing/phased-run.ts";

t.test("phases and a logged error lead to their places on the page", { skip }, async (t) => {
  const browser = await launchBrowser();
  t.teardown(() => browser.close());
  const { page, troubles } = await browser.openRun(phasedRun());

  await page.getByRole("button", { name: secondPhase }).click();
  await page.waitForSelector(`#timeline-canvas[data-from="${10e9}"][data-to="${20e9}"]`);

  await page.locator("#anomaly select").selectOption({ index: 1 });
  await page.getByRole("button", { name: "Show in the log of n2" }).click();
  t.equal(await page.locator("#log-n2[open] mark").textContent(), "panic: <i>index</i> 7");

  t.same(await findings(page), []);
  await page.emulateMedia({ colorScheme: "dark" });
  t.same(await findings(page, ["color-contrast"]), [], "in dark mode");
  t.same(troubles, []);
});
