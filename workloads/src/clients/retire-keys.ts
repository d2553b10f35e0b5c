import type { Op } from "porcupine-ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Generator } from "./generator.ts";
import { runLines } from "./run-lines.ts";

/**
 * Follows the history, and makes some writes during each fault the last ones of their objects. A later write could repair a stale
 * cache. Most objects retire only when the fault ends, because their replacements are in no cache yet.
 */
export function retireDuringFaults(generator: Generator, rng: Rng): { push(op: Op): void } {
  const active = new Set<unknown>();
  const written: Op[] = [];
  return {
    push(op) {
      if (op.type === "invoke" && op.custom === "write" && active.size > 0) {
        if (rng.chance(1, 8)) generator.retire(op);
        else if (rng.chance(2, 3)) written.push(op);
      }
      const line = runLines.read(op);
      if (line === undefined) return;
      if (line.f === "inject") active.add(line.value.id);
      if (line.f === "healed") active.delete(line.value.id);
      // A network fault ends at `heal`, but a restart lasts until `healed`.
      if (line.f === "heal" || line.f === "healed") written.splice(0).forEach(generator.retire);
    },
  };
}
