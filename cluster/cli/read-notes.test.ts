import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { writeRunExports } from "../../reports/store/write-exports.ts";
import { exploredRun } from "../../reports/testing/explored-run.ts";
import { viewModel } from "../../reports/view-model.ts";
import { readExploreFlags } from "./read-notes.ts";

t.test("undecided results can be appended twice, also to a line without its end", async (t) => {
  const files = exploredRun([{ operations: ["rename", "tag"], fate: "once" }]);
  const { checks } = files.result;
  const twice = JSON.parse(JSON.stringify(checks), (name, part) =>
    name === "results" ? [...part, ...part] : part,
  );
  const folder = t.testdir({ "baseline.yaml": "shop, gave-up, pay, state: known" });
  await writeRunExports(folder, { ...files.result, checks: twice }, viewModel(files));
  const undecided = readFileSync(join(folder, "undecided.yaml"), "utf8");
  const baseline = join(folder, "baseline.yaml");
  appendFileSync(baseline, undecided + undecided);

  t.same((await readExploreFlags({ baseline })).trials.baseline, [
    "shop, gave-up, pay, state",
    undecided.trim().replace(/: accepted$/, ""),
  ]);
});
