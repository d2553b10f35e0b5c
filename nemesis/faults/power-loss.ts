import type { Unsynced } from "../../cluster/interfaces/disks.ts";
import type { Fault } from "../fault.ts";
import { stopFault } from "./shared/stop-fault.ts";

const survivals = ["all", "none", "prefix", "torn"] as const satisfies readonly Unsynced[];

/**
 * Cuts the power of its targets and restarts them later. Writes that no fsync has confirmed are lost, partly lost or torn. The
 * fault may hit all nodes at once, because no node may rely on such writes.
 */
export const fault: Fault = stopFault({
  name: "power-loss",
  summary: "Kill nodes, discard writes that they did not fsync, and restart them later",
  examples: [
    "{ fault: power-loss, nodes: all, survives: [none, torn], every: 10s, restartAfter: 1s }",
  ],
  needs: "power-loss",
  words: {
    survives: {
      values: survivals,
      description:
        "Which unsynced writes survive: `all`, `none`, the oldest ones (`prefix`), or the oldest ones and a partly written record (`torn`). Default: chosen at random.",
    },
  },
  stop: (control, node, done, { survives }) =>
    control.losePower(node, survivals.find((word) => word === survives) ?? "none", done),
  counter: "powerLosses",
  evidence: (answers, hits) => `${answers}; ${hits} power losses`,
});
