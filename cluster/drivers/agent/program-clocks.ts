import type { ClockSkew } from "./clock-file.ts";
import { ProcessClock } from "./process-clock.ts";
import { UnpatchableError } from "./write-code.ts";

/** The interval for finding new programs. A clock rate is applied in steps of this length. */
export const turnEveryMs = 20;
/** Each attempt to trace a process stops it, so the agent gives up after this many. */
const failuresMax = 3;

export const trueTime: ClockSkew = { offsetMs: 0, rate: 1, sinceMs: 0 };

/** Applies a clock fault to a changing set of processes. Each is patched once, so that its wall clock adds an offset. */
export type ProgramClocks = {
  /** Applies a new skew, or the last one again. False if a process needs another attempt. */
  turn(skew?: ClockSkew): boolean;
  /** The offset of the oldest program in milliseconds, read from its memory; null if no program is running. */
  readOffset(): number | null;
  close(): void;
};

/** `mayPatch` is asked immediately before a listed process is patched. */
export function createProgramClocks(
  list: () => readonly number[],
  mayPatch: (pid: number) => boolean,
): ProgramClocks {
  const clocks = new Map<number, ProcessClock>();
  const failures = new Map<number, number>();
  let skew = trueTime;

  function forget(pid: number): void {
    clocks.get(pid)?.close();
    clocks.delete(pid);
  }

  function set(pid: number, offsetMs: number): boolean {
    if (clocks.get(pid)?.set(offsetMs) === true) return true;
    forget(pid);
    try {
      if (failures.get(pid) === failuresMax || !mayPatch(pid)) return true;
      const clock = new ProcessClock(pid);
      clocks.set(pid, clock);
      failures.delete(pid);
      return clock.set(offsetMs);
    } catch (error) {
      // The process has exited or cannot be patched right now. The next scan retries it.
      if (error instanceof UnpatchableError) failures.set(pid, (failures.get(pid) ?? 0) + 1);
      return false;
    }
  }

  return {
    turn(wanted = skew) {
      skew = wanted;
      const offsetMs = skew.offsetMs + (Date.now() - skew.sinceMs) * (skew.rate - 1);
      const pids = list();
      for (const pid of failures.keys()) if (!pids.includes(pid)) failures.delete(pid);
      for (const pid of clocks.keys()) if (!pids.includes(pid)) forget(pid);
      return pids.map((pid) => set(pid, offsetMs)).every(Boolean);
    },
    readOffset() {
      // While one program keeps the true time, the clock of another proves nothing.
      if ([...failures.values()].includes(failuresMax)) return null;
      for (const [, clock] of [...clocks].sort(([one], [other]) => one - other)) {
        const offsetMs = clock.read();
        if (offsetMs !== null) return offsetMs;
      }
      return null;
    },
    close() {
      for (const pid of clocks.keys()) forget(pid);
    },
  };
}
