import t from "tap";
import type { FaultResult } from "../result.ts";
import { clauseWith } from "./effect-words.ts";
import { faultBands } from "./fault-bands.ts";

t.test("a fault's own words fit several nodes, with or without a participle", async (t) => {
  const cases: [FaultResult["display"], string][] = [
    [{ clause: "got a new image", participle: "upgraded to v2" }, "were upgraded to v2"],
    [{ clause: "was upgraded to v2" }, "were upgraded to v2"],
    [{ clause: "lost its cache" }, "lost its cache"],
    [undefined, "had a flush fault"],
  ];
  for (const [display, expected] of cases) {
    const times = { injectedAt: 1, healedAt: 2, skipped: null, effective: true };
    const own = { id: "f", fault: "flush", targets: ["n1"], detail: {}, ...times };
    const fault = { ...own, effect: { impaired: ["n1"] }, ...(display && { display }) };

    const effects = faultBands([fault as Partial<FaultResult> as FaultResult], 3).flatMap(
      ({ touched }) => touched,
    );

    t.same(
      effects.map((effect) => clauseWith("were", effect)),
      [expected],
    );
  }
});
