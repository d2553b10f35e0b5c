import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execaSync } from "execa";
import t from "tap";
import { startCli } from "../tools/testing/cli.ts";
import { blocksOf, runExamples } from "../tools/testing/manual.ts";
import { callCliIn } from "./testing/call-cli.ts";

const folder = t.testdir();
// `init ci` writes to the top of the nearest repository, which must not be this one.
execaSync("git", ["init", folder]);
const runFolder = join(folder, "run");
const failing = "run quickstart --driver sim --bug M28 --seed 56 --out".split(" ");
t.before(() => startCli([...failing, runFolder], folder).ended);

for (const [page, expected] of Object.entries({
  "README.md": [0],
  "cluster/docs/tutorials/nightly-campaign.md": [0, 0, 0],
  "cluster/docs/tutorials/read-a-report.md": [1, 1, 0],
  "cluster/docs/workloads/histories.md": [1, 1, 0, 0],
})) {
  t.test(`the commands of ${page} exit as the page says`, async (t) => {
    const ends = await Array.fromAsync(runExamples(page, join(folder, page), runFolder));
    t.same(
      ends.map(({ code }) => code),
      expected,
      "exit codes",
      { ends },
    );
  });
}

for (const page of [
  "courses/labs.md",
  "nightly/campaigns.md",
  "nightly/ci.md",
  "nightly/reports.md",
  "nightly/reproduce.md",
  "reference/output-files.md",
  "start/install.md",
  "start/troubleshooting.md",
  "workloads/schedules.md",
  "workloads/workloads.md",
]) {
  t.test(`the commands of ${page} work`, async (t) => {
    const ends = runExamples(join("cluster/docs", page), join(folder, page), runFolder);
    for await (const { command, code, stderr } of ends) {
      // Whether a planted bug is found depends on the seed.
      const expected = /--bug|RUN_DIR/.test(command) ? [0, 1] : [0];
      // One vacuous run of three exceeds the share that a search allows.
      if (/^sim (search-|--)/.test(command)) expected.push(3);
      t.ok(expected.includes(code ?? -1), command, { code, stderr });
    }
    t.ok(t.count > 0, "the page has commands");
  });
}

t.test("the tutorial's shop fails its regression test until it is fixed", async (t) => {
  const [page, shop] = ["cluster/docs/applications/tutorial.md", join(folder, "shop")];
  const ends = await Array.fromAsync(runExamples(page, shop));
  t.same(
    ends.map(({ code }) => code),
    [0, 1, 0, 1],
    "try, explore, save and test",
    { ends },
  );

  const diff = blocksOf(page).find(({ language }) => language === "diff")?.text ?? "";
  const [before = "", after = ""] = diff.split("\n").map((line) => line.slice(1));
  const file = join(shop, "shop.mjs");
  writeFileSync(file, readFileSync(file, "utf8").replace(before, after));

  t.equal((await callCliIn(shop, "test")).code, 0);
});
