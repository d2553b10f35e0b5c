import t from "tap";
import { findings } from "../../testing/axe.ts";
import { launchBrowser, skip } from "../../testing/browser.ts";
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
