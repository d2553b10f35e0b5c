import { inTurn } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault } from "../fault.ts";
import { wasHit } from "../probes/counter-probe.ts";
import { partOf } from "../probes/stop-probe.ts";
import { stopFault } from "./shared/stop-fault.ts";

const stop = stopFault({
  name: "wipe",
  summary: "Kill nodes and restart them with an empty disk, which Raft does not tolerate",
  examples: ["{ fault: wipe, nodes: minority, every: 12s, for: 1s }"],
  color: "brown",
  needs: "wipe",
  healVerb: "restart",
  effect: (targets, hasRealDisks) => ({
    down: targets,
    forgets: targets,
    ...(hasRealDisks && { damaged: targets }),
  }),
  stop: (control, node, done) =>
    inTurn([(next) => control.kill(node, next), (next) => control.wipe(node, next)], done),
  counter: "wipes",
});

/**
 * Kills its targets, erases their disks and restarts them under the same name. They lose votes and entries that other nodes
 * rely on, which Raft does not survive.
 */
export const fault: Fault = {
  ...stop,
  erasesData: true,
  judge(instance, looks) {
    const stopped = stop.judge(instance, looks);
    if (instance.effect.damaged === undefined) return stopped;
    // On a real disk, the driver counts only a directory that it has read back empty. The node may have been down already.
    const { before, during, after } = partOf(looks, "counts");
    const isEmptied = [during, after].some((look) => wasHit({ before, during: look, after }, 1000));
    const found = isEmptied ? "was empty" : "was not seen empty";
    return {
      effective: isEmptied,
      leavesTrace: true,
      healed: stopped.healed,
      evidence: () => `the data directory ${found}; ${stopped.evidence()}`,
    };
  },
};
