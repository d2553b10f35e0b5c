import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { median } from "../../reports/median.ts";
import { projectRoot } from "../interfaces/project.ts";

// Compares the startup time of informational commands with an idle Node process. They run alternately, so that other load on
// the machine affects all of them equally.

const rounds = 11;
const launcher = join(projectRoot, "cluster/cli/whitewater.mjs");
const commands: Readonly<Record<string, readonly string[]>> = {
  "node -e 0": ["-e", "0"],
  "whitewater --version": [launcher, "--version"],
  "whitewater --help": [launcher, "--help"],
  "whitewater list faults": [launcher, "list", "faults"],
  "whitewater list bugs": [launcher, "list", "bugs"],
  "whitewater list workloads": [launcher, "list", "workloads"],
};

const tookMs = new Map<string, number[]>(Object.keys(commands).map((name) => [name, []]));
for (let round = 0; round <= rounds; round++) {
  for (const [name, args] of Object.entries(commands)) {
    const startMs = performance.now();
    const { status } = spawnSync(process.execPath, args, { stdio: "ignore" });
    if (status !== 0) throw new Error(`${name} exited with code ${status}`);
    // The first round builds what is stale and fills the caches.
    if (round > 0) tookMs.get(name)?.push(performance.now() - startMs);
  }
}
const emptyMs = median(tookMs.get("node -e 0") ?? []);
for (const [name, times] of tookMs) {
  const ms = median(times);
  console.log(
    `${name}: median ${ms.toFixed(0)} ms, ${(ms / emptyMs).toFixed(1)} times as long as an empty Node.js program`,
  );
}
