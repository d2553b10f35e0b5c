import type { Fault } from "../fault.ts";
import { provenByCounters } from "../probes/counter-probe.ts";
import { drawNumber, permilleSchema, shareSchema } from "../targets/draw-numbers.ts";
import { linkFault } from "./shared/link-fault.ts";

/** Drops a fraction of the frames on its targets' links, and duplicates another fraction. */
export const fault: Fault = linkFault({
  name: "lossy-links",
  summary: "Cause packet loss and duplication between nodes",
  examples: [
    "{ fault: lossy-links, nodes: all, direction: both, loss: 5%..30%, every: 10s, for: 3s }",
  ],
  promisedWith: "slow-links",
  mark: "lossy",
  parameters: {
    loss: {
      ...shareSchema,
      description: "The percentage of messages or packets to drop. Default: `10%`.",
    },
    duplicates: {
      ...shareSchema,
      description:
        "The percentage of messages to deliver twice. Only the simulator duplicates messages. Default: `10%`.",
    },
  },
  detail: { lossPermille: permilleSchema, duplicatePermille: permilleSchema },
  draw: ({ loss, duplicates }, rng) => {
    const lossPermille = drawNumber(loss, rng, 100);
    const duplicatePermille = drawNumber(duplicates, rng, 100);
    if (lossPermille + duplicatePermille === 0) return "loss and duplicates are both 0%";
    return { lossPermille, duplicatePermille };
  },
  fit(instance, capabilities) {
    if (capabilities.has("double-frames")) return instance;
    const { duplicatePermille: _, ...detail } = instance.detail;
    return detail["lossPermille"]
      ? { ...instance, detail }
      : "this driver cannot duplicate messages";
  },
  ...provenByCounters({
    met: ["framesRisked"],
    hit: ["framesLost", "framesDuplicated"],
    chancePermille: ({ lossPermille, duplicatePermille }) =>
      Math.min(1000, Number(lossPermille ?? 0) + Number(duplicatePermille ?? 0)),
    evidence: (hits) => `the network dropped or duplicated ${hits} messages`,
  }),
});
