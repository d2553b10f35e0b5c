import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import type { Driver } from "../../interfaces/control.ts";
import type { ProcessExit } from "../../interfaces/exits.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { planRun, type RunPlan } from "../planning/plan-run.ts";
import { runLifecycle } from "./run-lifecycle.ts";

/** The load is longer than any test may take. */
const text = `
name: long
system: raft-kv
nodes: 3
duration: 1h
rate: 50/s
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
check: [{ checker: linearizable, model: versioned-kv }, { checker: liveness }]
`;

async function play(
  text: string,
  driver: Driver,
  runDir: string,
  onProgress: (line: string) => void = () => undefined,
  change: (plan: RunPlan) => object = () => ({}),
): Promise<RunResult> {
  const registries = await loadRegistries();
  const workload = loadWorkload({ file: "long.yaml", text, registries });
  const never = new AbortController().signal;
  const plan = planRun({ workload, source: "long.yaml", flags: {}, registries, driver, seed: 1 });
  return await runLifecycle({
    ...plan,
    runDir,
    drainSignal: never,
    abortSignal: never,
    onProgress,
    onViolation: () => undefined,
    ...change(plan),
  });
}

/** A process driver that sends `signal` to `nodes` as soon as the load starts. */
function signalling(runDir: string, nodes: readonly string[], signal: string): Driver {
  const real = processDriver();
  return {
    ...real,
    async boot(options) {
      const cluster = await real.boot(options);
      const timer = setInterval(() => {
        if (!existsSync(join(runDir, "history.jsonl"))) return;
        clearInterval(timer);
        for (const node of nodes) process.kill(Number(cluster.pids().get(node)), signal);
      }, 100);
      return cluster;
    },
  };
}

t.test("the load ends with a finding when all nodes have crashed", async (t) => {
  const runDir = t.testdir({});
  const output: string[] = [];
  const driver = signalling(runDir, ["n1", "n2", "n3"], "SIGUSR2");
  const result = await play(text, driver, runDir, (line) => output.push(line));

  t.match(result, { verdict: "invalid", sentence: /n\d crashed/ });
  t.strictSame(result.environment, []);
  t.equal(output.filter((line) => line.includes("all nodes have exited")).length, 1);
});

t.test(
  "a node that the host kills ends the load, and does not count against the store",
  async (t) => {
    const runDir = t.testdir({});
    const result = await play(text, signalling(runDir, ["n1"], "SIGKILL"), runDir);

    t.match(result.environment, [/n1 was killed by the host/]);
    t.not(result.verdict, "invalid");
    t.ok(result.loadMs && result.loadMs < result.durationMs, "the load's time excludes the boot");
  },
);

t.test("unreachable nodes are reported once, and a failed heal is not retried", async (t) => {
  const runDir = t.testdir({});
  const real = processDriver();
  const lost: ProcessExit = {
    node: "n1",
    reason: "the engine is mute",
    atNs: 0,
    lastLines: [],
    isFatal: false,
    lost: "runtime",
  };
  let resumeCount = 0;
  const driver: Driver = {
    ...real,
    async boot(options) {
      const cluster = await real.boot(options);
      const hasFault = (): boolean => {
        const file = join(runDir, "history.jsonl");
        return existsSync(file) && readFileSync(file, "utf8").includes('"injected"');
      };
      return {
        ...cluster,
        control: {
          ...cluster.control,
          resume: (_node, done) => {
            resumeCount += 1;
            done(new Error("no answer"));
          },
        },
        unexpectedExits: () => (hasFault() ? [lost, { ...lost, node: "n2" }] : []),
      };
    },
  };
  const nemesis =
    "nemesis: { faults: [{ fault: pause, nodes: random, every: 200ms, for: 30m }], quiet: { first: 0s } }\n";

  const output: string[] = [];
  const result = await play(text + nemesis, driver, runDir, (line) => output.push(line));

  for (const lines of [output, result.environment]) {
    t.equal(lines.filter((line) => line.includes("the engine is mute")).length, 1);
  }
  t.equal(resumeCount, 1);
});

t.test("a missing dependency excuses an exit in the last moment of a run", async (t) => {
  const runDir = t.testdir({});
  const [real, drain] = [processDriver(), new AbortController()];
  const driver: Driver = {
    ...real,
    async boot(options) {
      const exits = [{ node: "n1", reason: "ECONNREFUSED", isFatal: false, lastLines: [] }];
      let atNs = 0;
      function unexpectedExits(): ProcessExit[] {
        const file = join(runDir, "history.jsonl");
        const history = existsSync(file) ? readFileSync(file, "utf8") : "";
        if (!history.includes('"injected"')) return [];
        atNs ||= Number(process.hrtime.bigint()) - options.originNs;
        drain.abort();
        return history.includes('"judge"') ? exits.splice(0).map((one) => ({ ...one, atNs })) : [];
      }
      return { ...(await real.boot(options)), unexpectedExits };
    },
  };
  const nemesis =
    "nemesis: { sequential: true, faults: [{ fault: pause, nodes: [n2], for: 1m, outage: allowed }], quiet: { first: 0s } }";
  const roles = { api: ["n1", "n3"], db: ["n2"] };

  const result = await play(text + nemesis, driver, runDir, undefined, ({ terms }) => ({
    terms: { ...terms, topology: { ...terms.topology, roles } },
    drainSignal: drain.signal,
  }));

  t.not(result.verdict, "invalid");
  t.equal(result.provenance["ended by themselves, started again"], "n1 1 times");
});
