import t from "tap";
import { findings } from "../testing/axe.ts";
import { launchBrowser, skip } from "../testing/browser.ts";
import { kubernetesRun } from "../testing/kubernetes-run.ts";
import { viewModel } from "../view-model.ts";
import { layOut, toX } from "./timeline/model/layout.ts";

t.test("the timeline shows Services, replaced pods and events", { skip }, async (t) => {
  const browser = await launchBrowser();
  t.teardown(() => browser.close());
  const run = kubernetesRun();
  const view = viewModel(run);
  const { page, troubles } = await browser.openRun(run);
  const canvas = page.locator("#timeline-canvas");

  await page.locator(".observation", { hasText: "<i>primary" }).getByRole("button").click();
  await page.waitForSelector(`#timeline-canvas[data-from="${7.5e9}"][data-to="${15e9}"]`);

  await canvas.press("0");
  const width = (await canvas.boundingBox())?.width ?? 0;
  for (const [lane, at, hasText] of [
    ["<i>primary", 11e9, "pointed to n1, n2"],
    ["n3", 18.1e9, "replaced by a new pod"],
    ["n3", 19e9, "<img src=x></script>"],
  ] as const) {
    const top = layOut(view, true).kubernetesRows.find(({ name }) => name === lane)?.top ?? 0;
    await canvas.hover({
      position: { x: toX(at, { from: 0, to: view.endNs }, width), y: top + 8 },
    });
    await page.locator(".tooltip", { hasText }).waitFor();
  }

  await page.locator("#kubernetes summary").click();
  await page.locator("#kubernetes td", { hasText: "<img src=x>" }).waitFor();
  t.match(await page.locator("#timeline .legend").textContent(), /pod replaced/);
  t.equal(await page.locator(".filter option", { hasText: "primary" }).count(), 1);
  t.same(await findings(page), []);
  t.same(troubles, []);
});
