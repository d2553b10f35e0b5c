import t from "tap";
import { findings } from "../testing/axe.ts";
import { launchBrowser, skip } from "../testing/browser.ts";
import { busyShard, shardedRun } from "../testing/sharded-run.ts";
import { viewModel } from "../view-model.ts";
import { layOut } from "./timeline/model/layout.ts";

t.test("30 nodes and 200 shards fit on a phone", { skip }, async (t) => {
  const browser = await launchBrowser();
  t.teardown(() => browser.close());
  const files = shardedRun(200);
  const { page, troubles } = await browser.openRun(files, { width: 390 });
  const texts = (selector: string) => page.locator(selector).allTextContents();

  t.same(await texts("#anomaly-title"), [`Stale read on k4 in shard ${busyShard}`]);
  t.same(await texts(".core-node .role"), [
    "leader · term 1",
    "follower · term 1",
    "leader · term 2",
  ]);
  t.match(await page.textContent("#timeline"), "hide 189 other shards");
  t.same((await texts('[data-label="Targets"]')).slice(2), ["n29 (gateway)", "zone a"]);
  t.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
  t.same(await findings(page), []);

  const y = (layOut(viewModel(files), false).electorateRows.at(-1)?.top ?? 0) + 5;
  await page.hover("#timeline-canvas", { position: { x: 200, y } });
  t.match(await page.textContent(".tooltip"), `shard ${busyShard}n1: follower, term 1`);
  await page.click("#timeline-canvas", { position: { x: 200, y } });
  await page.getByRole("button", { name: /^Logs at / }).click();
  await page.waitForSelector("#logs:focus");
  t.same(troubles, []);
});
