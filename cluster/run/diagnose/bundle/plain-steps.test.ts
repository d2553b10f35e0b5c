import t from "tap";
import { shardedRun } from "../../../../reports/testing/sharded-run.ts";
import { viewModel } from "../../../../reports/view-model.ts";
import { faultSteps } from "./plain-steps.ts";

t.test("steps name every node of a partition", async (t) => {
  const files = shardedRun(5);
  const steps = faultSteps(files, viewModel(files), new Map());
  t.match(steps[3], "were cut off from n1, n4, n7,");
});
