import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { startCli } from "../tools/testing/cli.ts";
import { blocksOf, writeExamples } from "../tools/testing/manual.ts";

const pages = ["workloads", "schedules", "models"].map(
  (name) => `cluster/docs/workloads/${name}.md`,
);
const recipes = pages
  .flatMap((page) => blocksOf(page))
  .filter(({ text }) => /^name: .*\nsystem: /.test(text));

async function run(t: Test, file: string, ...flags: string[]) {
  const folder = t.testdir();
  for (const page of pages) writeExamples(page, folder);
  const args = ["run", file, "--out", "run", "--json", ...flags];
  const { stdout, stderr } = await startCli(args, folder).ended;
  const read = (path: string): string => readFileSync(join(folder, "run", path), "utf8");
  return { ...JSON.parse(stdout), stderr, read };
}

const simulated = ["--driver", "sim", "--seed", "1"];

t.test("the guides have ten workloads of at most 30 lines", async (t) => {
  t.equal(recipes.length, 10);
  t.same(
    recipes.filter(({ text }) => text.trimEnd().split("\n").length > 30),
    [],
  );
});

for (const { title = "" } of recipes.filter(
  ({ text }) => /^system: [\w-]+$/m.test(text) && /^name: /m.test(text),
)) {
  t.test(`${title} is valid`, async (t) => {
    const { verdict, sentence, read } = await run(t, title, ...simulated);
    t.equal(verdict, "valid", sentence);
    if (title !== "large-values.yaml") return;
    t.match(
      ["n1", "n2", "n3"].map((node) => read(`logs/${node}.log`)).join(""),
      "installing snapshot",
    );
  });
}

for (const [file, bug, checker] of [
  ["power-loss-after-writes.yaml", "M21", "raft-invariants"],
  ["python-invariant.yaml", "M16", "python3 one_value_per_version.py"],
] as const) {
  t.test(`${file} finds a planted bug`, async (t) => {
    const { read } = await run(t, file, ...simulated, "--bug", bug);
    const checks: { checker: string; verdict: string }[] = JSON.parse(read("result.json")).checks;
    t.equal(checks.find((check) => check.checker === checker)?.verdict, "invalid");
  });
}

const docker = await requireDocker();

t.test("stale-reads.yaml reads stale values from one follower of etcd", docker, async (t) => {
  const { sentence, stderr } = await run(t, "stale-reads.yaml");
  t.match(sentence, /stale read/i, { stderr });
});

t.test("kill-on-log-line.yaml kills etcd at a snapshot", docker, async (t) => {
  const { verdict, sentence, faults, stderr } = await run(t, "kill-on-log-line.yaml");
  t.equal(verdict, "valid", sentence, { stderr });
  t.match(faults[0], { fault: "kill", trigger: { line: /snapshot/ } });
});
