import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { projectRoot } from "../interfaces/project.ts";
import type { SweepSummary } from "../simulator/sweep/summary.ts";
import { runCli } from "../testing/cli.ts";

/** Kills and cuts only, so that a few seconds are enough. */
const workload = `name: short
subject: raft-kv
options: { heartbeatMs: 50 }
duration: 8s
rate: 50/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  quiet: { first: 500ms, last: 500ms }
  faults: [{ fault: partition, shape: isolate-leader, every: 5s, for: 3s }]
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
  const sweep = (jobs: string) =>
    runCli("sim", file, "--seeds", "3..8", "--jobs", jobs, "--verify", "--json");

  const one = await sweep("1");
  const two = await sweep("2");

  t.equal(one.code, 0, one.stderr);
  const summary: SweepSummary = JSON.parse(one.stdout);
  t.match(summary, {
    runs: 6,
    jobs: 1,
    verdicts: { valid: 6, invalid: 0, error: 0 },
    failures: [],
    faults: { partition: { runs: 6 } },
  });
  t.ok(summary.virtualSeconds > 6 * 8);
  t.ok(summary.okOps > 6 * 100 && summary.opsChecked >= summary.okOps);
  t.ok(summary.events > summary.okOps && summary.elections >= 6);
  const { jobs, wallSeconds, checkSeconds, speedup, ...same } = JSON.parse(two.stdout);
  t.match(summary, same);
  t.same([jobs, typeof wallSeconds, typeof checkSeconds, typeof speedup].slice(0, 2), [
    2,
    "number",
  ]);
});

t.test("a planted bug is caught and reported with a command that reproduces it", async (t) => {
  const folder = t.testdir({ "it's short.yaml": workload });
  const file = join(folder, "it's short.yaml");

  const { code, stdout } = await runCli(
    ...["sim", file, "--seeds", "1..4", "--bug", "m28", "--jobs", "1", "--json"],
  );
  const [failure] = (JSON.parse(stdout) as SweepSummary).failures;
  const out = join(folder, "run");
  const [, , ...words] = wordsOf(failure?.repeat ?? "");
  const again = await runCli(...words, "--out", out, "--json");

  t.equal(code, 1);
  t.match(failure, { verdict: "invalid", caughtBy: ["linearizable"], seed: Number });
  t.equal(again.code, 1, again.stderr);
  // Compare only the claim. A sweep keeps no traces, so only the single run knows the node's role.
  const claim = failure?.sentence.split(/; n\d/)[0] ?? "no failure";
  t.ok(JSON.parse(again.stdout).sentence.startsWith(claim), again.stdout);
});

t.test("replaying a run's schedule from its file gives clients the same responses", async (t) => {
  const folder = t.testdir({ "short.yaml": workload });
  const play = async (name: string, ...flags: string[]): Promise<string[]> => {
    const out = join(folder, name);
    const file = join(folder, "short.yaml");
    const args = ["run", file, "--driver", "sim", "--seed", "4", "--out", out, ...flags];
    const { code, stderr } = await runCli(...args);
    t.equal(code, 0, stderr);
    const lines = readFileSync(join(out, "history.jsonl"), "utf8").split("\n").slice(1);
    // Ignore nemesis lines, because the nemesis probes the cluster at different times.
    const ofClients = lines.filter((line) => line !== "" && !line.includes('"nemesis"'));
    return ofClients.map((line) => line.replace(/"index":\d+,/, ""));
  };

  const first = await play("first");
  const again = await play("again", "--nemesis", join(folder, "first", "schedule.yaml"));
  const without = await play("without", "--nemesis", "none");

  t.equal(again.join("\n"), first.join("\n"));
  t.not(without.join("\n"), first.join("\n"));
});

t.test("a sweep exits with 64 on bad input", async (t) => {
  const cases = [
    { args: ["--seeds", "9..1"], says: /--seeds takes a range .* got 9\.\.1/ },
    { args: ["--seeds", "all"], says: /--seeds takes a range .* got all/ },
    { args: ["--jobs", "0"], says: /--jobs takes a whole number/ },
    { args: ["--bug", "M999"], says: /expected a planted bug .* got M999/ },
    { args: ["sim-defalt"], says: /did you mean sim-default/ },
    { args: ["append.yaml"], says: /did you mean append\?/ },
  ];
  for (const { args, says } of cases) {
    const { code, stdout, stderr } = await runCli("sim", ...args);
    t.equal(code, 64, args.join(" "));
    t.match(stderr, says);
    t.equal(stdout, "");
  }
});

t.test("running out of memory is an environment error with advice", async (t) => {
  const text = workload
    .replace(/^duration: .*$/m, "duration: 10m")
    .replace(/^rate: .*$/m, "rate: 3000/s");
  const file = join(t.testdir({ "big.yaml": text }), "big.yaml");
  const node = [process.execPath, "--max-old-space-size=48", "cluster/cli/whitewater.mjs"];
  const { status, stderr } = spawnSync(
    "env",
    ["-u", "NODE_OPTIONS", ...node, "sim", file, "--seeds", "1..1"],
    { cwd: projectRoot, encoding: "utf8" },
  );
  t.equal(status, 69, stderr);
  t.match(stderr, /ran out of memory.*--max-old-space-size/);
});

t.test("a scorecard with a zero budget is bad input", async (t) => {
  const { code, stdout, stderr } = await runCli("scorecard", "--bugs", "M28", "--budget", "0s");
  t.equal(code, 64);
  t.equal(stdout, "");
  t.match(stderr, /--budget takes a time above zero, got 0s/);
});
