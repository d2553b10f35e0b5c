import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createCpuWaits } from "./cpu-waits.ts";

t.test("measures the longest wait of a node's threads between two samples", async (t) => {
  let threads: number[][] = [];
  const waits = createCpuWaits(() =>
    threads.map(([id = 0, ranMs = 0, waitedMs = 0]) => ({ id, ranMs, waitedMs })),
  );
  const sample = (...now: number[][]) => {
    threads = now;
    return waits.sample(new Map([["n1", now[0]?.[0] ?? 0]])).get("n1");
  };
  t.equal(sample([11, 0, 5000]), undefined, "nothing to compare with");
  t.equal(sample([11, 0, 5700], [12, 0, 9000]), 700);
  t.equal(sample([11, 10, 5700], [12, 50, 9950]), 950, "only a background thread is starved");
  t.equal(sample([11, 910, 5800], [12, 150, 10_850]), 100, "the node competes with itself");
  t.equal(sample([13, 0, 9000]), undefined, "a restarted node");
});

const isLinux = existsSync("/proc/self/schedstat");
const skip = isLinux ? false : "only Linux tells how long a process waited for a core";

t.test("child processes that share cores wait for CPU", { skip }, async (t) => {
  const count = 6 * availableParallelism();
  const parent = "while :; do :; done & read end; kill $!";
  const busy = Array.from({ length: count }, () => spawn("sh", ["-c", parent]));
  t.teardown(async () => {
    for (const child of busy) {
      child.stdin.end();
      await once(child, "exit");
    }
  });
  const pids = new Map(busy.map(({ pid = 0 }, at) => [`n${at}`, pid]));
  const waits = createCpuWaits();
  waits.sample(pids);
  let waitedMs = 0;
  for (let polls = 0; polls < 100 && waitedMs < 2000; polls++) {
    await sleep(100);
    for (const ms of waits.sample(pids).values()) waitedMs += ms;
  }
  t.ok(waitedMs >= 2000);
});
