import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { Command } from "commander";
import t, { type Test } from "tap";
import { ClusterError } from "../../interfaces/errors.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import type { SimRun } from "../../run/run-request.ts";
import { threads } from "../../simulation/simulator/driver/driver.ts";
import type { SweepSummary } from "../../simulation/simulator/sweep/summary.ts";
import { simulatorOnThisThread } from "../../simulation/simulator/testing/on-this-thread.ts";
import { errorExitCode } from "../terminal/errors.ts";
import { callCli, captured } from "../testing/call-cli.ts";
import { declareScorecard } from "./scorecard.ts";
import { declareSim } from "./sim.ts";

/** Kills and cuts only, so that a few seconds are enough. */
const workload = `name: short
system: raft-kv
options: { heartbeatMs: 50 }
duration: 5s
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  quiet: { first: 500ms, last: 500ms }
  faults: [{ fault: partition, shape: isolate-leader, every: 3s, for: 2s }]
after: { settle: 200ms }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: liveness }
  - { checker: stats, okAtLeast: 20 }
`;

/** Splits a command into words as a shell does. */
function wordsOf(command: string): string[] {
  const script = `printf '%s\\0' ${command}`;
  return execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1);
}

t.test("a sweep's totals do not depend on the number of workers", async (t) => {
  const file = join(t.testdir({ "short.yaml": workload }), "short.yaml");
  const sweep = (...flags: string[]) => callCli("sim", file, "--seeds", "3..4", "--json", ...flags);

  const one = await sweep("--jobs", "1", "--verify");
  const two = await sweep("--jobs", "2");

  t.equal(one.code, 0, one.stderr);
  const summary: SweepSummary = JSON.parse(one.stdout);
  t.match(summary, {
    runs: 2,
    jobs: 1,
    verdicts: { valid: 2, invalid: 0, error: 0 },
    failures: [],
    faults: { partition: { runs: 2 } },
  });
  t.ok(summary.virtualSeconds > 2 * 5);
  t.ok(summary.okOps > 2 * 20 && summary.opsChecked >= summary.okOps);
  t.ok(summary.events > summary.okOps && summary.elections >= 2);
  t.ok(summary.coverage.pairs.reached > 0);
  t.ok(summary.coverage.kinds.unreached.includes("send timeoutNow"));
  const { jobs, wallSeconds, checkSeconds, speedup, ...same } = JSON.parse(two.stdout);
  t.match(summary, same);
  t.same([jobs, typeof wallSeconds], [2, "number"]);
});

t.test("a failure is printed once, by name, with a command that reproduces it", async (t) => {
  const folder = t.testdir({ "it's short.yaml": workload });
  const file = join(folder, "it's short.yaml");

  const { code, stdout, stderr } = await callCli("sim", file, "--seeds", "2..2", "--bug", "m28");

  t.equal(code, 1);
  t.equal(stderr, "");
  t.equal(stdout.match(/Stale read/g)?.length, 1, stdout);
  t.match(stdout, /Verdict +INVALID \(exit code 1\)\n +Runs +1 run, 1 invalid\n +Failed +seed 2\n/);
  t.match(stdout, /Next steps\n.* run .* --seed 2 --out (\S+)\n.* shrink \1\n.* bundle \1\n$/);
  // Compare only the claim. A sweep keeps no traces, so only the single run knows the node's role.
  const [, claim = "no failure", command = ""] =
    /✗ seed 2 +(Stale read[^;]+).*\n +(.*)/.exec(stdout) ?? [];
  const [, , ...words] = wordsOf(command);
  const again = await callCli(...words, "--out", join(folder, "run"), "--json");
  t.equal(again.code, 1, again.stderr);
  t.ok(JSON.parse(again.stdout).sentence.startsWith(claim), again.stdout);
});

t.test("replaying a run's schedule from its file gives clients the same responses", async (t) => {
  const calm = workload.replace(/^ {2}faults: .*$/m, "  faults: []");
  const folder = t.testdir({ "short.yaml": workload, "calm.yaml": calm });
  const clientLines = async (name: string, ...flags: string[]): Promise<string> => {
    const out = join(folder, name);
    const args = ["run", `${out}.yaml`, "--driver", "sim", "--seed", "4", "--out", out, ...flags];
    const { code, stdout, stderr } = await callCli(...args, "--json");
    t.equal(code, 0, stderr);
    t.match(JSON.parse(stdout).faults, [{ fault: "partition", effective: true }]);
    const lines = readFileSync(join(out, "history.jsonl"), "utf8").split("\n").slice(1);
    // Ignore nemesis lines, because the nemesis probes the cluster at different times.
    const ofClients = lines.filter((line) => !line.includes('"nemesis"'));
    return ofClients.map((line) => line.replace(/"index":\d+,/, "")).join("\n");
  };

  const first = await clientLines("short");
  // This workload has no faults, so they can come only from the schedule.
  const again = await clientLines("calm", "--nemesis", join(folder, "short", "schedule.yaml"));

  t.equal(again, first);
});

/** Runs a command in this process, and asserts that it fails with exit code 64. */
async function assertBadInput(
  t: Test,
  declare: (command: Command) => void,
  args: readonly string[],
  message: RegExp,
): Promise<void> {
  const command = new Command();
  declare(command);
  const error = await command.parseAsync(args, { from: "user" }).catch((thrown) => thrown);
  t.match(error, { message }, args.join(" "));
  t.equal(errorExitCode(error), 64);
}

t.test("a sweep exits with 64 on bad input", async (t) => {
  const cases = [
    { args: ["--seeds", "9..1"], says: /--seeds .* got 9\.\.1/ },
    { args: ["--seeds", "all"], says: /--seeds .* got all/ },
    { args: ["--jobs", "0"], says: /--jobs .* got 0/ },
    { args: ["--bug", "M999"], says: /planted bug .*M999/ },
    { args: ["sim-defalt"], says: /did you mean sim-default/i },
    { args: ["append.yaml"], says: /did you mean append\?/i },
  ];
  for (const { args, says } of cases) await assertBadInput(t, declareSim, args, says);
});

t.test("running out of memory is an environment error with advice", async (t) => {
  const text = workload
    .replace(/^duration: .*$/m, "duration: 10m")
    .replace(/^rate: .*$/m, "rate: 3000/s")
    // Every read of a list keeps its own copy, which fills the memory quickly.
    .replace(/^operations: .*$/m, "operations: [{ f: read }, { f: append, value: unique }]")
    .replace("{ count: 3 }", "{ count: 1 }")
    .replace("versioned-kv", "append-list");
  const file = join(t.testdir({ "big.yaml": text }), "big.yaml");
  const node = [process.execPath, "--max-old-space-size=32", "cluster/cli/whitewater.mjs"];
  const { status, stderr } = spawnSync(
    "env",
    ["-u", "NODE_OPTIONS", ...node, "sim", file, "--seeds", "1..1"],
    { cwd: projectRoot, encoding: "utf8" },
  );
  t.equal(status, 69, stderr);
  t.match(stderr, /ran out of memory.*--max-old-space-size/);
});

t.test("an error in one seed does not hide an anomaly in another", async (t) => {
  const file = join(t.testdir({ "short.yaml": workload }), "short.yaml");
  const cases = [
    { error: new ClusterError("E_MEMORY", "no memory"), jobs: "2" },
    { error: new Error("internal"), jobs: "1" },
  ];
  for (const { error, jobs } of cases) {
    const run = async (one: SimRun) => {
      if (one.seed === 1) throw error;
      await setImmediate();
      return simulatorOnThisThread.simulate(one, {});
    };
    const fake = t.capture(threads, "run", run);
    const command = new Command();
    declareSim(command);
    const args = [file, "--seeds=1..2", "--bug=M28", "--jobs", jobs];

    const end = await captured(() => command.parseAsync(args, { from: "user" }));

    fake.restore();
    t.match(end, { code: 1, stdout: "Stale read", stderr: error.message });
  }
});

t.test("a scorecard with a zero budget is bad input", async (t) => {
  const args = ["--bugs", "M28", "--budget", "0s"];
  await assertBadInput(t, declareScorecard, args, /--budget .* got 0s/);
});
