import t from "tap";
import { oneGroup } from "../../interfaces/topology.ts";
import { loadBuiltIn } from "../../simulation/simulator/testing/shipped-workload.ts";
import { loadOf } from "../run-request.ts";
import { type Step, sequentialHistory } from "../testing/sequential-history.ts";
import { evaluateRun } from "./evaluate-run.ts";
import type { RunEvidence } from "./run-evidence.ts";

const workload = loadBuiltIn("sim-default", { overrides: { nemesis: "none" } });
const transactions = (f: string, count: number): Step[] =>
  Array(count).fill(["txn", [[f, "x", 1]]]);
const load = loadOf(sequentialHistory([...transactions("w", 99), ...transactions("r", 9)]), ["n1"]);
const topology = oneGroup(load.nodes);
const finding = { verdict: "invalid", summary: "", anomalies: [], tookMs: 0 } as const;
const checkHistory: RunEvidence["checkHistory"] = (checks, ops) =>
  checks.map(({ checker }) => ({ ...finding, checker, summary: `${ops.length} lines` }));

t.test("a transaction of reads does not count as a write", async (t) => {
  const { gaps } = await evaluateRun({ workload, topology, load });
  t.match(gaps, [{ code: "too-few-writes", text: /: 99 / }]);
});

t.test("a prefix gets only the checkers that are sound on it", async (t) => {
  const { checks } = await evaluateRun({ workload, topology, load, checkHistory, isPrefix: true });
  t.same(
    checks.map(({ checker }) => checker),
    ["linearizable"],
  );
});

t.test("after a loss of data, neither later lines, nor liveness, nor crashes count", async (t) => {
  const value = { id: "w", fault: "wipe", targets: [], detail: {}, effect: { forgets: ["n1"] } };
  const wipe = {
    index: 0,
    time: 4e6,
    process: "nemesis",
    type: "info",
    f: "inject",
    value,
  } as const;
  const { records } = loadOf([wipe], []);
  const crashes = [{ node: "n1", reason: "panic", atNs: 9e6, isFatal: true }];
  const evidence = { workload, topology, load, checkHistory, crashes };

  const { checks } = await evaluateRun({ ...evidence, load: { ...load, records } });

  t.same(
    checks.map(({ checker, summary }) => `${checker} ${summary}`),
    ["linearizable 4 lines", "answers 4 lines", "stats 4 lines"],
  );
  t.equal((await evaluateRun(evidence)).checks.at(-1)?.checker, "exits");
});

t.test(
  "after a failed heal of a custom fault, only safety and earlier crashes count",
  async (t) => {
    const value = { id: "a.mjs-1", fault: "a.mjs", effect: { impaired: ["n1"] } };
    const { records } = loadOf(
      [{ index: 0, time: 4e6, process: "nemesis", type: "info", f: "inject", value }],
      [],
    );
    const exit = {
      node: "n1",
      reason: "panic",
      isFatal: true,
      cause: "crash" as const,
      blame: "system" as const,
      lastLines: [],
    };
    const withExitAt = (atNs: number) =>
      evaluateRun({
        workload,
        topology,
        checkHistory,
        crashes: [],
        load: { ...load, records, exits: [{ ...exit, atNs }] },
      });

    const { checks, gaps } = await withExitAt(9e6);

    t.same(
      checks.map(({ checker }) => checker),
      ["linearizable", "answers", "stats"],
    );
    t.equal(gaps[0]?.code, "not-healed:a.mjs");
    t.equal((await withExitAt(1e6)).checks.at(-1)?.checker, "exits");
  },
);
