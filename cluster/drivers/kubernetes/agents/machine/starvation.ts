import { dirname, join } from "node:path";
import { type CpuWaits, createCpuWaits } from "../../../../interfaces/utilities/cpu-waits.ts";
import { readText } from "./processes.ts";

/** Measures a process's wait for a core between calls. A wait for the CPU limit of its container or pod is no excuse. */
export function measureStarvation(
  cgroup: string,
  waits: CpuWaits = createCpuWaits(),
  read: typeof readText = readText,
): (pid: number) => number {
  // With cgroup v1, each controller has its own hierarchy.
  const container = cgroup.replace("/freezer/", "/cpu/");
  const throttledMsOf = (folder: string): number => {
    const [, unit, time = 0] =
      /^throttled_(usec|time) (\d+)/m.exec(read(join(folder, "cpu.stat"))) ?? [];
    return Number(time) / (unit === "usec" ? 1e3 : 1e6);
  };
  let throttledMs = 0;
  return (pid) => {
    const beforeMs = throttledMs;
    const [waitedMs = 0] = waits.sample(new Map([["container", pid]])).values();
    throttledMs = Math.max(beforeMs, throttledMsOf(container) + throttledMsOf(dirname(container)));
    return Math.max(0, waitedMs - (throttledMs - beforeMs));
  };
}
