import t, { type Test } from "tap";
import type { RunResult } from "../../../../reports/result.ts";
import { readAnomalyTimes } from "../failure.ts";
import { systematicFaults } from "./fault-candidates.ts";

const kind = "store, lost write";
const append = { process: 0, f: "append", key: "k", value: "v" };
const read = { process: 1, f: "read", key: "k" };
const history = [
  { whitewater: 1, run: "r", seed: 1, subject: "store", model: "append-list" },
  { index: 0, time: 12e9, type: "invoke", ...append },
  { index: 1, time: 12.1e9, type: "ok", ...append },
  { index: 2, time: 61e9, type: "invoke", ...read },
  { index: 3, time: 61.1e9, type: "ok", ...read, value: [] },
];
const faults = [2, 10, 30, 55].map((second) => ({
  ...{ id: `at-${second}s`, fault: "pause", targets: ["n1"], detail: {}, effective: true },
  ...{ injectedAt: second * 1e9, healedAt: (second + 4) * 1e9 },
}));

/** The fault that `shrink` tries first. The anomaly has no core, like a loss that the checker reports after another anomaly. */
async function closestTo(t: Test, anomaly: object) {
  const runDir = t.testdir({
    "history.jsonl": history.map((line) => `${JSON.stringify(line)}\n`).join(""),
  });
  const anomalies = [{ kind: "lost-write", operation: 2, related: [0], ...anomaly }];
  const result = {
    ...{ subject: "store", bug: null, driver: "docker", nodes: ["n1", "n2", "n3"], faults },
    checks: [{ checker: "linearizable", verdict: "invalid", anomalies, stats: {} }],
  } as unknown as RunResult;
  const times = await readAnomalyTimes(runDir, result, kind);
  const run = { workload: {}, seed: 1, result, loadMs: 60_000, ...times };
  const [, closest] = systematicFaults(run);
  return closest?.change;
}

t.test("a write that only a final read lacks points to the fault during that write", async (t) => {
  t.equal(await closestTo(t, {}), "only at-10s");
});

t.test("an anomaly without other operations points to the last fault before it", async (t) => {
  t.equal(await closestTo(t, { related: [] }), "only at-55s");
});

t.test("the first operation of a core is a better clue than the related ones", async (t) => {
  t.equal(await closestTo(t, { core: [{ callTime: 31e9 }] }), "only at-30s");
});
