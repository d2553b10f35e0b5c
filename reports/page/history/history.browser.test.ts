import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { type CheckedHistory, renderHistory } from "../../history/render-history.ts";
import { launchBrowser, skip } from "../../testing/browser.ts";
import { checkedHistory, splitHistory, staleRead } from "../../testing/checked-history.ts";

t.test("the page of a history has only the sections that it can fill", { skip }, async (t) => {
  const browser = await launchBrowser();
  t.teardown(() => browser.close());
  const folder = t.testdir();
  const open = async (name: string, checked: CheckedHistory) => {
    await writeFile(join(folder, name), (await renderHistory(checked)).html);
    const opened = await browser.open(pathToFileURL(join(folder, name)).href);
    await opened.page.waitForSelector("#page[data-ready]");
    return { ...opened, texts: (css: string) => opened.page.locator(css).allTextContents() };
  };

  const checked = checkedHistory(staleRead(), "linearizable", { model: "register" });
  const stale = await open("stale.html", checked);
  t.same(await stale.texts("h2"), [
    "Stale read",
    "How the file was read",
    "Timeline",
    "Linearization",
    "Checks",
  ]);
  t.same(await stale.texts(".core .client b"), ["client ann", "client ann", "client bob"]);
  await stale.page.click("text=Show linearization");
  await stale.page.waitForSelector(".linear .stuck");
  t.match(await stale.texts("#linearization > p"), [/up to position 5\..*Client bob's read/]);

  const split = await open("split.html", splitHistory());
  t.same(await split.texts(".forced p"), ["forced.", "otherwise-there.", "otherwise-back."]);
  t.same(await split.texts(".case > div > b"), ["Case 1:", "Case 1.1:", "Case 1.2:", "Case 2:"]);
  t.same(await split.texts(".case .case .cycle li:last-child p"), ["aa-back.", "ab-back."]);
  t.same(await split.texts(".core .op-line"), ["w x 1", "w x 2"]);
  t.same(await split.texts("#levels p"), ["violated serializable", "proven read-committed"]);
  t.same([...stale.troubles, ...split.troubles], []);
});
