import { inTurn } from "../../cluster/interfaces/callbacks.ts";
import type { Fault } from "../fault.ts";
import { stopFault } from "./shared/stop-fault.ts";

/**
 * Kills its targets, erases their disks and restarts them under the same name. They lose votes and entries that other nodes
 * rely on, which Raft does not survive.
 */
export const fault: Fault = stopFault({
  name: "wipe",
  summary: "Kill nodes and restart them with an empty disk, which Raft does not tolerate",
  examples: ["{ fault: wipe, nodes: minority, every: 12s, for: 1s }"],
  needs: "wipe",
  effect: (targets, hasRealDisks) => ({
    down: targets,
    forgets: targets,
    ...(hasRealDisks && { damaged: targets }),
  }),
  stop: (control, node, done) =>
    inTurn([(next) => control.kill(node, next), (next) => control.wipe(node, next)], done),
  counter: "wipes",
});
