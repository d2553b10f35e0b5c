import t from "tap";
import { exploredRun } from "../../../../reports/testing/explored-run.ts";
import { shardedRun } from "../../../../reports/testing/sharded-run.ts";
import { viewModel } from "../../../../reports/view-model.ts";
import { faultSteps, plainSteps } from "./plain-steps.ts";

t.test("steps name every node of a partition", async (t) => {
  const files = shardedRun(5);
  const steps = faultSteps(files, viewModel(files), new Map());
  t.match(steps[3], "were cut off from n1, n4, n7,");
});

t.test("a fault that precedes the first request has no negative time", async (t) => {
  const files = shardedRun(5);
  const view = viewModel(files);
  const call = Number(view.bands[0]?.from) + 1e8;
  const table = { size: 1, at: () => ({ call }) } as unknown as typeof files.table;
  t.match(
    faultSteps({ ...files, table }, view, new Map())[0],
    "(0.100 s before the first request)",
  );
});

t.test("the steps of a race follow its recorded actors, whatever their names", async (t) => {
  const stepOf = (f: string, planned: object) => {
    const { result } = exploredRun([{ operations: ["cancel", f], fate: "loses", planned }]);
    return plainSteps(result, { trials: {} }, [])[2];
  };

  t.match(stepOf("send", { roles: ["write", "work"] }), "Where the list has a worker");
  t.equal(
    stepOf("GET /work of art", { roles: ["write", "read"] }),
    "Send the two marked requests at once.",
  );
});
