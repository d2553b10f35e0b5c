import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { startCli } from "../../testing/cli.ts";

t.setTimeout(1_200_000);

/** Bundles `project/run`, deletes the project, and runs the commands of the bug report in an empty folder. */
async function sendAway(t: Test, folder: string): Promise<{ report: string; stdout: string }> {
  const [project, empty] = [join(folder, "project"), join(folder, "empty")];
  const bundled = await startCli(["bundle", "run", "--out", empty, "--json"], project).ended;
  t.equal(bundled.code, 0, bundled.stderr);
  const report = readFileSync(join(project, JSON.parse(bundled.stdout).bugReport), "utf8");
  rmSync(project, { recursive: true });

  const [, archive = "", top = "", words = ""] =
    /tar -xzf (.*)\ncd (.*)\nwhitewater (.*)/.exec(report) ?? [];
  execFileSync("tar", ["-xzf", archive], { cwd: empty });
  const { code, stdout, stderr } = await startCli(
    [...words.split(" "), "--out", "again"],
    join(empty, top),
  ).ended;
  t.equal(code, 1, stderr);
  return { report, stdout };
}

t.test("a shrunk simulated run fails again from its archive alone", async (t) => {
  const folder = t.testdir({ project: {} });
  const cli = (line: string) => startCli(line.split(" "), join(folder, "project")).ended;
  await cli("run quickstart --driver sim --bug M28 --seed 56 --out run");
  await cli("shrink run");

  const { report, stdout } = await sendAway(t, folder);

  t.match(report, /^# Stale read in raft-kv.*down from 9/s);
  t.match(stdout, "Stale read");
});

t.test("Redis loses writes again from its archive alone", await requireDocker(), async (t) => {
  const folder = t.testdir();
  cpSync("workloads/systems/redis", join(folder, "project"), { recursive: true });
  const image = "{ packages: [redis-server, redis-sentinel] }";
  const words = ["run", "known/lost-writes.yaml", "--image", image, "--out", "run"];
  await startCli(words, join(folder, "project")).ended;

  const { report, stdout } = await sendAway(t, folder);

  t.match(report, /partition the network.*\(the leader\).*Debian packages \| redis-sentinel \d/s);
  t.match(report, /\d acknowledged writes lost.*\| `[\d.]+` \| n2 \|/s);
  t.match(report, /Start command on n2:.*announce-ip n2\nreplicaof n1 6379/s);
  t.notMatch(report, "missing from the archive");
  // The headline names the first contradiction, which may be a stale read on the old primary.
  t.match(stdout, /Lost write|acknowledged writes? lost/);
});
