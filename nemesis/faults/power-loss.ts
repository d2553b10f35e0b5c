import type { PowerLoss, Unsynced } from "../../cluster/interfaces/disks.ts";
import type { Fault } from "../fault.ts";
import { addedTo, hasDisks, withDisks } from "../probes/disk-probe.ts";
import { describeAnswers } from "../probes/status-probe.ts";
import { partOf } from "../probes/stop-probe.ts";
import { stopFault } from "./shared/stop-fault.ts";

const survivals = ["all", "none", "prefix", "torn"] as const satisfies readonly Unsynced[];

const stop = stopFault({
  name: "power-loss",
  summary: "Kill nodes, discard writes that they did not fsync, and restart them later",
  examples: ["{ fault: power-loss, nodes: all, survives: [none, torn], every: 10s, for: 1s }"],
  color: "blue",
  needsNoLoad: true,
  stateProof: "down",
  needs: "power-loss",
  healVerb: "restart",
  cutsPower: true,
  losesUnsynced: ({ survives }) => survives !== "all",
  words: {
    survives: {
      values: survivals,
      description:
        "Which unsynced writes survive: `all`, `none`, the oldest ones (`prefix`), or the oldest ones and a partly written record (`torn`). In Docker, `prefix` keeps the first sectors that reach the device, and `torn` keeps a random half of the unflushed sectors. Both need FUSE. Default: `none` in Docker, and chosen at random in the simulator.",
    },
  },
  stop: (control, node, done, { survives }) =>
    control.losePower(node, survivals.find((word) => word === survives) ?? "none", done),
  counter: "powerLosses",
  evidence: (answers, hits) => `${answers}; ${hits} power losses`,
});

/**
 * Cuts the power of its targets and restarts them later. Writes that no fsync has confirmed are lost, partly lost or torn. The
 * fault may hit all nodes at once, because no node may rely on such writes.
 */
export const fault: Fault = {
  ...stop,
  variants: {
    parameter: "survives",
    values: survivals,
    defaults: defaultSurvivals,
    scriptDefault: "none",
    needs: (survives) => ({
      capability: survives === "prefix" || survives === "torn" ? "torn-writes" : "power-loss",
    }),
  },

  resolve: (view, parameters, rng) =>
    stop.resolve(view, { survives: defaultSurvivals(view.hasRealDisks), ...parameters }, rng),

  probe: withDisks(stop.probe),

  judge(instance, looks) {
    const counted = stop.judge(instance, looks);
    if (!hasDisks(looks) || instance.detail["survives"] === "all") return counted;
    // A baseline that a script took early may precede other power losses, so this one is the last.
    const losses = addedTo("powerLosses", looks).map(([node, all]) => [node, all.at(-1)] as const);
    const described = losses.map(([node, loss]) => `${node} ${describeLoss(loss)}`);
    return {
      effective: tookEffect(losses.map(([, loss]) => loss)),
      leavesTrace: true,
      healed: counted.healed,
      evidence: () => [...described, describeAnswers(partOf(looks, "answers"))].join("; "),
    };
  },
};

/** Real disks lose a part of their unsynced writes only with a FUSE layer, which a plain power loss should not need. */
function defaultSurvivals(hasRealDisks = false): readonly Unsynced[] {
  return hasRealDisks ? ["none"] : survivals;
}

/** With `prefix` and `torn`, all writes may survive by chance, which proves nothing either way. */
function tookEffect(losses: readonly (PowerLoss | undefined)[]): boolean | null {
  const isProven = (loss?: PowerLoss): boolean =>
    loss?.isUnsyncedLost === true || (loss?.sectors?.lost ?? 0) > 0;
  if (losses.length === 0 || losses.some((loss) => !isProven(loss) && loss?.sectors === undefined))
    return false;
  return losses.some(isProven) ? true : null;
}

function describeLoss(loss: PowerLoss | undefined): string {
  if (loss === undefined) return "did not lose power";
  const { isUnsyncedLost, lostMs, sectors } = loss;
  const seconds = `${(lostMs / 1000).toFixed(1)} s`;
  // Each file loses its own share, so the test file does not speak for the others.
  if (sectors !== undefined)
    return `lost ${sectors.lost} of ${sectors.lost + sectors.kept} unflushed sectors, and the last ${seconds} of a test file`;
  return isUnsyncedLost
    ? `lost the last ${seconds} of unsynced writes`
    : "kept an unsynced test write";
}
