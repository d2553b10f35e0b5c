import t from "tap";
import { whyNotTested } from "../../../../reports/claims/application-claims.ts";
import type { RunResult } from "../../../../reports/result.ts";
import { exercisedLines } from "../../../../reports/wording/exercised.ts";
import type { ProcessExit } from "../../../interfaces/exits.ts";
import { applicationRun } from "../../testing/application-run.ts";
import { applicationCoverage } from "./coverage.ts";

t.test("an application's summary says what was not tested, and why", async (t) => {
  const edge = (caller: string, callee: string, perSecond = 9) => ({ caller, callee, perSecond });
  const busy = [edge("api", "db"), edge("api", "queue"), edge("worker", "db"), edge("ui", "db")];
  const { topology, load } = applicationRun(
    [
      [1, "delay-responses", "api db", { looks: { after: { abandoned: 0 } } }],
      [3, "delay-responses", "worker db", { looks: { after: { abandoned: 2 } } }],
      [5, "drop-requests", "api queue", { effective: null }],
      [7, "kill", "db", { detail: { signal: "SIGTERM" } }],
      [9, "kill", "api-2"],
      [11, "lose-messages", "api-1", { effect: {} }],
      [13, "partition", "db", { effect: { cut: [{ from: "db", to: "api-1" }] } }],
    ],
    { edges: [...busy, edge("worker", "api", 0)] },
  );
  const exits = [{ node: "api-2", isStartedAgain: true } as ProcessExit];

  const application = applicationCoverage(topology, { ...load, exits });

  t.same(application.edges.slice(0, 2), [
    { caller: "test clients", callee: "api", faults: { "lose-messages": 1 } },
    { caller: "api", callee: "db", faults: { "delay-responses": 1, partition: 1 } },
  ]);
  const exercised = { application, skipped: [], failovers: [], restarts: 2 };
  const result = { exercised, nodes: load.nodes, checks: [], faults: [] };
  t.same(exercisedLines(result as unknown as RunResult), [
    ["Tested", "2 of 5 services and 3 of 6 edges got faults"],
    ["Not tested", "worker, queue, api → queue: no fault took effect"],
    ["Not tested", `db: ${whyNotTested["not-killed"]}`],
    ["Not tested", `ui, ui → db: ${whyNotTested.excluded}`],
    ["Not tested", `api → db: ${whyNotTested["timeout-not-reached"]}`],
    ["Not tested", `worker → api: ${whyNotTested["seen-late"]}`],
    ["Exits", "1 of api, covered by a restart policy"],
  ]);
});
