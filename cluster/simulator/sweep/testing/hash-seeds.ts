import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { loadWorkload } from "../../../../workloads/reader/load-workload.ts";
import { projectRoot } from "../../../interfaces/project.ts";
import { loadRegistries } from "../../../registry/registry.ts";
import { historyLines } from "../../compare-runs.ts";
import { createPlan, drawSimulation } from "../../sim-plan.ts";
import { simulate } from "../../simulate.ts";
import { memoryOutput } from "../../testing/memory-output.ts";

// Prints one line for each seed FROM..TO: a hash of its history and of all its traces.

const [from = 0, to = 0] = process.argv.slice(2).map(Number);
const registries = await loadRegistries();
const file = join(projectRoot, "workloads", "sim-default.yaml");
const workload = loadWorkload({
  file,
  text: readFileSync(file, "utf8"),
  registries,
  overrides: { duration: "5s" },
});
const plan = createPlan({ workload, bug: null }, registries);
for (let seed = from; seed <= to; seed++) {
  const output = memoryOutput();
  const how = { output, onProgress: () => undefined };
  const run = simulate(drawSimulation(plan, seed, how));
  const hash = createHash("sha256");
  for (const line of historyLines(run)) hash.update(line);
  for (const node of run.load.nodes) {
    for (const line of output.traces.get(node) ?? []) hash.update(line);
  }
  process.stdout.write(`${seed} ${run.load.ops.length} ${hash.digest("hex")}\n`);
}
