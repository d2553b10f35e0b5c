import { join } from "node:path";
import t from "tap";
import { startCli } from "../tools/testing/cli.ts";
import { runExamples } from "../tools/testing/manual.ts";

const folder = t.testdir();
const runFolder = join(folder, "run");
const failing = "run quickstart --driver sim --bug M28 --seed 56 --out".split(" ");
t.before(() => startCli([...failing, runFolder], folder).ended);

for (const page of [
  "README.md",
  "cluster/docs/courses/built-in-systems.md",
  "cluster/docs/nightly/ci.md",
  "cluster/docs/start/first-run.md",
  "cluster/docs/failures/diagnose.md",
  "cluster/docs/courses/simulator.md",
  "nemesis/docs/schedules.md",
  "reports/docs/run-report.md",
  "workloads/docs/campaigns.md",
]) {
  t.test(`the commands of ${page} work`, async (t) => {
    for await (const { command, code, stderr } of runExamples(
      page,
      join(folder, page),
      runFolder,
    )) {
      if (command.startsWith("bisect ")) continue; // It needs Docker images.
      // Whether a planted bug is found depends on the seed.
      const expected = /--bug|RUN_DIR/.test(command) ? [0, 1] : [0];
      // One vacuous run of three exceeds the share that a search allows.
      if (/^sim (search-|--)/.test(command)) expected.push(3);
      t.ok(expected.includes(code ?? -1), command, { code, stderr });
    }
    t.ok(t.count > 0, "the page has commands");
  });
}
