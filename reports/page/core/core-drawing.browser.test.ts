import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import { tableOf } from "../../operations/table-builder.ts";
import { launchBrowser, skip, type TestBrowser } from "../../testing/browser.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";

let browser: TestBrowser;

t.before(async () => {
  if (skip === false) browser = await launchBrowser();
});
t.teardown(() => browser?.close());

/** A synthetic run with the checker's real result for its history. */
function checkedRun() {
  const files = syntheticRun({ verdict: "invalid", operations: 300 });
  const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
  const found = checkers["linearizable"]?.check(files.ops, { model: "versioned-kv" }, budget);
  if (found?.verdict !== "invalid") throw new Error("the made-up run has no anomaly");
  const checks = [{ ...found, checker: "linearizable", tookMs: 1 }];
  return { ...files, result: { ...files.result, checks } };
}

t.test(
  "the core shows its operations and orders, and the other operations on click",
  { skip },
  async (t) => {
    const files = checkedRun();
    const core = files.result.checks[0]?.anomalies[0]?.core ?? [];
    const { page, troubles } = await browser.openRun(files);
    const rows = page.locator(".core-operations .row");
    t.equal(await rows.count(), core.length);
    t.match(
      await page.textContent(".struck"),
      /No valid linearization.*The only possible order fails/,
    );
    t.match(await page.textContent(".struck li"), /but/);
    t.equal(await page.locator(".struck .dead").count(), await page.locator(".struck li").count());
    t.equal(await page.locator(".core .letter").first().textContent(), "A");
    await rows.first().click();
    t.equal(await rows.first().getAttribute("aria-pressed"), "true");
    await t.resolves(page.waitForURL(/#op=/));
    t.same(troubles, []);
    await page.close();
  },
);

t.test("a node's exit is shown with its stack, as text", { skip }, async (t) => {
  const files = syntheticRun({ verdict: "valid", operations: 300 });
  const stack = ["panic: <b>index</b> out of range", "\traft.go:7"];
  const anomalies = [{ kind: "gave-up", related: [], time: 5e9, nodes: ["n3"] }] as const;
  const exits = { checker: "exits", verdict: "invalid", summary: "n3 ended", tookMs: 0 } as const;
  const checks = [{ ...exits, anomalies, stats: { lastLines: { n3: stack } } }];
  const result = { ...files.result, verdict: "invalid", checks } as const;
  const { page, troubles } = await browser.openRun({ ...files, result });
  t.equal(await page.textContent(".last-lines"), stack.join("\n"));
  t.same(troubles, []);
  await page.close();
});

t.test("no labels of the core overlap, at any width", { skip }, async (t) => {
  const { page } = await browser.openRun(checkedRun());
  for (const width of [390, 700, 1024]) {
    await page.setViewportSize({ width, height: 900 });
    const overlaps = await page.evaluate(() => {
      const words = ".client, .op-line, .part, .core-line, .answered, .name, .times";
      const all = [...document.querySelectorAll(".core")].flatMap((core) => [
        ...core.querySelectorAll(words),
      ]);
      const boxes = all.map((element) => ({ element, box: element.getBoundingClientRect() }));
      return boxes.flatMap(({ element: one, box: a }, place) =>
        boxes
          .slice(place + 1)
          .filter(({ box: b }) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1)
          .filter(({ box: b }) => Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1)
          .map(({ element: two }) => `${one.textContent} | ${two.textContent}`),
      );
    });
    t.same(overlaps, [], `${width} pixels`);
  }
  await page.close();
});

t.test(
  "a key's order is shown on request and names the operation that does not fit",
  { skip },
  async (t) => {
    const files = checkedRun();
    const culprit = files.result.checks[0]?.anomalies[0]?.operation;
    const { page, troubles } = await browser.openRun(files);
    t.equal(await page.locator(".linear").count(), 0, "nothing is drawn unasked");
    await page.click("text=Show linearization");
    await page.waitForSelector(".linear .stuck");
    t.match(await page.textContent("#linearization"), /No order explains all responses up to/);
    t.match(await page.textContent(".partial-orders .dies"), /✕ client \d+: .*state/);
    await page.click(".linear .stuck button");
    t.match(page.url(), new RegExp(`#op=${culprit}`));
    const other = await page.$eval("#linearization select", (select) => {
      const { options, value } = select as HTMLSelectElement;
      return [...options].map((option) => option.value).find((key) => key !== value) ?? "";
    });
    await page.selectOption("#linearization select", other);
    t.match(await page.textContent("#linearization"), /took effect in this order/);
    t.equal(await page.locator(".linear .stuck").count(), 0);
    t.same(troubles, []);
    await page.close();
  },
);

/** Opens the report of operations that ran one after the other, each in its own process. */
function openChecked(
  checker: string,
  options: Record<string, string>,
  calls: Pick<Op, "f" | "key" | "value">[],
) {
  const ops = calls
    .flatMap((call, process) =>
      (["invoke", "ok"] as const).map((type) => ({ ...call, process, type })),
    )
    .map((op, index) => ({ ...op, index, time: index * 1e9 }));
  const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
  const found = checkers[checker]?.check(ops, options, budget);
  const files = syntheticRun({ verdict: "invalid", operations: 300 });
  const checks = found ? [{ ...found, checker, tookMs: 1 }] : [];
  return browser.openRun({ ...files, table: tableOf(ops), result: { ...files.result, checks } });
}

t.test("no step of a long transaction is cut off", { skip }, async (t) => {
  const calls = ["a", "b"].map((own) => ({
    f: "txn",
    value: [["r", "k", []], ...[1, 2, 3, 4].map((at) => ["append", own, at]), ["append", "k", own]],
  }));
  const { page } = await openChecked("transactions", { consistency: "serializable" }, calls);
  const whole = await page
    .locator(".core .op-line")
    .evaluateAll((all) =>
      all.flatMap((one) => (one.scrollWidth > one.clientWidth ? [] : one.textContent)),
    );
  t.match(whole.join(), /r k = \[\].*append k a.*append k b/);
  await page.close();
});

t.test("a broken mutex mentions leases and the model for them", { skip }, async (t) => {
  const acquire = { f: "acquire", key: "k" };
  const { page } = await openChecked("linearizable", { model: "mutex" }, [acquire, acquire]);
  t.match((await page.locator(".meaning").allTextContents()).join(), /lease cannot.*fenced-lock/);
  await page.close();
});
