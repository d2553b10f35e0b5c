import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { Program } from "../../interfaces/deployment.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { planRun } from "../planning/plan-run.ts";
import { runLifecycle } from "./run-lifecycle.ts";

// Tests for nodes that exit before the cluster is up, on the process driver.

const text = `
name: tiny
system: raft-kv
nodes: 3
duration: 5s
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 20 }]
`;

const registries = await loadRegistries();

/** Runs a program that executes `start` on startup. */
async function runOf(t: Test, start: string): Promise<{ runDir: string; result: RunResult }> {
  const program = `export const program = { rules: {}, start(env) { ${start} } };`;
  const folder = t.testdir({ "program.mjs": program, run: {} });
  const [programFile, runDir] = [join(folder, "program.mjs"), join(folder, "run")];
  const file = "tiny.yaml";
  const workload = loadWorkload({ file, text, registries });
  const plan = planRun({
    workload,
    source: file,
    flags: {},
    registries,
    driver: processDriver(),
    seed: 1,
  });
  const never = new AbortController().signal;
  const result = await runLifecycle({
    ...plan,
    system: {
      ...plan.system,
      deployment: { ...(plan.system.deployment as Program), programFile },
    },
    runDir,
    drainSignal: never,
    abortSignal: never,
    onProgress: () => undefined,
    onViolation: () => undefined,
  });
  return { runDir, result };
}

t.test("a program that throws while it starts is a finding", async (t) => {
  const hole = "throw new RangeError('the snapshot ends before the log begins')";
  const { runDir, result } = await runOf(t, `env.log("starts"); if (env.node === "n2") ${hole}`);

  t.match(result, { verdict: "invalid", environment: [], operations: { ok: 0 } });
  t.match(
    result.sentence,
    /n2 crashed during startup: RangeError: the snapshot ends before the log begins/,
  );
  const [exits] = result.checks.filter(({ checker }) => checker === "exits");
  t.match(exits?.anomalies, [{ kind: "gave-up", nodes: ["n2"] }]);
  t.match(readFileSync(join(runDir, "report.md"), "utf8"), /^## .*\bn2\b/m);
  t.match(readFileSync(join(runDir, "logs", "n2.log"), "utf8"), "RangeError");
});

t.test("a program that calls `fatal` while it starts is a finding", async (t) => {
  const { result } = await runOf(t, `env.fatal("the log has a hole at index 7")`);
  t.equal(result.verdict, "invalid");
  t.match(result.sentence, /crashed during startup: the log has a hole at index 7/);
});

t.test("a node that the host kills during startup fails the run", async (t) => {
  const cases = {
    "a port that is taken": `env.fatal("cannot listen: listen EADDRINUSE: address already in use")`,
    "a kill from outside": "process.kill(process.pid, 'SIGKILL')",
    "a missing file of the program": "require(['/nowhere/at-all.js'][0])",
    "a status that says it never ran": "process.exit(127)",
  };
  for (const [name, start] of Object.entries(cases)) {
    await t.rejects(
      runOf(t, start),
      { code: "E_NODE_EXITED", message: /^n\d failed to start/ },
      name,
    );
  }
});
