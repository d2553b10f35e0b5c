import t from "tap";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { Raft } from "../built-in/raft/core/raft-state.ts";
import { program, type Rules } from "../built-in/raft-kv/program.ts";
import { simulateAndCheck } from "./check-simulated.ts";
import { createPlan } from "./sim-plan.ts";
import { registries } from "./testing/shipped-workload.ts";

// n1 and n2 are down until the load ends. With this seed, they are the core.
const seed = 1;

function livenessOf(heal: string, rules: Rules): unknown {
  const text = `name: alone
system: raft-kv
nodes: 3
model: versioned-kv
options: { heartbeatMs: 50, electionTimeoutMinMs: 300, electionTimeoutMaxMs: 700 }
duration: 2s
rate: 20/s
keys: { count: 1 }
operations: [{ f: put, value: unique, version: latest }]
nemesis:
  script: [{ at: 1s, action: inject, id: down, fault: kill, instance: { targets: [n1, n2] } }]
after: { settle: 2s }
check: [{ checker: liveness, within: 3s, heal: ${heal} }]
`;
  const workload = loadWorkload({ file: "alone.yaml", text, registries });
  const plan = createPlan({ workload, bug: null }, registries);
  const { judged } = simulateAndCheck({ ...plan, program: { ...plan.program, rules } }, seed);
  const [check] = judged.checks;
  return `${check?.verdict}: ${check?.summary}`;
}

t.test("heal: majority finds a state that only a node outside the core can repair", async (t) => {
  // After a restart, a node starts no election until it has heard from a leader.
  const mayRun = ({ startedMs, leaderHeardMs }: Raft): boolean =>
    startedMs < 1000 || Number.isFinite(leaderHeardMs);
  const timid = { ...program.rules, raft: { ...program.rules.raft, mayRun } };

  t.match(livenessOf("all", timid), /^valid/);
  t.match(livenessOf("majority", timid), /^invalid.*n3 was cut off from them when the load ended/);
  t.match(livenessOf("majority", program.rules), /^valid: n1, n2 alone caught up/);
});
