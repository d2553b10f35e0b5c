import t from "tap";
import { evaluateSimulated, simulateAndCheck } from "../check-simulated.ts";
import { createPlan, type SimPlan } from "../sim-plan.ts";
import { loadBuiltIn, registries } from "../testing/shipped-workload.ts";
import { runSeed } from "./run-seed.ts";
import { run, schedules } from "./testing/replay.ts";

// Under the schedule `beyond`, nodes silently lose durable data, after which no response counts as wrong. Under `safety-only`,
// they know what they lost, so they may stop serving but must never respond incorrectly.

function planOf(nemesis: string): SimPlan {
  const workload = loadBuiltIn("sim-default", { overrides: { nemesis } });
  return createPlan({ workload, bug: null }, registries);
}

const plan = planOf("beyond");

function play(seed: number, of: SimPlan = plan) {
  const { simulated, judged } = simulateAndCheck(of, seed);
  return { simulated, checks: judged.checks, judged };
}

t.test("a run checks only responses from before a data loss, and reports that", async (t) => {
  const seed = 4;
  const { simulated, checks, judged } = play(seed);
  const { verdict, sentence, operations } = judged;

  t.equal(verdict, "valid");
  const [, until = ""] = sentence.match(/Responses after (\d+\.\d\d) s were not checked/) ?? [];
  const wiped = simulated.load.records.filter(({ effect }) => (effect.forgets ?? []).length > 0);
  const firstNs = Math.min(...wiped.map(({ injectedAt }) => injectedAt ?? Infinity));
  t.equal(until, (firstNs / 1e9).toFixed(2));
  t.match(
    checks.find(({ checker }) => checker === "raft-invariants")?.summary,
    `before ${(firstNs / 1e9).toFixed(3)} s`,
  );

  const { opsChecked } = runSeed(plan, seed);
  const all = operations.ok + operations.fail + operations.info;
  t.ok(opsChecked > 0 && opsChecked < all, `${opsChecked} of ${all}`);
});

t.test("a run that had proved nothing before a node lost data is vacuous", async (t) => {
  const { verdict, vacuousCodes } = play(12).judged;

  t.equal(verdict, "vacuous");
  t.ok(vacuousCodes?.includes("too-few-writes"));
});

t.test("a cluster that lost a majority may be unavailable, but must stay safe", async (t) => {
  const safetyOnly = planOf("safety-only");
  let lostCount = 0;
  for (let seed = 1; seed <= 4; seed++) {
    const { simulated, checks, judged } = play(seed, safetyOnly);
    const { records, ops } = simulated.load;
    const injected = records.filter(({ injectedAt }) => injectedAt !== null);
    const lost = new Set(injected.flatMap(({ effect }) => effect.retired ?? []));
    if (lost.size < 3) continue;
    lostCount += 1;

    const asked = checks.map(({ checker }) => checker);
    t.same(asked, ["linearizable", "answers", "stats", "raft-invariants"], `seed ${seed}`);
    t.equal(evaluateSimulated(safetyOnly, simulated).run.ops.length, ops.length, "to the end");
    t.not(judged.verdict, "invalid");
  }
  t.ok(lostCount > 0, `a majority was lost in ${lostCount} of 4 runs`);
});

t.test("the replay of such a run passes too, although its schedule names no limits", async (t) => {
  const { schedule } = run({ seed: 4, schedule: schedules.get("beyond") }).load;
  t.match(schedule, "fault: wipe");
  t.same(run({ seed: 4, schedule }).vacuousCodes(), []);
});
