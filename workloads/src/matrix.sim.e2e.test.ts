import { readFileSync } from "node:fs";
import t from "tap";
import { behaviors } from "./testing/matrix/behaviors.ts";
import { detectionPage, generateDetectionPage } from "./testing/matrix/detection-page.ts";
import { wrongCells } from "./testing/matrix/run-cells.ts";

// The default checks detect what a level forbids, and accept what it permits.

for (const behavior of Object.values(behaviors)) {
  t.test(`a store that ${behavior.does}`, async (t) => {
    for (const model of behavior.models) {
      t.same(wrongCells({ behavior, model, seed: 1, durationMs: 250, isQuick: true }), [], model);
    }
  });
}

t.test("the manual shows the matrix", async (t) => {
  t.equal(readFileSync(detectionPage, "utf8"), generateDetectionPage(), "run `npm run schemas`");
});
