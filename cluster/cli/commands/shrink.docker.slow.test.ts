import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { decidedRuns } from "../../campaign/diagnose/rate.ts";
import type { ShrinkRecord } from "../../campaign/diagnose/shrink/store-shrunk.ts";
import { openEngine } from "../../drivers/docker/engine/engine.ts";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { runCli, startCli } from "../../tools/testing/cli.ts";

const docker = { ...(await requireDocker()), timeout: 3_600_000 };

t.test("the default run of Redis with Sentinel shrinks to one fault", docker, async (t) => {
  const out = join(t.testdir(), "run");
  const run = await runCli(
    "run",
    "workloads/systems/redis/system.yaml",
    "--keep-going",
    "--out",
    out,
  );
  t.equal(run.code, 1, run.stderr);

  await t.test("Ctrl-C keeps the best result, and removes the cluster", docker, async (t) => {
    const { child, until, ended } = startCli(["shrink", out, "--json", "--budget", "50m"]);
    await until(/same failure/);
    const filters = { label: [`whitewater.pid=${child.pid}`] };
    const containers = () => openEngine().listContainers({ all: true, filters });
    while (child.exitCode === null && (await containers()).length === 0) await sleep(200);
    child.kill("SIGINT");
    const { code, stdout } = await ended;
    const record: ShrinkRecord = JSON.parse(stdout);
    t.equal(code, 130);
    t.has(record, { stopped: "interrupted", verified: false });
    t.ok(record.after.faults < record.before.faults);
    t.has(await runCli("validate", join(out, record.workload)), { code: 0 });
    t.same(await containers(), []);
  });

  const { code, stdout, stderr } = await runCli("shrink", out, "--json");
  t.equal(code, 0, stderr);
  t.notMatch(stderr, /MaxListenersExceededWarning/);
  const { before, after, rate, workload, report }: ShrinkRecord = JSON.parse(stdout);
  t.ok(before.faults >= 7);
  t.equal(after.faults, 1);
  t.match(readFileSync(join(out, workload), "utf8"), /leader/);
  t.ok(existsSync(join(out, report ?? "no report")));
  t.equal(decidedRuns(rate) + rate.undecided, 5, "the rate counts only the final runs");
});
