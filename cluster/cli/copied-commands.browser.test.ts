import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { launchBrowser, skip } from "../../reports/testing/browser.ts";
import { openDesk } from "./testing/printed-commands.ts";

const workload = `name: short
system: raft-kv
nodes: 3
duration: 2s
rate: 50/s
keys: { count: 1 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
after: { settle: 500ms }
check: [{ checker: linearizable, model: versioned-kv }]
`;

t.test("the Reproduce command works from another folder", { skip }, async (t) => {
  const desk = openDesk(t, { "short.yaml": workload });
  const first = await desk.sh("whitewater run short.yaml --driver sim --seed 4 --out run");
  const browser = await launchBrowser();
  t.teardown(browser.close);
  const { page } = await browser.open(pathToFileURL(join(desk.folder, "run", "report.html")).href);
  const command = await page.locator("#repeat code").first().innerText();

  const again = await desk.sh(`mkdir ../elsewhere && cd ../elsewhere && ${command} --out run`);
  t.equal(again.code, first.code, command, again);
  const compared = await desk.sh("cmp run/history.jsonl ../elsewhere/run/history.jsonl");
  t.equal(compared.code, 0, "it has the same history", compared);

  await desk.sh("mv run download");
  await page.goto(pathToFileURL(join(desk.folder, "download", "report.html")).href);
  t.match(await page.locator("#repeat code").first().innerText(), /^npx whitewater .*download'$/);
});
