import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import type { CpuShortage } from "../../../../reports/result.ts";

export type CpuMeter = {
  /** The figures since the start. Undefined if the user has turned the measurement off. */
  read(): CpuShortage | undefined;
  /** Adds a period that ends now, in which a process had no CPU. */
  addStall(ms: number): void;
  stop(): void;
};

const tickMs = 100;

/** Measures how short of CPU the machine is. `onTick` receives the milliseconds by which each timer was late. */
export function measureCpuShortage(onTick?: (lateMs: number) => void): CpuMeter {
  const start = { ms: performance.now(), pressureMs: readPressureMs(), stealMs: readStealMs() };
  const cores = Math.max(1, cpus().length);
  const totals = { ticks: 0, lateMs: 0, stalledMs: 0 };
  let tickAt = start.ms;
  let stalledUntil = start.ms;
  const timer = setInterval(() => {
    const lateMs = Math.max(0, performance.now() - tickAt - tickMs);
    tickAt = performance.now();
    totals.ticks += 1;
    totals.lateMs += lateMs;
    onTick?.(lateMs);
  }, tickMs);
  return {
    read() {
      if (process.env["WHITEWATER_IGNORE_OVERLOAD"] === "1") return undefined;
      const percent = (ms: number): number =>
        Math.min(100, Math.round((100 * ms) / Math.max(1, performance.now() - start.ms)));
      const pressurePercent = percent(readPressureMs() - start.pressureMs);
      return {
        ...(!Number.isNaN(pressurePercent) && { pressurePercent }),
        stealPercent: percent((readStealMs() - start.stealMs) / cores),
        lagMs: Math.round(totals.lateMs / Math.max(1, totals.ticks)),
        stalledPercent: totals.stalledMs > 0 ? Math.max(1, percent(totals.stalledMs)) : 0,
      };
    },
    addStall(ms) {
      // The stalls of several processes overlap.
      totals.stalledMs += Math.min(ms, performance.now() - stalledUntil);
      stalledUntil = performance.now();
    },
    stop: () => clearInterval(timer),
  };
}

/** How long at least one task has waited for a core. NaN if the kernel does not report it. */
function readPressureMs(): number {
  return Number(/^some .* total=(\d+)/.exec(readProc("pressure/cpu"))?.[1]) / 1000;
}

/** The time that the hypervisor took, summed over all cores. 0 if the kernel does not report it. */
export function readStealMs(): number {
  const fields = readProc("stat").split("\n", 1)[0]?.trim().split(/\s+/) ?? [];
  return Number(fields[8] ?? 0) * 10; // in ticks of 10 ms (USER_HZ is 100 wherever Node runs)
}

function readProc(name: string): string {
  try {
    return readFileSync(`/proc/${name}`, "utf8");
  } catch {
    return ""; // no /proc outside Linux
  }
}
