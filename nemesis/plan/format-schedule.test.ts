import t from "tap";
import { loadRegistries } from "../../cluster/simulation/registry/registry.ts";
import { loadWorkload } from "../../workloads/src/reader/load-workload.ts";
import type { FaultRecord } from "../verdict/fault-records.ts";
import { formatSchedule, scriptOf } from "./format-schedule.ts";
import type { ScriptStep } from "./nemesis-spec.ts";

const registries = await loadRegistries();

const record: FaultRecord = {
  id: "partition-1",
  fault: "partition",
  targets: ["n1"],
  detail: { shape: "isolate" },
  effect: { cut: [{ from: "n1", to: "n2" }] },
  injectedAt: 4_000_400_001,
  healDueAt: 9_250_000_000,
  healBeganAt: 9_300_000_000,
  healedAt: 9_300_000_000,
  effective: true,
  healed: true,
  evidence: "seen",
  looks: {},
  skipped: null,
};
const instance = { targets: ["n1"], detail: {}, effect: { down: ["n1"] } };
const skewed = {
  targets: ["n2"],
  detail: { n2: { offsetMs: -90_000, rate: 0.517 } },
  effect: { skewed: [{ node: "n2", setting: { offsetMs: -90_000, rate: 0.517 } }] },
};

/** Loads a workload that has this text as its `nemesis` value. */
function loadScript(text: string): readonly ScriptStep[] | undefined {
  const indented = text.replaceAll(/^/gm, "  ");
  const workload = `name: w
system: raft-kv
duration: 60s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
nemesis:
${indented}`;
  return loadWorkload({ file: "w.yaml", text: workload, registries }).nemesis.script;
}

t.test("a script lists each injection and the time its heal was due, in time order", async (t) => {
  const late = { ...record, id: "kill-1", fault: "kill", injectedAt: 5e9, healDueAt: null };
  const skipped = { ...record, id: "pause-1", injectedAt: null, skipped: "no leader known" };
  const { targets, detail, effect } = record;

  t.same(scriptOf([skipped, late, record]), [
    {
      atMs: 4000.400001,
      action: "inject",
      id: "partition-1",
      fault: "partition",
      instance: { targets, detail, effect },
    },
    {
      atMs: 5000,
      action: "inject",
      id: "kill-1",
      fault: "kill",
      instance: { targets, detail, effect },
    },
    { atMs: 9250, action: "heal", id: "partition-1" },
  ]);
});

t.test("schedule.yaml loads as a workload's nemesis with the same meaning", async (t) => {
  const script: ScriptStep[] = [
    ...scriptOf([record]),
    { atMs: 10_000, action: "inject", id: "kill-1", fault: "kill", instance },
    { atMs: 10_001, action: "inject", id: "clock-1", fault: "clock", instance: skewed },
    { atMs: 12_345, action: "heal", id: "kill-1" },
  ];
  t.same(loadScript(formatSchedule(script, {})), script);
  t.match(
    formatSchedule(script, { swarm: true }),
    /^swarm: true$/m,
    "what decides the world is kept",
  );
});
