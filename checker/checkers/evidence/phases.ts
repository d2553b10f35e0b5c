import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";

/**
 * Reduces a history to the operations that were invoked in a phase, and keeps all nemesis lines. Returns null if the phase
 * never started. A nemesis line `phase` starts a phase and ends the previous one.
 */
export function opsOfPhase(ops: readonly Op[], phase: string): Op[] | null {
  const open = new Set<Op["process"]>();
  let isInside = false;
  let hasStarted = false;
  const kept = ops.filter((op) => {
    const { process, type } = op;
    const line = checkedLines.read(op);
    if (line !== undefined) {
      if (line.f === "phase") isInside = line.value.name === phase;
      hasStarted ||= isInside;
      return true;
    }
    if (type !== "invoke") return open.delete(process);
    if (isInside) open.add(process);
    return isInside;
  });
  return hasStarted ? kept : null;
}
