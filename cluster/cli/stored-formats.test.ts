import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { readRunLog } from "../../reports/campaign/files/run-log.ts";
import { readRate, readShrunk } from "../../reports/store/diagnosis.ts";
import { callCli } from "./testing/call-cli.ts";

// Version 0.1.0 wrote the folders in testdata. Never regenerate them: add a folder for a new format.
const stored = t.testdir();
cpSync(new URL("./testdata", import.meta.url), stored, { recursive: true });

const runs = [
  ["failed", 1, /Stale write on k0/],
  ["failed/shrunk", 1, /Stale write on k0/],
  ["custom", 0, /accept\.mjs/],
] as const;

for (const [name, code, shown] of runs) {
  t.test(`the stored run ${name} is checked and reported`, async (t) => {
    const folder = join(stored, name);
    t.match(await callCli("check", folder, "--model", "versioned-kv"), { code });
    t.match(await callCli("report", folder), { code: 0 });
    t.match(readFileSync(join(folder, "report.html"), "utf8"), shown);
  });
}

t.test("a stored diagnosis opens", async (t) => {
  t.ok(await readShrunk(join(stored, "failed")));
  t.ok(await readRate(join(stored, "failed/shrunk")));
});

t.test("a stored campaign opens", async (t) => {
  const folder = join(stored, "campaign");
  t.match(await readCampaign(folder), { runs: [{ seed: 1 }] });
  t.match(await readRunLog(folder), [{ seed: 1 }]);
});
