import t from "tap";
import { runScenario, scenarios } from "./scenarios.ts";

// Each scenario runs with one seed here. `npm run scenarios` uses a hundred by default.

const seeds = 1;

t.test("every test of the 6.5840 labs passes", async (t) => {
  for (const scenario of scenarios) {
    t.same(runScenario(scenario, seeds), [], scenario.name);
  }
});
