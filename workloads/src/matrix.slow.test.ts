import t from "tap";
import { behaviors } from "./testing/matrix/behaviors.ts";
import { wrongCells } from "./testing/matrix/run-cells.ts";

// Like matrix.sim.e2e.test.ts, with every isolation level, and a load that is long enough for the keys to rotate.

for (const behavior of Object.values(behaviors)) {
  t.test(`a store that ${behavior.does}`, async (t) => {
    for (const model of behavior.models) {
      // A long load may detect what a short load misses.
      if (behavior.missedBy?.includes(model)) continue;
      t.same(wrongCells({ behavior, model, seed: 2, durationMs: 1200 }), [], model);
    }
  });
}
