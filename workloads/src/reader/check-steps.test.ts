import t from "tap";
import { checkSteps } from "./check-steps.ts";

t.test("a script may name only assigned roles, and heal only faults that have begun", async (t) => {
  const problems = checkSteps([
    { fault: "clog", from: "old-leader", id: "answers" },
    { heal: "answer" },
    { until: "new leader" },
    { fault: "pause", nodes: "old-leader", id: "answers" },
    { heal: "answers" },
  ]);
  t.same(
    [...problems].map(({ path, message }) => `${path.join(".")} ${message}`),
    [
      "script.0.from from: old-leader is available only after a step with until: new leader",
      "script.1.heal heal: no earlier step injects answer; did you mean answers?",
      'script.3.id id: expected a unique id, got "answers"',
    ],
  );
});

t.test("a fault without an id is named after its type", async (t) => {
  t.same([...checkSteps([{ fault: "pause", nodes: "leader" }, { heal: "pause" }])], []);
});
