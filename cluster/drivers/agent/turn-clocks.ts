import { readdirSync, readlinkSync } from "node:fs";
import type { ClockSkew } from "./clock-file.ts";
import { ProcessClock } from "./process-clock.ts";
import { TracerError } from "./write-code.ts";

// Skews the clocks of all programs in a node's container, which shares the agent's process namespace.

/** The interval for finding new programs. A clock rate is applied in steps of this length. */
const everyMs = 20;
/** Each attempt to trace a process stops it, so the agent gives up after this many. */
const failuresMax = 3;

const clocks = new Map<number, ProcessClock>();
const failures = new Map<number, number>();
let skew: ClockSkew = { offsetMs: 0, rate: 1, sinceMs: 0 };

/** Starts scanning for new programs, so that they are known before any clock fault is requested. */
export function watchPrograms(): void {
  setInterval(turnAll, everyMs);
}

export function turnClocks(wanted: ClockSkew): void {
  skew = wanted;
  turnAll();
}

/** The wall clock of the oldest program, read from its memory; null if no program is running. */
export function readClock(): number | null {
  // While one program keeps the true time, the clock of another proves nothing.
  if ([...failures.values()].includes(failuresMax)) return null;
  for (const [, clock] of [...clocks].sort(([one], [other]) => one - other)) {
    const offsetMs = clock.read();
    if (offsetMs !== null) return Date.now() + offsetMs;
  }
  return null;
}

function turnAll(): void {
  const { offsetMs, rate, sinceMs } = skew;
  const nowMs = offsetMs + (Date.now() - sinceMs) * (rate - 1);
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  for (const pid of pids.map(Number)) {
    const known = clocks.get(pid);
    if (known?.set(nowMs) === true) continue;
    known?.close();
    clocks.delete(pid);
    try {
      if (failures.get(pid) === failuresMax || isOurs(pid)) continue;
      const clock = new ProcessClock(pid);
      clocks.set(pid, clock);
      clock.set(nowMs);
      failures.delete(pid);
    } catch (error) {
      // The process has exited or cannot be patched right now. The next scan retries it.
      if (error instanceof TracerError) failures.set(pid, (failures.get(pid) ?? 0) + 1);
    }
  }
  for (const pid of failures.keys()) if (!pids.includes(String(pid))) failures.delete(pid);
  for (const [pid, clock] of clocks) {
    if (pids.includes(String(pid))) continue;
    clock.close();
    clocks.delete(pid);
  }
}

/** Whether this is the agent or one of its children, which see the agent's files. */
function isOurs(pid: number): boolean {
  return readlinkSync(`/proc/${pid}/ns/mnt`) === readlinkSync("/proc/self/ns/mnt");
}
