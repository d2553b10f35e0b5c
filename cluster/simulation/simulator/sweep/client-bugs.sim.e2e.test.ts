import t from "tap";
import { createPlan } from "../sim-plan.ts";
import { loadBuiltIn, registries } from "../testing/shipped-workload.ts";
import { runSeed } from "./run-seed.ts";

// Tests shortened runs of the shipped workloads. Bugs in clients, locks and the single server must be planted in the right
// component, and be detected by generic schedules.

const durationMs = 10_000;
const seedsMax = 12;
const cleanSeeds = 1;

const bugs: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "kvsrv-unreliable": {
    K1: "linearizable",
    K2: "linearizable",
    K3: "linearizable",
    K4: "linearizable",
    K5: "linearizable",
    S1: "answers",
  },
  "kvsrv-lock": { L1: "linearizable", L2: "linearizable", L3: "linearizable" },
  "lease-lock": { M37: "linearizable" },
  "sim-default": { M35: "answers", C3: "answers" },
};

for (const [name, checkerOf] of Object.entries(bugs)) {
  const loaded = loadBuiltIn(name);
  const play = (bug: string | null) => {
    const plan = createPlan({ workload: { ...loaded, durationMs }, bug }, registries);
    return (seed: number) => runSeed(plan, seed).caughtBy;
  };

  t.test(`${name}: no false alarm`, async (t) => {
    const run = play(null);
    for (let seed = 1; seed <= cleanSeeds; seed++) t.same(run(seed), [], `seed ${seed}`);
  });
  for (const [id, checker] of Object.entries(checkerOf)) {
    t.test(`${name}: ${id} is caught`, async (t) => {
      const run = play(id);
      const seeds = Array.from({ length: seedsMax }, (_, at) => at + 1);
      const seed = seeds.find((one) => run(one).includes(checker));
      t.not(seed, undefined, `by ${checker}, seed ${seed}`);
    });
  }
}
