import t from "tap";
import type { CheckerResult, FaultResult } from "../result.ts";
import { faultBands } from "./fault-bands.ts";
import { nodeLanes } from "./node-lanes.ts";

t.test("a node whose restart failed stays down, and is not drawn as crashed", async (t) => {
  const kill: FaultResult = {
    id: "kill-1",
    fault: "kill",
    targets: ["n1"],
    detail: {},
    effect: { down: ["n1"] },
    injectedAt: 1,
    healedAt: 2,
    effective: true,
    evidence: "",
    skipped: null,
  };
  const check: CheckerResult = {
    checker: "restarts",
    verdict: "invalid",
    summary: "",
    anomalies: [{ kind: "gave-up", nodes: ["n1"], time: 5, related: [] }],
    tookMs: 0,
  };

  const [lane] = nodeLanes(["n1"], {}, faultBands([kill], 9), 9, [check]);

  t.same(lane?.states, [{ from: 1, to: 9, state: "down", fault: "kill-1" }]);
});
