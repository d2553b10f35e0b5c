import t from "tap";
import { noMessages } from "../nodes/messages.ts";
import { tableOf } from "../operations/table-builder.ts";
import type { RunResult } from "../result.ts";
import { scanTrace } from "../testing/synthetic-inside.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { evidenceOf, missingTraces } from "./missing-evidence.ts";

const files = syntheticRun({ verdict: "invalid", operations: 400 });

t.test("a complete run lacks no evidence", async (t) => {
  t.same(evidenceOf(files), { history: null, inside: [], hasTraces: true });
});

t.test("a truncated history is reported with both counts", async (t) => {
  const table = tableOf(files.ops.slice(0, 100));
  const { history } = evidenceOf({ ...files, table });
  t.match(history, `counts 400 operations, but the history has ${table.size}.`);
  t.match(history, /^The history is truncated/);
});

t.test("missing node files are reported, whether for all nodes or for some", async (t) => {
  const around = { ...files.around, traces: {}, messages: noMessages };
  t.same(evidenceOf({ ...files, logs: {}, around }), {
    history: null,
    hasTraces: false,
    inside: [
      "The traces of all nodes are missing.",
      "The logs of all nodes are missing.",
      "No messages between nodes were recorded around the anomaly.",
    ],
  });
  const { n1: _, ...logs } = files.logs;
  t.same(evidenceOf({ ...files, logs }).inside, ["The log is missing for n1."]);
});

t.test("traces and messages are expected only from a built-in system", async (t) => {
  const around = { ...files.around, traces: {}, messages: noMessages };
  const missingIn = (driver: RunResult["driver"], provenance: RunResult["provenance"]) =>
    evidenceOf({ ...files, result: { ...files.result, driver, provenance }, around }).inside;

  t.same(missingIn("docker", { system: "etcd:v3.5.17" }), [], "a system file in Docker");
  t.same(missingIn("process", { "local processes": "api" }), [], "a local application");
  t.same(missingIn("running", {}), [], "an existing cluster");
  t.equal(missingIn("process", { bundle: "41d0c7e2" }).length, 2);
  t.equal(missingIn("sim", {}).length, 2);
});

t.test("unreadable trace lines are counted, and an empty trace is reported", async (t) => {
  const whole = '{"mono":5,"wall":6,"kind":"role","role":"leader","term":1}';
  const n1 = scanTrace(`${whole}\ngarbage\n{"mono":7,"wall":8,"ki\n\n`, [], 100);
  const traces = { ...files.around.traces, n1, n2: scanTrace("", [], 100) };
  const { inside } = evidenceOf({ ...files, around: { ...files.around, traces } });
  t.same(inside, ["2 of 3 lines of n1's trace could not be read.", "The trace of n2 is empty."]);
});

t.test("a trace counts as missing only if other nodes have traces", async (t) => {
  const nodes = ["n1", "n2", "n3"];
  const start = { mono: 0, kind: "start" };
  t.same(missingTraces(nodes, { n2: [start], n3: [] }), ["n1", "n3"]);
  t.same(missingTraces(nodes, {}), [], "a subject that leaves none");
});
