import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import t from "tap";
import { startCli } from "../../tools/testing/cli.ts";
import { callCli } from "../testing/call-cli.ts";

// Tests Ctrl-C during a simulation, which runs in virtual time and never waits.

const workload = `name: long
system: raft-kv
duration: DURATION
rate: 5/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis:
  faults: [{ fault: partition, shape: isolate-leader, every: 5s, for: 3s }]
after: { settle: 200ms }
check:
  - { checker: linearizable, model: versioned-kv }
  - { checker: stats, okAtLeast: 20 }
`;
/** So much virtual time that a run does not end within a test. */
const endless = workload.replace("DURATION", "24h");

t.test("Ctrl-C ends a simulated run gracefully, with 130 and the partial result", async (t) => {
  const folder = t.testdir({ "long.yaml": endless });
  const out = join(folder, "out");
  const args = ["run", join(folder, "long.yaml"), "--driver", "sim", "--seed", "5", "--out", out];
  const run = startCli([...args, "--json"]);

  await run.until(/(heal partition.*){3}/s);
  run.child.kill("SIGINT");
  // npm forwards the signal that the terminal has already sent to this process.
  await setTimeout(20);
  run.child.kill("SIGINT");
  const { code, stdout, stderr } = await run.ended;

  t.equal(code, 130, stderr);
  t.match(stderr, "interrupted: healing");
  t.ok(JSON.parse(stdout).operations.ok > 0);
  t.match(JSON.parse(readFileSync(join(out, "result.json"), "utf8")), { interrupted: true });
  t.ok(existsSync(join(out, "report.html")));
  const check = await callCli("check", join(out, "history.jsonl"));
  t.equal(check.code, 0, "the history is whole");
});

t.test("a second Ctrl-C abandons a simulated run", async (t) => {
  const folder = t.testdir({ "long.yaml": endless });
  const args = ["run", join(folder, "long.yaml"), "--driver", "sim", "--out", join(folder, "out")];
  const run = startCli(args);

  await run.until(/heal partition/);
  run.child.kill("SIGINT");
  run.child.kill("SIGTERM");
  const { code, stderr } = await run.ended;
  t.equal(code, 130, stderr);
});

t.test("Ctrl-C ends a sweep with 130, and reports how much has run", async (t) => {
  // The first progress line takes 1,000 runs, so each is tiny.
  const text = workload
    .replace("raft-kv", "kvsrv\nnodes: 1\nclients: 1")
    .replace("DURATION", "200ms")
    .replace(/nemesis:.*\n.*/, "");
  const file = join(t.testdir({ "short.yaml": text }), "short.yaml");
  // Seeds for many hours.
  const sweep = startCli(["sim", file, "--seeds", "1..9999999", "--jobs", "1"]);
  await sweep.until(/1,000 of 9,999,999 runs/);
  sweep.child.kill("SIGINT");
  const { code, stdout, stderr } = await sweep.ended;

  t.equal(code, 130, stderr);
  t.match(stdout, /[\d,]+ runs of 9,999,999, interrupted/);
  t.match(stderr, "interrupted: finishing the runs");
});

t.test("Ctrl-C ends a scorecard with 130, and says that it is partial", async (t) => {
  const out = join(t.testdir({}), "out");
  const bugs = ["--bugs", "K1,K2,K3", "K5", "L1", "L2", "L3"];
  const args = ["scorecard", ...bugs, "--runs", "1", "--jobs", "1", "--out", out, "--json"];
  const scorecard = startCli(args);
  await scorecard.until(/1 of 7: \w+ detected/);
  scorecard.child.kill("SIGINT");
  const { code, stdout, stderr } = await scorecard.ended;

  t.equal(code, 130, stderr);
  const card = JSON.parse(stdout);
  t.match(card, { interrupted: true, totalBugs: 7, correct: { runs: 0 } });
  t.ok(card.bugs.length < 7, "the last one was not begun");
  t.match(readFileSync(join(out, "scorecard.md"), "utf8"), /It covers \d of 7 bugs/);
});
