import t from "tap";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { evaluateSimulated } from "../check-simulated.ts";
import { createPlan, drawSimulation } from "../sim-plan.ts";
import { simulate } from "../simulate.ts";

// Three of the five nodes are voters. The other two wait to become members, and nothing is required of them.

const text = `name: voters
system: raft-kv
nodes: 5
options: { initialVoters: 3, heartbeatMs: 50, electionTimeoutMinMs: 300, electionTimeoutMaxMs: 700 }
duration: 12s
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
nemesis:
  quiet: { first: 1s, last: 3s }
  faults:
    - { fault: kill, nodes: majority, every: 4s, for: 1500ms }
after: { settle: 500ms }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: recovery, within: 3s }
  - { checker: liveness, within: 5s }
`;

const registries = await loadRegistries();
const workload = loadWorkload({ file: "voters.yaml", text, registries });
const plan = createPlan({ workload, bug: null }, registries);

for (const seed of [1, 2, 3, 4]) {
  t.test(`seed ${seed}: majorities count only voters`, async (t) => {
    const how = { onProgress: () => undefined };
    const simulated = simulate(drawSimulation(plan, seed, how));
    const { ops, records } = simulated.load;
    const killed = records.flatMap(({ injectedAt, targets }) =>
      injectedAt === null ? [] : [targets],
    );

    t.ok(killed.length > 0);
    for (const targets of killed) {
      t.equal(targets.length, 2);
      t.notOk(targets.includes("n4") || targets.includes("n5"), `${targets}`);
    }
    const quorums = ops.filter(({ process, f }) => process === "nemesis" && f === "quorum");
    t.ok(quorums.length >= 2 * killed.length, "two of three voters are a majority that is gone");
    const verdicts = evaluateSimulated(plan, simulated).checks.map(
      ({ checker, verdict, summary }) => {
        return { checker, verdict, summary };
      },
    );
    for (const { checker, verdict, summary } of verdicts) {
      t.equal(verdict, "valid", `${checker}: ${summary}`);
    }
  });
}
