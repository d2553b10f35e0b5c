import { type CpuWaits, createCpuWaits } from "../../../../interfaces/utilities/cpu-waits.ts";
import { readText } from "./processes.ts";

const idleShareMax = 0.2;

/** Measures a process's wait for a core between calls. Next to idle cores, it waits for its own CPU limit, which is no excuse. */
export function measureStarvation(
  waits: CpuWaits = createCpuWaits(),
  read: typeof readText = readText,
): (pid: number) => number {
  let last = { idle: 0, all: 0 };
  return (pid) => {
    const ticks = read("/proc/stat").split(/\s+/, 9).slice(1).map(Number);
    const [idle = 0, ioWait = 0] = ticks.slice(3);
    const now = { idle: idle + ioWait, all: ticks.reduce((sum, one) => sum + one, 0) };
    const isBusy = now.idle - last.idle < idleShareMax * (now.all - last.all);
    const [waitedMs = 0] = waits.sample(new Map([["container", pid]])).values();
    last = now;
    return isBusy ? waitedMs : 0;
  };
}
