import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import { openHost } from "../../simulation/maelstrom/host.ts";
import { loadOf } from "../../simulation/maelstrom/workloads.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { createPlan } from "../../simulation/simulator/sim-plan.ts";
import { runSeed } from "../../simulation/simulator/sweep/run-seed.ts";

/** Virtual seconds per CPU second of a program under `broadcast`, with warm-up and checks. */
export async function programSpeed(
  bin: string,
  nodes: number,
  runs: number,
  rate = "10/s",
): Promise<number> {
  const builtIn = await loadRegistries();
  const folder = await mkdtemp(join(tmpdir(), "whitewater-bench-"));
  const file = join(folder, "system.yaml");
  await writeFile(file, JSON.stringify({ system: "bench", bin, workload: "broadcast" }));
  const hosted = hostedOf(builtIn.readProgram(file).system);
  await rm(folder, { recursive: true });
  const prepared = await hosted?.prepare();
  assert(prepared?.isRealTime === false, "the program runs only as real processes");
  const { system, host } = openHost(prepared);
  const registries = { ...builtIn, systems: new Map([[system.name, system]]) };
  const load = loadOf("broadcast", { nodes, clients: nodes, latencyMs: 0 });
  const value = { name: "bench", system: "bench", duration: "20s", rate, ...load };
  const workload = loadWorkload({ file, text: "", value, registries });
  const plan = { ...createPlan({ workload, bug: null }, registries), host };
  const measure = (): number => {
    const before = process.cpuUsage();
    let virtualNs = 0;
    for (let seed = 1; seed <= runs; seed++) {
      const { verdict, sentence, stats } = runSeed(plan, seed);
      assert.equal(verdict, "valid", sentence);
      virtualNs += stats.virtualNs;
    }
    const { user, system } = process.cpuUsage(before);
    return Math.round(virtualNs / 100 / (user + system)) / 10;
  };
  // A JavaScript program cannot run inside a microtask.
  return new Promise((resolve) => setImmediate(() => resolve(measure())));
}
