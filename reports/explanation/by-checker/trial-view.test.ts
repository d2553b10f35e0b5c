import t from "tap";
import { exploredRun } from "../../testing/explored-run.ts";
import { viewModel } from "../../view-model.ts";
import { trialFindings, trialResults } from "./trial-view.ts";

t.test("all outputs have the findings in one order, with repeated effects first", async (t) => {
  const files = exploredRun([
    { operations: ["like", "share"], fate: "miscounts" },
    { operations: ["edit", "move"], fate: "loses" },
    { operations: ["pay", "renew"], fate: "charges twice" },
    { operations: ["rename", "tag"], fate: "loses" },
  ]);
  const { result } = files;
  const order = ["pay+renew", "edit+move", "rename+tag", "like+share"];

  t.same(
    trialFindings(result.checks).map(({ pairs }) => pairs[0]),
    order,
  );
  t.match(result.sentence, "when pay and renew ran at once");
  t.match(trialResults(result)[0], [
    "Findings",
    order.map((only, at) => ({ number: at + 1, only, text: `Seen in ${only}.` })),
  ]);
  t.match(
    viewModel(files).focuses,
    order.map((pair) => ({ sentence: pair.replace("+", " and ") })),
  );
});
