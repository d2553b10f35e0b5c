// Tests the faults of the Kubernetes agent on real processes, in a cgroup tree like the kubelet's. It needs root.
// Usage: unshare --fork --pid --net --mount-proc node kubernetes-agent.mjs DIST CGROUP_MOUNT
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmdirSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const [dist, mount] = process.argv.slice(2);
const load = (name) => import(`${dist}/cluster/drivers/kubernetes/agents/machine/${name}.js`);
const { findContainer, findHierarchy, processesOf, requestFrozen } = await load("cgroups");
const { Container } = await load("container");
const { sendSignal, until } = await load("processes");

const hierarchy = findHierarchy(mount);
const root = mkdtempSync(`${hierarchy}/whitewater-`);
const folders = [root];

/** Joins the cgroup, starts a second process, and responds to each line with the time. */
const program = `
open(my $procs, ">", "$ARGV[0]/cgroup.procs") or die $!; print $procs 0; close $procs or die $!;
fork or sleep, exit;
$SIG{TERM} = sub { exit 7 };
$| = 1;
print time, "\\n" while <STDIN>;`;

/** `unshare` stays outside the cgroup and waits for the first process, as a runtime does. */
async function start(namespaces = ["--pid", "--net"]) {
  const id = { uid: randomUUID(), containerId: randomBytes(32).toString("hex") };
  const pod = `${root}/kubepods-pod${id.uid.replaceAll("-", "_")}.slice`;
  const cgroup = `${pod}/cri-containerd-${id.containerId}.scope`;
  mkdirSync(cgroup, { recursive: true });
  folders.unshift(cgroup, pod);
  const runtime = spawn("unshare", ["--fork", ...namespaces, "perl", "-e", program, cgroup]);
  const exited = once(runtime, "exit");
  const lines = createInterface({ input: runtime.stdout });
  const hoursAhead = async () => {
    runtime.stdin.write("\n");
    const [seconds] = await once(lines, "line");
    return Math.abs(Math.round((seconds - Date.now() / 1000) / 3600));
  };
  await hoursAhead();
  assert.equal(findContainer(hierarchy, id), cgroup);
  assert.equal(processesOf(cgroup).length, 2);
  return { container: new Container(cgroup), hoursAhead, exited };
}

const isPending = (promise) => Promise.race([promise.then(() => false), sleep(1000, true)]);

try {
  const bystander = await start();
  for (const graceMs of [0, 10_000]) {
    const { container, hoursAhead, exited } = await start();
    await container.setClock({ offsetMs: 3_600_000, rate: 1 });
    assert.equal(await hoursAhead(), 1);

    await container.setFrozen(true);
    const response = hoursAhead();
    assert.equal(container.state(), "paused");
    assert(await isPending(response), "a frozen program is silent");
    assert.equal(await bystander.hoursAhead(), 0);
    await container.setClock({ offsetMs: 0, rate: 1 });
    await container.setFrozen(false);
    assert.equal(await response, 0);

    await container.setFrozen(true);
    await container.hold(graceMs);
    assert.equal(container.state(), "gone");
    assert(await isPending(exited), "the runtime does not see a held exit");
    await container.release();
    assert.equal((await exited)[0] === 7, graceMs > 0, "only a graceful stop runs the handler");
  }
  assert.equal(await bystander.hoursAhead(), 0);
  for (const only of ["--pid", "--net"]) await assert.rejects(start([only]), /the pod shares/);
  process.stdout.write("clock skew, freeze and hold work\n");
} finally {
  for (const folder of folders) requestFrozen(folder, false);
  for (const pid of processesOf(root)) sendSignal(pid, "SIGKILL");
  await until(() => processesOf(root).length === 0, 10_000);
  for (const folder of folders) rmdirSync(folder);
}
