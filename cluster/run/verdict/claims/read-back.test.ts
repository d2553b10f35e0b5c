import t from "tap";
import { checksFor, type ModelName, models } from "../../../../workloads/src/models/models.ts";
import { historyOf } from "../../../../workloads/src/testing/matrix/run-cells.ts";
import { unreadWrites } from "./read-back.ts";

t.test("the final reads of every model cover its writes", async (t) => {
  for (const model of Object.keys(models) as ModelName[]) {
    const checks = checksFor(model, "linearizable");
    if (typeof checks === "string") continue;
    const ops = historyOf(
      {
        behavior: { does: "is correct", switches: {}, models: [] },
        model,
        seed: 1,
        durationMs: 300,
      },
      checks,
    );
    t.equal(unreadWrites(ops, model), 0, model);
  }
});
