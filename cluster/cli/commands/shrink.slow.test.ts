import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readShrunk } from "../../../reports/store/diagnosis.ts";
import { startCli } from "../../tools/testing/cli.ts";

const workload = `name: stale
system: raft-kv
nodes: 5
duration: 20s
rate: 100/s
keys: { count: 3 }
operations: [{ f: get }, { f: put, value: unique, version: latest }]
nemesis:
  overlap: true
  faults:
    - { fault: partition, shape: isolate-leader, every: 4s, for: 2s }
    - { fault: kill, nodes: follower, every: 3s, for: 500ms }
    - { fault: clock, offset: -5s..5s, every: 5s, for: 1s }
check: [{ checker: linearizable, model: versioned-kv }]
`;
const seeded = ["--driver", "sim", "--seed", "1"];

t.test("shrinks a simulated failure to a regression test", async (t) => {
  const cwd = t.testdir({ "stale.yaml": workload });
  const cli = (...args: string[]) => startCli(args, cwd);
  const original = await cli("run", "stale.yaml", ...seeded, "--bug", "M28", "--out", "run").ended;
  t.equal(original.code, 1, original.stderr);

  const early = cli("shrink", "run", "--budget", "1h");
  await early.until(/^smaller: /m);
  early.child.kill("SIGINT");
  t.equal((await early.ended).code, 130);
  t.ok(await readShrunk(join(cwd, "run")), "Ctrl-C keeps a result");

  const { code, stdout, stderr } = await cli("shrink", "run", "--budget", "1h", "--json").ended;
  t.equal(code, 0, stderr);
  const record = JSON.parse(stdout);
  t.match(record, { stopped: "done", verified: true, after: { faults: 1, nodes: 3 } });
  t.match(record.schedule, [/fault: partition, shape: isolate-leader/]);
  t.ok(existsSync(join(cwd, "run", record.report)));
  const text = readFileSync(join(cwd, "run", record.workload), "utf8");
  t.ok(text.split("\n").length < 30, text);

  const repeated = await cli("shrink", "run/shrunk", "--budget", "1ms").ended;
  t.match(repeated, { code: 0, stderr: /^continuing from run\/shrunk/, stdout: /no smaller test/ });
  t.match(repeated.stdout, /3 nodes, \d to \d0 clients.*Next steps\n.* bundle run\n$/s);
  t.equal(readFileSync(join(cwd, "run", record.workload), "utf8"), text);
  t.notOk(existsSync(join(cwd, "run/shrunk/shrunk")));
  t.notMatch(readFileSync(join(cwd, "run/shrunk/report.md"), "utf8"), "Minimize the test");

  const again = [
    "run",
    join("run", record.workload),
    "--driver",
    "sim",
    "--seed",
    `${record.seed}`,
  ];
  t.equal((await cli(...again, "--bug", "M28", "--out", "again").ended).code, 1);
  t.equal((await cli(...again, "--out", "fixed").ended).code, 0, "it passes without the bug");
  t.match(await cli("shrink", "fixed").ended, { code: 64, stderr: /its verdict is valid/ });
  t.match(await cli("shrink", "run", "--budget", "0s").ended, { code: 64, stderr: /--budget/ });
});

t.test("each finding of a run has its own shrunk test, which keeps that finding", async (t) => {
  const cwd = t.testdir();
  const cli = (...args: string[]) => startCli(args, cwd).ended;
  const planted = ["--driver", "sim", "--bug", "M20", "--seed", "2425078213"];
  await cli("run", "append", ...planted, "--out", "run");

  const unknown = await cli("shrink", "run", "--finding", "stale read");
  t.match(unknown, { code: 64, stderr: /Its findings are:\n.*apply-order\n.*lost write/ });

  const first = await cli("shrink", "run", "--budget", "1h");
  t.match(first.stdout, /Finding .* apply-order \(with lost write\)/);
  t.match(readFileSync(join(cwd, "run/shrunk/report.md"), "utf8"), /> Lost write/);

  const kept = readFileSync(join(cwd, "run/shrink.json"), "utf8");
  const second = await cli("shrink", "run", "--finding", "lost write", "--budget", "1h");
  const [folder = ""] = /run\/findings\/\w+\/shrunk/.exec(second.stdout) ?? [];
  t.equal(readFileSync(join(cwd, "run/shrink.json"), "utf8"), kept);
  t.match(await cli("repro", folder), { code: 1, stderr: /looking for: .*, lost write\n/ });
});
