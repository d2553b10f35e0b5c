import type { Op } from "porcupine-ts";
import t from "tap";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { loadRegistries } from "../../../simulation/registry/registry.ts";
import { evaluateRunNow } from "../evaluate-run.ts";
import { explainRun } from "./explain-run.ts";

const text = `
name: reads
system: raft-kv
nodes: 3
duration: 4s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
`;
const workload = loadWorkload({ file: "reads.yaml", text, registries: await loadRegistries() });

/** The environment problems of a run with one read per second, each failing with one of these errors. */
function environmentOf(errors: readonly string[], records = [], checks = []): readonly string[] {
  const ops = errors.flatMap((error, at): Op[] => [
    { index: 2 * at, time: at * 1e9, process: 0, type: "invoke", f: "get", key: "a" },
    { index: 2 * at + 1, time: at * 1e9, process: 0, type: "fail", f: "get", key: "a", error },
  ]);
  const nodes = ["n1", "n2", "n3"];
  const load = {
    ops,
    nodes,
    records,
    schedule: "",
    droppedArrivals: 0,
    exits: [],
    machine: {},
  };
  const evaluation = evaluateRunNow({ topology: oneGroup(load.nodes), workload, load });
  return explainRun({ ...evaluation, checks }, { durationMs: 4000 }).environment;
}

t.test(
  "an expired certificate is reported once, and does not count against the store",
  async (t) => {
    const expired = "not sent: certificate has expired";

    t.strictSame(environmentOf(["refused", "timeout"]), []);
    t.strictSame(environmentOf(["refused", "refused", expired, expired]), [
      "a certificate had expired by 2.00 s. Give the nodes new certificates.",
    ]);
  },
);

t.test("a node of a broken system that hung before its restart is not a failed heal", async (t) => {
  const blamed = (verdict: string, before: object, after: object) => {
    const kill = { id: "kill-1", fault: "kill", targets: ["n1", "n2"], detail: {}, effect: {} };
    const course = { injectedAt: 1, healedAt: 2, healed: false, skipped: null };
    const records = [{ ...kill, ...course, looks: { before, after } }];
    const checks = [{ checker: "recovery", verdict, summary: "", anomalies: [] }];
    return environmentOf([], records as never, checks as never).length > 0;
  };
  const hung = { n1: "silent", n2: "answers" };

  t.notOk(blamed("invalid", hung, hung));
  t.notOk(blamed("invalid", { answers: hung }, { answers: hung }));
  t.ok(blamed("invalid", hung, { n1: "silent", n2: "refused" }), "n2 responded before");
  t.ok(blamed("valid", hung, hung), "nothing else would report the node");
});
