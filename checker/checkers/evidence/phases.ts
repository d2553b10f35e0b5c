import { fieldsOf } from "../../base/json.ts";
import type { Op } from "../../history/history.ts";

/**
 * Reduces a history to the operations that were invoked in a phase, and keeps all nemesis lines. Returns null if the phase
 * never started. A nemesis line `phase` starts a phase and ends the previous one.
 */
export function opsOfPhase(ops: readonly Op[], phase: string): Op[] | null {
  const open = new Set<Op["process"]>();
  let isInside = false;
  let hasStarted = false;
  const kept = ops.filter(({ process, type, f, value }) => {
    if (process === "nemesis") {
      if (f === "phase") isInside = fieldsOf(value)["name"] === phase;
      hasStarted ||= isInside;
      return true;
    }
    if (type !== "invoke") return open.delete(process);
    if (isInside) open.add(process);
    return isInside;
  });
  return hasStarted ? kept : null;
}
