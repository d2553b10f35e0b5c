import t from "tap";
import type { ProgramSystem } from "../../../interfaces/system.ts";
import { failedCheckers } from "../../../run/execute/sim-summary.ts";
import { builtInSystems, planDefaultRun, planSearch, type Settings } from "./plan.ts";
import { searchVirtually } from "./search.ts";
import { evaluateVirtual, runVirtually } from "./virtual-run.ts";

async function runDefault(system: string, id?: string, settings?: Settings) {
  const builtIn = builtInSystems.find(({ name }) => name === system);
  if (builtIn === undefined) throw new RangeError(`no built-in system ${system}`);
  const plan = await planDefaultRun(builtIn, 1, settings);
  const bug = builtIn.bugs.find((one) => one.id === id) ?? null;
  const run = runVirtually(plan, { builtIn, bug });
  return { plan, load: run.load, ...(await evaluateVirtual(plan, run)) };
}

for (const { name } of builtInSystems) {
  t.test(
    `the default run of the correct ${name} raises no false alarm, on the terms of a real cluster`,
    async (t) => {
      const { plan, verdict } = await runDefault(name);

      t.not(verdict, "invalid");
      t.equal(plan.terms.isRealCluster, true);
      t.same(plan.skippedFaults, []);
    },
  );
}

t.test("a bug that clients see stops the run early", async (t) => {
  const { checks, load } = await runDefault("raft-kv", "M20");

  t.same(failedCheckers(checks), ["linearizable"]);
  t.ok(load.stoppedEarly);
});

t.test("a bug that only the traces show is not found", async (t) => {
  t.not((await runDefault("raft-kv", "M3")).verdict, "invalid");
});

t.test(
  "a variant sets the options of the nodes, and the default variant changes none",
  async (t) => {
    for (const builtIn of builtInSystems) {
      const { options } = (await planDefaultRun(builtIn, 1)).workload;
      for (const [name, schema] of Object.entries(builtIn.options))
        t.equal(options[name], schema.default, `${builtIn.name}: ${name}`);
    }
    const { plan } = await runDefault("raft-kv", "M20", { variant: "leaseReads=true,nodes=5" });

    t.match(plan.workload, { nodes: 5, options: { leaseReads: true } });
  },
);

t.test("the search finds bugs that need another variant or a script", async (t) => {
  const builtIn = builtInSystems.find(({ name }) => name === "raft-kv") as ProgramSystem;
  const planBoot = await planSearch(builtIn);
  // This shows that the bugs are within reach. `npm run bench -- black-box` measures how soon they are found.
  const settings = { budgetMs: 3_600_000, firstSeed: 1 } as const;

  for (const id of ["M33", "M8", "M17"]) {
    const bug = builtIn.bugs.find((one) => one.id === id) ?? null;
    const found = await searchVirtually(planBoot, { builtIn, bug }, settings);
    t.match(found, { caughtBy: ["linearizable"] }, id);
  }
});

t.test("the search finds a follower that never serves again", async (t) => {
  const builtIn = builtInSystems.find(({ name }) => name === "raft-kv") as ProgramSystem;
  const planted = { builtIn, bug: builtIn.bugs.find(({ id }) => id === "M53") ?? null };
  const settings = { budgetMs: 1_800_000, firstSeed: 1 };

  t.ok(await searchVirtually(await planSearch(builtIn), planted, settings));
});

t.test("with `maintenance`, the search finds bugs of membership and of transfers", async (t) => {
  const builtIn = builtInSystems.find(({ name }) => name === "raft-kv") as ProgramSystem;
  const planBoot = await planSearch(builtIn, "raft-kv-maintenance");
  const settings = { budgetMs: 5_400_000, firstSeed: 1 } as const;

  for (const id of ["M46", "M47", "M51"]) {
    const bug = builtIn.bugs.find((one) => one.id === id) ?? null;
    t.ok(await searchVirtually(planBoot, { builtIn, bug }, settings), id);
  }
});
