// At a crash point, a thread of the node stalls at a chosen file operation, and the node then crashes. The fault waits for that
// between its lines `inject` and `injected`.
import type { Op } from "porcupine-ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import type { Generator } from "./generator.ts";
import { runLines } from "./run-lines.ts";

/** A file operation that every write needs comes within this time. A rarer one, such as a compaction, may need overwrites. */
const freshNs = 1e9;

/**
 * Follows the history, and makes a loss at a crash point visible. While a node is about to stall, each write gets a new key,
 * because a conditional write to a contended key is often rejected, and then there is nothing to lose. After the crash, the
 * keys are only read, so that no later write replaces a lost one.
 */
export function renewKeysAtCrashes(generator: Generator): { push(op: Op): void } {
  const waiting = new Set<string>();
  let freshUntilNs = -Infinity;
  return {
    push(op) {
      if (op.time < freshUntilNs && op.type === "invoke" && generator.objectsOf(op).length > 0)
        generator.renewKeys?.();
      const line = runLines.read(op);
      if (line?.f === "inject" && traitsOf(line.value.fault).stopsLater) {
        waiting.add(line.value.id);
        if (line.value.detail["during"] !== "restart") freshUntilNs = op.time + freshNs;
      } else if (line?.f === "injected" && waiting.delete(line.value.id)) {
        freshUntilNs = -Infinity;
        generator.renewKeys?.();
      }
    },
  };
}
