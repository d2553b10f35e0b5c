import t from "tap";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip } from "../../testing/browser.ts";
import { withWrongLookup } from "../../testing/lookup-run.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";

t.test("the page of an application shows its graph, suspect and log lines", { skip }, async (t) => {
  const run = syntheticRun({ verdict: "invalid", operations: 300 });
  const suspect = { caller: "api", callee: "db" };
  const application = {
    services: ["api", "db"].map((service) => ({ service, faults: { restart: 1 }, exits: 0 })),
    edges: [
      { caller: "test clients", callee: "api", faults: {} },
      { ...suspect, faults: { "kill-caller": 2 } },
    ],
    notTested: [{ place: { service: "db" }, reason: "not-killed" }],
  } as const;
  const faults = run.result.faults.map((fault) => ({ ...fault, detail: suspect }));
  const logs = [{ node: "api", text: "<img src=x> v1" }];
  const calls = [
    { index: 0, at: 0, text: "book", fault: faults[0]?.id ?? "", logs, omittedLines: 0 },
  ];
  const attribution = {
    suspect,
    basis: "onset",
    faults: [],
    failed: 1,
    places: [],
    calls,
  } as const;
  const checks = run.result.checks.map((check) => ({ ...check, attribution }));
  const rest = {
    leader: "unknown",
    failovers: [],
    restarts: 2,
    fullRestarts: 0,
    skipped: [],
  } as const;
  const result = { ...run.result, checks, faults, exercised: { ...rest, application } };
  const browser = await launchBrowser();
  t.teardown(() => browser.close());

  const { page, troubles } = await browser.openRun({ ...run, result });

  const textOf = (selector: string) => page.locator(selector).textContent();
  t.equal(await textOf(".graph .suspect title"), "api → db");
  t.equal(await textOf(".graph .untested title"), "test clients → api");
  t.match(await textOf(".failed-call summary"), /Fault: \S+ api → db/);
  t.equal(await textOf(".failed-call pre"), "api | <img src=x> v1");
  t.match(await textOf("#claims .meaning"), "(survives lacks kill)");
  t.same(await findings(page), []);
  await page.emulateMedia({ colorScheme: "dark" });
  t.same(await findings(page, ["color-contrast"]), [], "in dark mode");
  t.same(troubles, []);
});

t.test("a lookup leads with its wrong value, and folds its response", { skip }, async (t) => {
  const run = withWrongLookup(syntheticRun({ verdict: "invalid", operations: 300 }));
  const browser = await launchBrowser();
  t.teardown(() => browser.close());

  const { page, troubles } = await browser.openRun(run);

  const textOf = (selector: string) => page.locator(selector).textContent();
  t.match(await textOf(".badge"), "invalid · 537 operations unchecked");
  t.equal(await textOf(".observed mark"), "[1]");
  t.match(await textOf(".expected p"), "body.categories[0] === 2");
  t.match(await textOf(".service-errors pre"), "Error: <b>gone</b>");
  t.same(await page.locator(".response:not([open]) pre").allTextContents(), [
    '200 {\n  "title": "<img src=x>",\n  "categories": [1]\n}',
    "201 created",
  ]);
  await page.getByText("Wrong final state: 1 operation").click();
  t.match(await textOf("#affected td:last-child"), /-\d+$/, "the fault of each call");
  t.same(await findings(page), []);
  t.same(troubles, []);
});
