import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse } from "yaml";
import { type CallModule, customFault } from "../../../../nemesis/custom-fault.ts";
import { beginRun, entry, faults, type Run } from "../../../../nemesis/testing/begin-run.ts";
import { expectationsOf } from "../../../../nemesis/verdict/survivable.ts";
import { faultFilesIn } from "../../../../workloads/src/fault-files.ts";
import { formatWorkload } from "../../../../workloads/src/reader/convert-workload.ts";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import type { Failure } from "../../../campaign/diagnose/failure.ts";
import { storedTrial } from "../../../campaign/diagnose/run-candidate.ts";
import type { Exec } from "../../../interfaces/control.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { loadRegistries } from "../../../simulation/registry/registry.ts";
import { simDriver } from "../../../simulation/simulator/driver/driver.ts";
import { isTrustedRun } from "../../../systems/archive/trusted-runs.ts";
import { keepFaults, trustChecks } from "../../custom-code/keep-checks.ts";
import { runCustomFault } from "../../custom-code/run-custom-fault.ts";
import { planRun } from "../../planning/plan-run.ts";
import { scheduleWithCopies, withCopies, withCustomFaults } from "./custom-faults.ts";

const code = `export const inject = ({ nodes, exec }) => Promise.all(nodes.map((node) => exec(node, ["echo", 1])));
export function verify() { return "yes"; }
function heal({ exec }) { exec("n1", ["sleep"]); }
export { heal };`;
const folder = t.testdir({
  "own.mjs": code,
  "half.mjs": code.replace("export { heal };", ""),
  "typo.mjs": code.replace("export function", "export functoin"),
  "open.mjs": `${code}\n{`,
  "common.cjs": "module.exports = { mode: 0755 };",
  other: { "own.mjs": code },
});
process.env["XDG_STATE_HOME"] = join(folder, "state");
// The test runner's loaders would slow down every child.
process.env["NODE_OPTIONS"] = "";
const registries = await loadRegistries();

const head =
  "name: own\nsystem: raft-kv\noperations: [{ f: get }]\ncheck: [{ checker: linearizable, model: versioned-kv }]\n";
const load = (text: string, at = folder) =>
  loadWorkload({ file: join(at, "workload.yaml"), text, registries });
const withFaults = (...files: string[]) =>
  load(
    `${head}nemesis:\n  faults:${files.map((file) => `\n    - { fault: ${file}, for: 1s }`).join("")}`,
  );

/** The faults, with a module that is correct except for `flaw`. */
function faultsWith(flaw: string) {
  let calls = 0;
  let isActive = flaw === "always active";
  const call: CallModule = (name, { state }, { clock, status }, done) =>
    status("n1", ({ kind }) => {
      if (flaw === name || kind !== "answers") return done(new Error(`${name}() failed`));
      if (flaw === "busy once" && ++calls === 1) return done(new Error("timed out"));
      if (name === "inject") isActive = flaw !== "no effect";
      if (name === "heal" && state === "saved") isActive = flaw === "stays";
      clock.setTimer(50, () => done(null, name === "verify" ? isActive : "saved"));
    });
  return new Map([...faults, ["own.mjs", customFault("own.mjs", call)]]);
}

/** Runs one instance in virtual time. */
function runWith(flaw: string, ...others: ReturnType<typeof entry>[]) {
  const known = faultsWith(flaw);
  const own = { ...entry("own.mjs", { nodes: "n1" }, [1e6, 2000]), atMs: 1000 };
  const run = beginRun({ faults: [own, ...others] }, { known, durationMs: 60_000 });
  const records = run.finish();
  const { liveness } = expectationsOf(oneGroup(run.cluster.control.nodes), records);
  return { ...records[0], liveness, schedule: run.nemesis.schedule() };
}

t.test(
  "only a verified fault counts, and service is owed only after a verified heal",
  async (t) => {
    const outcomes = {
      none: { effective: true, liveness: true },
      "busy once": { effective: true, liveness: true },
      "no effect": { effective: false, liveness: true },
      "always active": { effective: false, liveness: true },
      inject: { effective: false, liveness: true, evidence: "inject() failed" },
      verify: { effective: false, liveness: false, evidence: "verify() failed" },
      heal: { healed: false, liveness: false, evidence: "heal() failed" },
      stays: { healed: false, liveness: false, evidence: "own.mjs: verify() still returns true" },
    };
    for (const [flaw, outcome] of Object.entries(outcomes)) t.match(runWith(flaw), outcome, flaw);
  },
);

t.test("the effect of a later fault is no evidence", async (t) => {
  const call: CallModule = (_name, _input, { status }, done) =>
    status("n2", ({ kind }) => done(null, kind !== "answers"));
  const known = new Map([...faults, ["own.mjs", customFault("own.mjs", call)]]);
  const own = { ...entry("own.mjs", { nodes: "n1" }, [1e6, 9000]), atMs: 1000 };
  const kill = { ...entry("kill", { nodes: "n2" }, [1e6, 2000]), atMs: 3000 };
  const records = beginRun({ faults: [own, kill] }, { known, durationMs: 60_000 }).finish();
  t.match(records, [{ effective: false }, { effective: true }]);
});

t.test("a heal waits for a target that another fault has stopped", async (t) => {
  const kill = { ...entry("kill", { nodes: "n1" }, [1e6, 40_000]), atMs: 2500 };
  t.match(runWith("none", kill), { effective: true, healed: true, liveness: true });
});

t.test("in a phase, a fault follows each event at once, and ends with the phase", async (t) => {
  const own = entry("own.mjs", { nodes: "event-node" }, [1, 2000]);
  const quiet = { firstMs: 0, lastMs: 0 };
  const schedule = {
    quiet,
    overlap: true,
    faults: [{ ...own, when: { kind: "restart" } as const }],
  };
  const { nemesis, cluster, finish }: Run = beginRun(
    { phases: [{ name: "a", schedule }] },
    {
      known: faultsWith("busy once"),
      events: {
        watch(_trigger, onEvent) {
          for (const [node, ms] of Object.entries({ n1: 900, n2: 5000 }))
            cluster.clock.setTimer(ms, () => onEvent({ node, atNs: ms * 1e6 }));
          return () => undefined;
        },
      },
    },
  );
  nemesis.enterPhase("a", 20_000);
  cluster.clock.setTimer(6000, () => nemesis.leavePhase(() => undefined));

  const verified = { effective: true, healed: true };
  t.has(finish(), [
    { ...verified, targets: ["n1"], injectedAt: 0.9e9 },
    { ...verified, targets: ["n2"], injectedAt: 5e9, healBeganAt: 6e9 },
  ]);
});

t.test("a module runs commands, and none of them outlives its call", async (t) => {
  let isStopped = false;
  const exec: Exec = (node, argv, signal) =>
    new Promise((resolve) => {
      if (argv[0] === "echo") return resolve(`${node}\n${argv}`);
      signal.onabort = () => {
        isStopped = true;
        resolve("");
      };
    });
  const call = (name: string) =>
    runCustomFault(
      { file: join(folder, "own.mjs"), name, input: { nodes: ["n1", "n2"] } },
      60_000,
      exec,
    );

  t.same(await call("inject"), ["n1\necho,1", "n2\necho,1"]);
  await t.rejects(call("verify"), /expected true or false, got "yes"/);
  await t.rejects(call("heal"), /Await each exec/);
  t.ok(isStopped);
});

t.test("mistakes and unsupported drivers are reported before the boot", async (t) => {
  t.throws(() => withFaults("./gone.mjs", "./half.mjs", "./own.mjs", "other/own.mjs"), {
    message: /:7:.*cannot find.*:8:.*does not export heal.*:10:.*same name/s,
  });
  t.throws(() => withFaults("./typo.mjs"), /typo.mjs has a syntax error: Unexpected token \(2:7\)/);
  t.throws(() => withFaults("./open.mjs"), /open.mjs has a syntax error/);
  t.doesNotThrow(() => withFaults("./common.cjs"));
  const plan = { source: "own", flags: {}, registries, driver: simDriver(), seed: 1 };
  t.throws(() => planRun({ ...plan, workload: withFaults("./own.mjs") }), / own.mjs: .* in Docker/);
});

t.test("a run's folder has the module, and is trusted only while it names no other", async (t) => {
  const workload =
    load(`${head}nemesis: { script: [{ fault: ./own.mjs }, { heal: ./own.mjs, after: 1s }] }
phases: [{ name: a, duration: 9s, faults: [{ fault: own.mjs, for: 1s, timeout: 2s, options: { fault: a.b, wait: 5s } }] }]`);
  const runDir = join(folder, "run");
  mkdirSync(runDir);
  const copies = await keepFaults(workload, runDir);
  const text = formatWorkload(withCopies(workload, copies), registries);
  writeFileSync(join(runDir, "workload.yaml"), text);
  await trustChecks(workload, runDir);
  const file = join(runDir, "schedule.yaml");
  const schedule = scheduleWithCopies(runWith("none").schedule, copies);
  writeFileSync(file, schedule);

  const stored = load(text, runDir);
  t.match(text, /fault: a.b,?\s+wait: 5s/);
  t.same(
    withCustomFaults({ workload: stored, faults }).workload,
    withCustomFaults({ workload, faults }).workload,
  );
  const replay = loadWorkload({
    file: "elsewhere.yaml",
    text: head,
    registries: { ...registries, schedules: new Map([[file, schedule]]) },
    overrides: { nemesis: file },
  });
  t.same(
    faultFilesIn([stored, replay]).map((use) => use.file),
    Array(3).fill(join(runDir, "checks/faults/own/own.mjs")),
  );
  t.ok(await isTrustedRun(runDir));
  writeFileSync(file, schedule.replace("./checks/faults/own", "../other"));
  t.notOk(await isTrustedRun(runDir));
});

t.test("a shrink candidate loads no module that the run does not name", async (t) => {
  const nemesis = { faults: [{ fault: "./own.mjs", for: "1s" }] };
  writeFileSync(join(folder, "workload.yaml"), head);
  const failure = { runDir: join(folder, "workload.yaml"), workload: {}, schedule: {} } as Failure;
  const driverFor = () => Promise.reject(new InputError("the module was loaded"));
  const { signal } = new AbortController();
  const watcher = { drainSignal: signal, abortSignal: signal, onNote() {}, onProgress() {} };
  const reasonFor = async (of: Failure) => {
    const trial = storedTrial(of, { ...watcher, registries, driverFor });
    return (await trial({ workload: { ...parse(head), nemesis }, seed: 1 })).reason;
  };

  t.match(await reasonFor(failure), "the run does not have the fault ./own.mjs");
  t.match(await reasonFor({ ...failure, schedule: nemesis }), "the module was loaded");
});
