import type { ClockSkew } from "./clock-file.ts";
import { isOurs, listProcesses } from "./node-processes.ts";
import { createProgramClocks, turnEveryMs } from "./program-clocks.ts";

// Skews the clocks of all programs in a node's container, which shares the agent's process namespace.
// It patches every process that it sees, so it must never run in the process namespace of a machine.

const clocks = createProgramClocks(listProcesses, (pid) => !isOurs(pid));

/** Starts scanning for new programs, so that they are known before any clock fault is requested. */
export function watchPrograms(): void {
  setInterval(clocks.turn, turnEveryMs);
}

export function turnClocks(wanted: ClockSkew): void {
  clocks.turn(wanted);
}

/** The wall clock of the oldest program, read from its memory; null if no program is running. */
export function readClock(): number | null {
  const offsetMs = clocks.readOffset();
  return offsetMs === null ? null : Date.now() + offsetMs;
}
