import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { serveStore } from "../../server/server.ts";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip } from "../../testing/browser.ts";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";

const widthPx = 420;

t.test(
  "on a phone, a list shows each run's outcome without sideways scrolling",
  { skip },
  async (t) => {
    const store = t.testdir();
    const campaign = syntheticCampaign({ startedAt: "2026-11-21T01:00:00.000Z", seeds: 2 });
    const { result } = syntheticRun({ verdict: "invalid", operations: 100 });
    for (const [name, file, value] of [
      ["night", "campaign.json", campaign],
      ["run", "result.json", result],
    ] as const) {
      mkdirSync(join(store, name));
      writeFileSync(join(store, name, file), JSON.stringify(value));
    }
    const onError = (error: unknown) => t.fail(String(error));
    const server = await serveStore({ store, host: "127.0.0.1", port: 0, onError });
    const browser = await launchBrowser();
    t.teardown(() => Promise.all([server.close(), browser.close()]));
    const { page } = await browser.open(server.url, { width: widthPx });

    const cells = page.locator(
      ".sorted :is([data-column=outcome], [data-column=outcomes], [data-column=sentence], tbody th)",
    );
    await cells.first().waitFor();
    const boxes = await Promise.all((await cells.all()).map((cell) => cell.boundingBox()));

    t.ok(boxes.length >= 5, `${boxes.length} cells`);
    t.same(
      boxes.filter((box) => box === null || box.x < 0 || box.x + box.width > widthPx),
      [],
    );
    t.same(await findings(page), []);
  },
);
