import t from "tap";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip } from "../../testing/browser.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";

t.test(
  "the diagram opens at the anomaly, filters, and shows bodies as text",
  { skip },
  async (t) => {
    const browser = await launchBrowser();
    t.teardown(() => browser.close());
    const messages = Array.from({ length: 2000 }, (_, value) => {
      const body = JSON.stringify({ value, text: "<img src=x>" });
      return {
        from: "n1",
        to: "n2",
        type: "gossip",
        body,
        sentAt: (value - 500) * 1e7,
        arrivals: [],
      };
    });
    const events = messages.map(({ sentAt }, message) => ({
      at: sentAt,
      kind: "sent" as const,
      message,
    }));
    const files = syntheticRun({ verdict: "invalid", operations: 300 });
    const { page, troubles } = await browser.openRun({
      ...files,
      traffic: { total: 5000, messages, events },
    });
    await page.getByText("2,000 of 5,000").waitFor();
    await page.locator('.diagram [data-kind="operation"]').first().waitFor();
    t.ok((await page.locator(".diagram-row").count()) < 100);

    await page.getByLabel("Filter the messages").fill("value:19");
    await page.locator('.diagram [data-kind="lost"]').click();
    t.equal(await page.textContent(".diagram-details code"), messages[19]?.body);
    t.same(await findings(page, ["button-name", "label", "scrollable-region-focusable"]), []);
    t.same(troubles, []);
  },
);
