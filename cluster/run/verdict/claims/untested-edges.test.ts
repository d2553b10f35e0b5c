import type { Op } from "porcupine-ts";
import t from "tap";
import { entry } from "../../../../nemesis/testing/begin-run.ts";
import { tooLate } from "../../../../nemesis/verdict/fault-records.ts";
import { wordClaims } from "../../../../reports/claims/word-claims.ts";
import { type Load, loadOf } from "../../run-request.ts";
import { applicationRun } from "../../testing/application-run.ts";
import { settleRun } from "../../testing/settle-run.ts";

const fault = "drop-requests";
const run = applicationRun([
  [1, fault, "api db"],
  [3, fault, "api queue", { effective: null }],
]);

function reasons(parameters: Record<string, string>, load: Load = run.load): string {
  const nemesis = { sequential: true, faults: [entry(fault, parameters, [1, 1])] };
  const { gaps } = settleRun(load, { nemesis }, { topology: run.topology });
  return gaps.map(({ code, text }) => `${code} ${text}`).join();
}

t.test("each entry must affect a call on an edge that it matches", async (t) => {
  t.equal(reasons({ caller: "api" }), "");
  t.match(reasons({ callee: "queue" }), /^no-effect:drop-requests .*any service → queue/);
  t.match(reasons({ caller: "worker", callee: "db" }), /^no-effect:/);
});

t.test("a schedule that ended early says why", async (t) => {
  const edges = [{ caller: "api", callee: "db", perSecond: 9, silentAfter: "kill-1" }];
  const skip = { id: `${fault}-9`, fault, reason: tooLate };
  const { records } = loadOf(
    [{ index: 0, time: 0, process: "nemesis", type: "info", f: "skip", value: skip }],
    [],
  );
  t.match(reasons({}, applicationRun([], { edges }).load), /^cut-short .*api → db.* after kill-1/);
  t.match(reasons({}, { ...run.load, records }), /^cut-short .*before 1 of the faults/);
});

t.test("an entry without a caller and a callee names every edge of the warm-up", async (t) => {
  const edge = (callee: string, perSecond: number) => ({ caller: "api", callee, perSecond });
  const edges = [edge("db", 9), edge("queue", 9), edge("worker", 0), edge("ui", 9)];
  const { load, topology } = applicationRun([[1, fault, "api db"]], { edges });
  const ops = [{ ...(load.ops.at(-1) as Op), time: 0 }, ...load.ops];
  const nemesis = { sequential: true, faults: [entry(fault, {}, [1, 1])] };
  const { claims } = settleRun({ ...load, ops }, { nemesis }, { topology });
  t.same(
    claims.flatMap(({ id, need, status }) =>
      id.startsWith("fault/edge:api") ? `${id} ${need} ${status}` : [],
    ),
    [
      "fault/edge:api → db required held",
      "fault/edge:api → queue required untested",
      "fault/edge:api → worker required untested",
      "fault/edge:api → ui excluded untested",
    ],
  );
});

t.test("a fault that followed a failover counts for the edge of the warm-up", async (t) => {
  const edges = [
    { caller: "api", callee: "db", perSecond: 9 },
    { caller: "api", callee: "queue", perSecond: 0, replaces: "api → db" },
  ];
  const { load } = applicationRun([[1, fault, "api queue"]], { edges });
  const ops = [{ ...(load.ops.at(-1) as Op), time: 0 }, ...load.ops];
  t.equal(reasons({}, { ...load, ops }), "");
});

t.test("a stuck schedule is the only reason for the faults that it never reached", async (t) => {
  const linesIfLate = (...kinds: string[]) => {
    const skips = kinds.map((fault, index): Op => {
      const value = { id: `${fault}-9`, fault, reason: tooLate };
      return { index, time: 0, process: "nemesis", type: "info", f: "skip", value };
    });
    const records = loadOf(skips, []).records.map((one) => ({ ...one, stuck: "api is silent" }));
    const faults = [entry(fault, {}, [1, 1]), entry("kill", { nodes: { role: "api" } }, [1, 1])];
    const nemesis = { sequential: true, faults };
    const { claims } = settleRun({ ...run.load, records }, { nemesis }, { topology: run.topology });
    const { lines } = wordClaims(claims.filter(({ id }) => id.startsWith("fault/")));
    return lines.flatMap(({ status, text }) => (status === "untested" ? text : [])).join("\n");
  };
  t.match(linesIfLate(fault, "kill"), /^the load ended before 2 .*api is silent.*$/);
  t.match(linesIfLate("kill"), "Add an operation", "another fault keeps its own reason");
});
