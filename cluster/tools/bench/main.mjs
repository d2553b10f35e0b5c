// `npm run bench -- [NAME [ARGUMENT...]]` runs one benchmark. Without a name, it runs those of real clusters.
import { spawnSync } from "node:child_process";

const source = ["--import=tsx", "--conditions=porcupine-source"];
const hooks = "--import=./.ci/typescript.mjs";
const heap = ["--max-semi-space-size=64", "--min-semi-space-size=64"];
const real = "boot nodes throughput disk redis-cluster application suite kubernetes".split(" ");

/** The arguments of Node.js for each benchmark. */
const benchmarks = new Map([
  ...[
    ...real,
    "start",
    "faults",
    "campaign",
    "openapi",
    "learn",
    "recording",
    "explore",
    "saved-test",
    "first-races",
    "call-proxy",
    "lab",
  ].map((name) => [name, [...source, `cluster/tools/bench/${name}.bench.ts`]]),
  [
    "sim",
    [...heap, "--expose-gc", "--always-sparkplug", "dist/cluster/tools/bench/sim.bench.bundle.js"],
  ],
  ["search", ["--import=tsx", "cluster/tools/bench/search/main.ts"]],
  ["compare-search", ["--import=tsx", "cluster/tools/bench/search/compare.ts"]],
  [
    "black-box",
    [...heap, hooks, "--conditions=porcupine-source", "cluster/tools/bench/black-box/main.ts"],
  ],
  // tsx would add the cost of naming each closure.
  ["requests", [hooks, "--conditions=porcupine-source", "cluster/tools/bench/requests.bench.ts"]],
  ["report", [...source, "reports/bench/report.bench.ts"]],
  ["checker", [...source, "checker/bench/main.ts"]],
]);

const [chosen, ...args] = process.argv.slice(2);
if (chosen !== undefined && !benchmarks.has(chosen)) {
  console.error(
    `usage: npm run bench -- [NAME [ARGUMENT...]]\nnames: ${[...benchmarks.keys()].join(", ")}`,
  );
  process.exit(chosen === "--help" ? 0 : 64);
}
// The benchmark also receives Ctrl-C, and must remove its containers before this process exits.
process.on("SIGINT", () => {});
for (const name of chosen === undefined ? real : [chosen]) {
  const { status } = spawnSync(process.execPath, [...benchmarks.get(name), ...args], {
    stdio: "inherit",
  });
  if (status !== 0) process.exit(status ?? 1);
}
