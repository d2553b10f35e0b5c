import { spawnSync } from "node:child_process";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { median } from "../../../reports/median.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { firstSteps, timeFirstSteps } from "./first-steps.ts";

// Compares the startup time of short commands with an idle Node process, or a new user's first steps with those in
// another checkout. They run alternately, so that other load on the machine affects all of them equally.

const launcher = join(projectRoot, "cluster/cli/whitewater.mjs");
const commands: Readonly<Record<string, readonly string[]>> = {
  "node -e 0": ["-e", "0"],
  "whitewater --version": [launcher, "--version"],
  "whitewater --help": [launcher, "--help"],
  "whitewater list faults": [launcher, "list", "faults"],
  "whitewater list bugs": [launcher, "list", "bugs"],
  "whitewater list workloads": [launcher, "list", "workloads"],
  "whitewater validate": [launcher, "validate", join(projectRoot, "workloads/quickstart.yaml")],
  "whitewater check": [launcher, "check", "-", "--model", "register"],
};
/** The standard input of `check`. */
const history = `{"type":"invoke","f":"write","process":0,"value":1}
{"type":"ok","f":"write","process":0,"value":1}
{"type":"invoke","f":"read","process":1}
{"type":"ok","f":"read","process":1,"value":1}
`;

const { values, positionals } = parseArgs({
  options: { baseline: { type: "string" }, rounds: { type: "string" } },
  allowPositionals: true,
});
const rounds = Number(values.rounds ?? (values.baseline ? 3 : 11));
const known = values.baseline ? Object.keys(firstSteps) : [];
if (!Number.isInteger(rounds) || rounds < 1 || positionals.some((row) => !known.includes(row))) {
  console.error("usage: npm run bench -- start [--rounds N] [--baseline DIR [ci] [demo] [start]]");
  process.exit(64);
}
if (values.baseline)
  await compareWith(values.baseline, positionals.length > 0 ? positionals : known);
else compareWithNode();

async function compareWith(baseline: string, rows: readonly string[]): Promise<void> {
  const folders = [resolve(baseline), projectRoot];
  const sides = folders.map((folder) => ({ folder, times: [] as Record<string, number>[] }));
  // Ctrl-C also reaches the running step. This process stays to clean up.
  const interrupt = new AbortController();
  process.on("SIGINT", () => interrupt.abort());
  for (let round = 1; round <= rounds; round++) {
    for (const { folder, times } of sides) {
      times.push(await timeFirstSteps(folder, rows, interrupt.signal));
      console.error(`round ${round} of ${rounds}, ${folder}, in ms:`, times.at(-1));
    }
  }
  for (const row of rows) {
    const [before = 0, now = 0] = sides.map(({ times }) => median(times.map((ms) => ms[row] ?? 0)));
    console.log(`${row}: median ${now} ms, ${(now / before).toFixed(2)} of ${before} ms`);
  }
}

function compareWithNode(): void {
  const tookMs = new Map<string, number[]>(Object.keys(commands).map((name) => [name, []]));
  for (let round = 0; round <= rounds; round++) {
    for (const [name, args] of Object.entries(commands)) {
      const startMs = performance.now();
      const { status } = spawnSync(process.execPath, args, { input: history });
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
}
