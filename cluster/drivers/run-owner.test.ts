import childProcess from "node:child_process";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import t from "tap";
import { currentOwner, judgeOwner, type Owner, processStartTime } from "./run-owner.ts";

const self: Owner = {
  machine: "m1/host",
  bootId: "b1",
  pidNamespace: "pid:[1]",
  pid: 100,
  startTime: "5000",
};
const processes = new Map([
  [100, "5000"],
  [200, "6000"],
]);
const startTimeOf = (pid: number): string | null => processes.get(pid) ?? null;

t.test("an owner is gone only if it certainly ended", async (t) => {
  const cases: { name: string; owner: Partial<Owner>; fate: ReturnType<typeof judgeOwner> }[] = [
    { name: "itself", owner: {}, fate: "alive" },
    { name: "another process", owner: { pid: 200, startTime: "6000" }, fate: "alive" },
    { name: "no such process", owner: { pid: 300, startTime: "7000" }, fate: "gone" },
    { name: "a later process has its pid", owner: { pid: 200, startTime: "1000" }, fate: "gone" },
    {
      name: "another pid namespace",
      owner: { pidNamespace: "pid:[2]", pid: 300 },
      fate: "undecidable",
    },
    { name: "before this machine's reboot", owner: { bootId: "b0" }, fate: "gone" },
    { name: "another machine", owner: { bootId: "b0", machine: "m2/host" }, fate: "undecidable" },
    {
      name: "a machine without identity",
      owner: { bootId: "b0", machine: "" },
      fate: "undecidable",
    },
    { name: "a platform without /proc", owner: { bootId: "", startTime: "" }, fate: "undecidable" },
    { name: "no pid namespace known", owner: { pidNamespace: "" }, fate: "undecidable" },
    { name: "no pid", owner: { pid: 0 }, fate: "undecidable" },
  ];
  for (const { name, owner, fate } of cases) {
    t.equal(judgeOwner({ ...self, ...owner }, self, startTimeOf), fate, name);
  }
});

t.test("a process without a boot id cannot decide any owner's state", async (t) => {
  t.equal(judgeOwner(self, { ...self, bootId: "" }, startTimeOf), "undecidable");
});

const skip = ["linux", "darwin"].includes(process.platform) ? false : "needs Linux or macOS";

t.test("this process is alive", { skip }, async (t) => {
  const own = currentOwner();
  t.equal(judgeOwner(own, own, processStartTime), "alive");
  t.equal(processStartTime(2 ** 22 + 1), null, "beyond the largest pid");
});

t.test("on macOS, owners are identified with ioreg, sysctl and ps", { skip }, async (t) => {
  const { spawn, spawnSync } = childProcess;
  const outputs = new Map([
    ["/usr/sbin/ioreg", '  "model" = <"Mac15,6">\n  "IOPlatformUUID" = "MAC-1"\n'],
    ["/usr/sbin/sysctl", "BOOT-1\n"],
  ]);
  // `ps` is real: it takes the same options on Linux.
  const value = (program: string, args: string[], options: object) =>
    outputs.has(program)
      ? { status: 0, stdout: outputs.get(program) }
      : spawnSync(program, args, options);
  t.teardown(syncBuiltinESMExports);
  t.intercept(childProcess, "spawnSync", { value });
  t.intercept(process, "platform", { value: "darwin" });
  syncBuiltinESMExports();
  const child = spawn("sleep", ["600"]);
  t.teardown(() => void child.kill());
  const own = currentOwner();
  const pid = child.pid ?? 0;
  const other = { ...own, pid, startTime: processStartTime(pid) ?? "" };
  const judge = (owner: Owner): string => judgeOwner(owner, own, processStartTime);

  t.match(own, { machine: /^MAC-1\//, bootId: "BOOT-1", startTime: /\d\d:\d\d:\d\d \d{4}$/ });
  t.equal(judge(other), "alive");
  t.equal(judge({ ...other, startTime: "Thu Jan 1 00:00:00 1970" }), "gone", "a reused pid");
  outputs.set("/bin/ps", "");
  t.equal(judge(other), "undecidable", "ps fails");
  outputs.delete("/bin/ps");
  child.kill();
  await once(child, "exit");
  t.equal(judge(other), "gone");
});
