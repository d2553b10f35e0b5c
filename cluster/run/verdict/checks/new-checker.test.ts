// Runs in its own process, because it adds an entry to the list of checkers before that list is loaded.

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import t from "tap";
import { oneGroup } from "../../../interfaces/topology.ts";
import { type Step, sequentialHistory } from "../../testing/sequential-history.ts";

// This is the only edit that the sample needs.
const sample = new URL("../../testing/topic-checker.ts", import.meta.url);
const entry = `import { checker as topic } from "${sample}"; const list = [topic,`;
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith("/checker/checkers.ts")) return loaded;
    return { ...loaded, source: String(loaded.source).replace("const list = [", entry) };
  },
});

const { checkers } = await import("porcupine-ts");
const { formatOp } = await import("porcupine-ts/internal");
const { readResult, writeReport, writeResult } = await import(
  "../../../../reports/store/run-folder.ts"
);
const { loadBuiltIn } = await import("../../../simulation/simulator/testing/shipped-workload.ts");
const { loadOf } = await import("../../run-request.ts");
const { evaluateRunNow } = await import("../evaluate-run.ts");
const { explainRun } = await import("../explain/explain-run.ts");

const base = loadBuiltIn("quickstart", { overrides: { nemesis: "none" } });
// These histories have no final stages, which a schedule beyond the limits does not need.
const nemesis = { ...base.nemesis, atlas: "beyond" as const };
const workload = {
  ...base,
  nemesis,
  model: "versioned-kv",
  check: [{ checker: "topic", options: {} }],
};
const budget = { stepsMax: 1, configurationsMax: 1, shouldStop: () => false };

function resultOf(steps: readonly Step[]) {
  const evaluation = evaluateRunNow({
    topology: oneGroup(["n1"]),
    workload,
    load: loadOf(sequentialHistory(steps), ["n1"]),
    checkHistory: (checks, ops) =>
      checks.flatMap(({ checker, options }) => {
        const result = checkers[checker]?.check(ops, options, budget);
        return result === undefined ? [] : { ...result, checker, tookMs: 0 };
      }),
  });
  return explainRun(evaluation, { durationMs: 1000 });
}

t.test("the claims use a new checker's reads and its advice", async (t) => {
  const sends = (count: number): Step[] => Array(count).fill(["send", "m1"]);
  t.equal(resultOf([...sends(100), ["poll", null, ["m1"]]]).verdict, "valid");
  t.same(resultOf([...sends(99), ["poll", null, ["m1"]]]).vacuousCodes, ["too-few-writes"]);
  t.same(resultOf(sends(100)).vacuous, ["topic: no poll. Add a consumer"]);
});

t.test("the reports show a new checker's class and story", async (t) => {
  const steps: Step[] = [
    ["send", "m1"],
    ["poll", null, []],
  ];
  const folder = t.testdir();
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const input = readFileSync(new URL("../../../cli/testdata/024f3794.tar.gz", import.meta.url));
  execFileSync("tar", ["-xzf-", "--strip-components=2", "024f3794/custom-run"], {
    cwd: folder,
    input,
  });
  const lines = [read("history.jsonl").split("\n")[0], ...sequentialHistory(steps).map(formatOp)];
  writeFileSync(join(folder, "history.jsonl"), `${lines.join("\n")}\n`);

  await writeResult(folder, { ...(await readResult(folder)), ...resultOf(steps) });
  await writeReport(folder, await readResult(folder));

  t.match(read("report.md"), "Skipped message: the last poll lacks m1");
  t.match(read("report.md"), /\| producer +\|.*\| publishes m1 +\|/s);
  t.match(read("report.html"), "Skipped message");
});
