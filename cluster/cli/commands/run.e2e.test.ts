import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";
import t, { type Test } from "tap";
import { resultSchema } from "../../../reports/schema/result-schema.ts";
import { runCli, startCli } from "../../tools/testing/cli.ts";
import { runUntilVerified } from "../../tools/testing/run-until-verified.ts";
import { callCli } from "../testing/call-cli.ts";

// Whole runs on local processes, as users start them.

const workload = `
name: tiny
summary: conditional puts while a leader is cut off and frozen
system: raft-kv
nodes: 3
clients: 4
duration: DURATION
rate: 100/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  quiet: { first: 1s, last: 3s }
  faults:
    - { fault: pause, nodes: leader, every: 3s, for: 1500ms }
after: { settle: 500ms, readEveryKey: true }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats, okAtLeast: 20 }
`;

function runArgs(folder: string): string[] {
  const out = join(folder, "out");
  return ["run", join(folder, "tiny.yaml"), "--driver", "process", "--out", out, "--seed", "5"];
}

/** The same workload, with a fault that begins at once, for tests that only need the load to have started. */
const prompt = workload
  .replace("first: 1s, last: 3s", "first: 0s, last: 1s")
  .replace("every: 3s, for: 1500ms", "every: 500ms, for: 1s");

/** A zombie's environment is empty, so it does not count. */
function isRunning(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`).length > 0;
  } catch {
    return false;
  }
}

/** Starts a long run, and returns it with its nodes' processes once a node is paused. */
async function startLongRun(t: Test) {
  const folder = t.testdir({ "tiny.yaml": prompt.replace("DURATION", "60s") });
  const run = startCli([...runArgs(folder), "--json"]);
  await run.until(/\] pause n/);
  const nodes = ["n1", "n2", "n3"].map((node) => nodeOf(run.child.pid, node));
  return { ...run, nodes, out: join(folder, "out") };
}

/** The process of one node that the orchestrator has started. */
function nodeOf(orchestrator: number | undefined, node: string): number {
  const pid = readdirSync("/proc").find((name) => {
    try {
      const stat = readFileSync(`/proc/${name}/stat`, "utf8");
      const environ = readFileSync(`/proc/${name}/environ`, "utf8");
      return (
        stat.split(") ")[1]?.split(" ")[1] === `${orchestrator}` &&
        environ.includes(`"node":"${node}"`)
      );
    } catch {
      return false; // it exited, or is not a process
    }
  });
  if (pid === undefined) throw new Error(`${node} is up, below process ${orchestrator}`);
  return Number(pid);
}

t.test("a run prints one JSON value, and writes its documented files", async (t) => {
  const folder = t.testdir({
    "tiny.yaml": workload.replace("DURATION", "7s"),
  });

  const result = await runUntilVerified(async () => {
    rmSync(join(folder, "out"), { recursive: true, force: true });
    const { code, stdout, stderr } = await runCli(...runArgs(folder), "--json");
    if (stdout === "") throw new Error(stderr);
    return { code, ...JSON.parse(stdout) };
  });

  t.equal(result.code, 0, result.sentence);
  t.match(result, {
    verdict: /^valid$/,
    sentence: String,
    report: /report\.html$/,
    seed: 5,
    repeat: /^npx whitewater run .*tiny\.yaml --driver process --seed 5$/,
    operations: { ok: Number, fail: Number, info: Number },
    faults: [{ fault: "pause", effective: true }],
  });
  const left = readdirSync(join(folder, "out")).sort();
  const machines = "ctrf.json history.jsonl junit.xml logs nodes.json report.html report.md";
  t.same(left, `${machines} result.json schedule.yaml trace workload.yaml`.split(" "));
  const written = JSON.parse(readFileSync(join(folder, "out", "result.json"), "utf8"));
  const ajv = new Ajv({ strict: true, allowUnionTypes: true });
  t.ok(ajv.validate(resultSchema, written), ajv.errorsText());
  t.same(readdirSync(join(folder, "out", "trace")).sort(), ["n1.jsonl", "n2.jsonl", "n3.jsonl"]);

  const again = await callCli("check", join(folder, "out", "history.jsonl"), "--json");
  t.equal(again.code, 0, "the recorded history is judged the same");
  t.equal(JSON.parse(again.stdout).verdict, "valid");
});

t.test(
  "a node that crashes is a finding, but a node that is killed from outside is not",
  async (t) => {
    const elsewhere = prompt.replace("nodes: leader", "nodes: [[n1]]");
    const folder = t.testdir({ "tiny.yaml": elsewhere.replace("DURATION", "3s") });
    for (const [signal, code] of [
      ["SIGABRT", 1],
      ["SIGKILL", 69],
    ] as const) {
      const out = join(folder, signal);
      const run = startCli([...runArgs(folder), "--out", out]);
      await run.until(/\] pause n/);
      process.kill(nodeOf(run.child.pid, "n2"), signal);
      const ended = await run.ended;
      const { checks, environment } = JSON.parse(readFileSync(join(out, "result.json"), "utf8"));
      t.equal(ended.code, code, ended.stderr);
      const exits = checks.filter(({ checker }: { checker: string }) => checker === "exits");
      if (signal === "SIGKILL") {
        t.same(exits, []);
        t.match(ended.stderr, /^error: environment failure: n2 /m);
        t.match(environment, [/^n2 was killed by the host.*SIGKILL/]);
        continue;
      }
      t.match(exits, [{ verdict: "invalid", anomalies: [{ kind: "gave-up", nodes: ["n2"] }] }]);
      t.match(ended.stdout, /✗ exits .*n2 crashed: [^\n]*SIGABRT.*Last log lines of n2/s);
      t.match(readFileSync(join(out, "report.md"), "utf8"), /^## .*\bn2\b/m);
      t.same(environment, []);
    }
  },
);

t.test("Ctrl-C ends a run gracefully: 130, history checked, nothing left running", async (t) => {
  const run = await startLongRun(t);

  await run.until(/\] resume n/);
  run.child.kill("SIGINT");
  const { code, stdout, stderr } = await run.ended;

  t.equal(code, 130, stderr);
  t.ok(JSON.parse(stdout).operations.ok > 0);
  t.ok(existsSync(join(run.out, "report.html")));
  t.same(run.nodes.filter(isRunning), [], "no node is left");
});

t.test("a second signal skips everything except cleanup", async (t) => {
  const run = await startLongRun(t);

  await run.until(/\] resume n/);
  run.child.kill("SIGINT");
  await run.until(/interrupted/);
  run.child.kill("SIGTERM");
  const { code, stderr } = await run.ended;

  t.equal(code, 130, stderr);
  t.match(stderr, /interrupted again/);
  t.same(run.nodes.filter(isRunning), []);
  const check = await callCli("check", join(run.out, "history.jsonl"));
  t.equal(check.code, 0, "the history is whole");
});

t.test("a killed orchestrator leaves a readable history, and no node", async (t) => {
  const run = await startLongRun(t);
  t.same(run.nodes.filter(isRunning), run.nodes);

  await run.until(/\] resume n/);
  run.child.kill("SIGKILL");
  await run.ended;

  const check = await callCli("check", join(run.out, "history.jsonl"), "--json");
  t.equal(check.code, 0, check.stderr);
  for (let waits = 0; run.nodes.some(isRunning) && waits < 300; waits++) {
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  t.same(run.nodes.filter(isRunning), []);
});

t.test("a campaign writes an index and JUnit, and exits by its worst verdict", async (t) => {
  // Too short for the acknowledged writes that the workload requires, so the run is vacuous and never passes.
  const campaign = "name: tiny\nworkloads: [kvsrv-unreliable]\nseeds: [1]\nduration: 1s\n";
  const folder = t.testdir({ "tiny.yaml": campaign });
  const out = join(folder, "out");

  const args = ["campaign", join(folder, "tiny.yaml"), "--driver", "process", "--out", out];
  const { code, stdout, stderr } = await callCli(...args, "--json");

  t.equal(code, 3, stderr);
  const result = JSON.parse(stdout);
  t.match(result, { verdict: "vacuous", runs: [{ workload: "kvsrv-unreliable", seed: 1 }] });
  const page = readFileSync(join(out, "index.html"), "utf8");
  t.match(page, "<h1>Action needed: nothing was tested.</h1>");
  t.equal(readFileSync(join(out, "progress.jsonl"), "utf8").split("\n").length, 2);
  t.notOk(existsSync(join(out, "now.json")), "nothing goes on any more");
  t.match(result.runs[0], { subject: "kvsrv", bug: null, digest: { faults: {} } });
  t.ok(existsSync(join(out, result.runs[0].runDir, "report.html")));
  const junit = readFileSync(join(out, "junit.xml"), "utf8");
  t.match(junit, /<testsuite[^>]* tests="1"/);
  t.match(junit, /<testcase[\s\S]*<(error|failure)/);
  t.match(readFileSync(join(out, "report.md"), "utf8"), "tiny: 1 of 1 run vacuous");
});

/** A second without faults. */
const calm = workload
  .replace(/nemesis:[\s\S]*?after:/, "after:")
  .replace("DURATION", "200ms")
  .replace("raft-kv\nnodes: 3", "kvsrv\nnodes: 1");

t.test("--keep leaves nodes running until `clean` is given the name of their run", async (t) => {
  const folder = t.testdir({ "tiny.yaml": calm });
  const args = ["--json", "--keep", "failed"];

  const without = await callCli(...runArgs(folder), ...args, "--out", join(folder, "without"));
  t.notMatch(JSON.parse(without.stdout), { kept: {} }, "nothing was found");

  // The option precedes the workload, which released versions accept.
  const [command = "", ...rest] = runArgs(folder);
  const { stdout, stderr } = await runCli(command, "--json", "--keep", ...rest);
  const { nodes, remove } = JSON.parse(stdout).kept;
  const name = remove.replace("npx whitewater clean ", "");
  t.teardown(() => callCli("clean", name));
  t.match(stderr, remove);
  const isUp = (): Promise<boolean> =>
    fetch(`http://${nodes[0].address}/status`).then(
      ({ ok }) => ok,
      () => false,
    );
  t.ok(await isUp());
  t.match((await callCli("clean")).stdout, `left running: ${name}`);
  t.ok(await isUp(), "not without its name");

  t.match((await callCli("clean", name)).stdout, `removed ${name}`);
  t.notOk(await isUp());
  t.match((await callCli("clean", name)).stdout, `nothing to remove for ${name}`);
});

t.test(
  "--keep reports its valid values, and that a simulated run has nothing to keep",
  async (t) => {
    const folder = t.testdir({ "tiny.yaml": calm });
    const wrong = await callCli(...runArgs(folder), "--keep", "sometimes");
    t.equal(wrong.code, 64);
    t.match(wrong.stderr, '--keep takes "failed" or nothing, got sometimes');
    t.equal((await callCli("run", "--keep")).code, 64, "a workload is missing");

    const simulated = await callCli(...runArgs(folder), "--driver", "sim", "--keep");
    t.match(simulated.stderr, "--keep has no effect");
  },
);
