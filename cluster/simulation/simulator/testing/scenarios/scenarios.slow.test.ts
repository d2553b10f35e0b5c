import t from "tap";
import { runScenario, scenarios } from "./scenarios.ts";

for (const scenario of scenarios) {
  t.test(`${scenario.name} passes on ten seeds`, async (t) =>
    t.same(runScenario(scenario, 10), []),
  );
}
