import t from "tap";
import { tooLate } from "../../../../nemesis/verdict/fault-records.ts";
import { applicationRun } from "../../testing/application-run.ts";
import type { RunEvidence } from "../run-evidence.ts";
import { untestedEdges } from "./untested-edges.ts";

const fault = "drop-requests";
const run = applicationRun([
  [1, fault, "api db"],
  [3, fault, "api queue", { effective: null }],
]);

function reasons(parameters: object, load: object = run.load): string {
  const workload = { nemesis: { sequential: true, faults: [{ fault, parameters }] } };
  const found = untestedEdges({ ...run, load, workload } as unknown as RunEvidence);
  return found.map(({ code, text }) => `${code} ${text}`).join();
}

t.test("each entry must affect a call on an edge that it matches", async (t) => {
  t.equal(reasons({ caller: "api" }), "");
  t.match(reasons({ callee: "queue" }), /^no-effect:drop-requests .*any service → queue/);
  t.match(reasons({ caller: "worker", callee: "db" }), /^no-effect:/);
});

t.test("a schedule that ended early says why", async (t) => {
  const edges = [{ caller: "api", callee: "db", perSecond: 9, silentAfter: "kill-1" }];
  const records = [{ fault, skipped: tooLate }];
  t.match(reasons({}, applicationRun([], { edges }).load), /^cut-short .*api → db.* after kill-1/);
  t.match(reasons({}, { ...run.load, records }), /^cut-short .*before 1 of the faults/);
});
