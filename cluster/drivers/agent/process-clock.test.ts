import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, readFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import t, { type Test } from "tap";
import { patchClock } from "./process-clock.ts";
import { isSupportedProcessor } from "./processors.ts";
import { createProgramClocks } from "./program-clocks.ts";

/** The numbers of epoll_create1, epoll_ctl and epoll_pwait. */
const [create, control, wait] = process.arch === "arm64" ? [20, 21, 22] : [291, 233, 281];

/** For each byte of input, prints three clocks and how often epoll_wait was interrupted, which every stop does. */
const program = `
use Time::HiRes qw(gettimeofday clock_gettime);
my ($poll, $event, $interrupts) = (syscall(${create}, 0), pack("QQ", 1, 0), 0);
syscall(${control}, $poll, 1, 0, $event);
for (;;) {
  $interrupts++ while syscall(${wait}, $poll, $event, 1, -1, 0, 8) < 0;
  sysread(STDIN, my $byte, 1) or exit;
  syswrite(STDOUT, join(" ", $interrupts, time, scalar(gettimeofday), clock_gettime(0)));
}`;

const isSupported =
  process.platform === "linux" &&
  isSupportedProcessor &&
  spawnSync("perl", ["-MTime::HiRes", "-e1"]).status === 0;
const skip = isSupported ? false : "needs Linux on x86-64 or arm64, and Perl";

async function start(t: Test, perl = "perl") {
  const child = spawn(perl, ["-e", program], { stdio: ["pipe", "pipe", "inherit"] });
  t.teardown(() => void child.kill("SIGKILL"));
  const ask = async (): Promise<number[]> => {
    child.stdin.write("?");
    return String((await once(child.stdout, "data"))[0])
      .split(" ")
      .map(Number);
  };
  await ask();
  return { child, ask, pid: child.pid ?? 0 };
}

t.test("an offset moves all three clocks, and interrupts no system call", { skip }, async (t) => {
  const { ask, pid } = await start(t);
  const clock = await patchClock(pid);
  t.teardown(() => clock.close());
  const [interruptsByPatch] = await ask();

  for (const offsetMs of [90_999, -90_250, 0]) {
    clock.set(offsetMs);
    const from = (Date.now() + offsetMs - 1) / 1000;
    const [interrupts, whole = 0, ...exact] = await ask();
    const to = (Date.now() + offsetMs + 2) / 1000;

    t.ok(whole > from - 3 && whole <= to, `time at ${offsetMs}`);
    for (const seconds of exact) t.ok(seconds >= from && seconds <= to, `${seconds - from}`);
    t.same([clock.read(), interrupts], [offsetMs, interruptsByPatch]);
  }
});

t.test("a stopped process stays stopped, and one that exited has no clock", { skip }, async (t) => {
  const { child, pid } = await start(t);
  const untilStopped = async (): Promise<void> => {
    while (!/State:\sT.*TracerPid:\s0/s.test(readFileSync(`/proc/${pid}/status`, "utf8")))
      await nextTurn();
  };
  child.kill("SIGSTOP");
  await untilStopped();

  const clock = await patchClock(pid);
  t.teardown(() => clock.close());
  t.ok(clock.set(1000));
  await untilStopped();

  child.kill("SIGKILL");
  await once(child, "exit");
  t.same([clock.set(0), clock.read()], [false, null]);
});

t.test("a node with a program under Rosetta has no verified clock", { skip }, async (t) => {
  const native = await start(t);
  (await patchClock(native.pid)).close();
  const pids = [native.pid];
  const clocks = createProgramClocks(
    () => pids,
    () => true,
  );
  t.teardown(clocks.close);
  clocks.turn({ offsetMs: 1000, rate: 1, sinceMs: 0 });
  t.equal(clocks.readOffset(), 1000);

  const translator = `${t.testdir()}/rosetta`;
  copyFileSync(`/proc/${native.pid}/exe`, translator);
  pids.push((await start(t, translator)).pid);
  while (!clocks.turn()) await nextTurn();

  t.equal(clocks.readOffset(), null);
});
