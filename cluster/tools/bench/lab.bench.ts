import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildGo } from "../../simulation/guests/wasi/build-go.ts";
import { compileProgram } from "../../simulation/guests/wasi/compile-program.ts";
import { selectTests } from "../../simulation/labs/seeds/find-tests.ts";
import { judgeTest } from "../../simulation/labs/seeds/judge-test.ts";
import { runTest } from "../../simulation/labs/seeds/run-test.ts";

// Compares the CPU time of a lab's tests with seed 1 and with `go test`, without the builds. Arguments: the folder with the
// tests, and a pattern for their names. Use an idle machine, because a real retry loop takes as much CPU as it can get.

const [lab, run = "."] = process.argv.slice(2);
assert(lab !== undefined, "pass a lab's folder, such as 6.5840/src/kvraft1");
const program = compileProgram(lab, await buildGo(lab, "wasi-tests"));
const job = { env: {}, seed: "", timeoutMs: 600_000 };
const folder = mkdtempSync(join(tmpdir(), "whitewater-bench-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const native = join(folder, "tests");
execFileSync("go", ["test", "-c", "-vet=off", "-o", native], { cwd: lab });

for (const test of selectTests(runTest(program, { ...job, args: ["-test.list=."] }), { run })) {
  const args = ["-test.v", "-test.timeout=5m", `-test.run=^${test}$`];
  const timed = 'TIMEFORMAT="%U %S"; time "$@" &>/dev/null';
  const real = spawnSync("bash", ["-c", timed, "bash", native, ...args], { cwd: folder });
  const parts = String(real.stderr).split(" ");
  const realSeconds = parts.reduce((sum, part) => sum + Number(part), 0);
  const before = process.cpuUsage();
  const { verdict } = judgeTest(test, runTest(program, { ...job, args, seed: `1/${test}` }));
  const { user, system } = process.cpuUsage(before);
  const seconds = (user + system) / 1e6;
  console.log(
    `${test}: go test ${real.status === 0 ? "passed" : "failed"} in ${realSeconds.toFixed(1)} CPU s, ` +
      `${verdict} in ${seconds.toFixed(1)} CPU s, ratio ${(seconds / realSeconds).toFixed(1)} (at most 5)`,
  );
}
