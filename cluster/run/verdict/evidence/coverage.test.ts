import t from "tap";
import { placeClaims } from "../../../../reports/claims/application-claims.ts";
import type { RunResult } from "../../../../reports/result.ts";
import { exercisedLines } from "../../../../reports/wording/exercised.ts";
import { applicationRun } from "../../testing/application-run.ts";
import type { ClassifiedExit } from "../exits/classify-exit.ts";
import { applicationCoverage } from "./coverage.ts";

t.test("an application's claims say what was not tested, and why", async (t) => {
  const edge = (caller: string, callee: string, perSecond = 9) => ({ caller, callee, perSecond });
  const busy = [edge("api", "db"), edge("api", "queue"), edge("worker", "db"), edge("ui", "db")];
  const { topology, load } = applicationRun(
    [
      [1, "delay-responses", "api db", { looks: { after: { abandoned: 0 } } }],
      [3, "delay-responses", "worker db", { looks: { after: { abandoned: 2 } } }],
      [5, "drop-requests", "api queue", { effective: null }],
      [7, "kill", "db", { detail: { signal: "SIGTERM" } }],
      [9, "kill", "api-2"],
      [11, "lose-messages", "api-1", { effect: { excused: ["api-1"] } }],
      [13, "partition", "db", { effect: { cut: [{ from: "db", to: "api-1" }] } }],
    ],
    { edges: [...busy, edge("worker", "api", 0)] },
  );
  const exits = [{ node: "api-2", blame: "nobody" } as ClassifiedExit];

  const application = applicationCoverage(topology, { ...load, exits });

  t.same(application.edges.slice(0, 2), [
    { caller: "test clients", callee: "api", faults: { "lose-messages": 1 } },
    { caller: "api", callee: "db", faults: { "delay-responses": 1, partition: 1 } },
  ]);
  const exercised = { application, skipped: [], failovers: [], restarts: 2 };
  const result = { exercised, nodes: load.nodes, checks: [], faults: [] };
  t.same(exercisedLines(result as unknown as RunResult), [["Exits", "1 of api, started again"]]);
  t.same(
    placeClaims(application).map(
      ({ id, need, status }) => `${id} ${status === "held" ? status : need}`,
    ),
    [
      "fault/service:api held",
      "fault/service:db held",
      "fault/edge:test clients → api held",
      "fault/edge:api → db held",
      "fault/edge:worker → db held",
      "fault/timeout/edge:worker → db held",
      "fault/service:worker optional",
      "fault/kill/service:db excluded",
      "fault/service:queue optional",
      "fault/service:ui excluded",
      "fault/timeout/edge:api → db optional",
      "fault/edge:api → queue optional",
      "fault/edge:ui → db excluded",
      "fault/edge:worker → api optional",
    ],
  );
});
