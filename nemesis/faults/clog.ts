import type { Fault } from "../fault.ts";
import { provenByProbes } from "../probes/link-probe.ts";
import { amountSchema, drawNumber, durationSchema } from "../targets/draw-numbers.ts";
import { linkFault } from "./shared/link-fault.ts";

/**
 * Holds back every frame on its targets' links, and delivers them all at the heal. It acts as a partition while it lasts,
 * followed by outdated requests and votes. The frames arrive in a burst or, with `drain`, spread over that time, in order and
 * with their original spacing scaled to fit.
 */
export const fault: Fault = linkFault({
  name: "clog",
  summary: "Hold back messages between nodes and deliver them late",
  examples: ["{ fault: clog, to: leader, drain: 100ms..500ms, every: 10s, for: 2s }"],
  promisedWith: "slow-links",
  needsNoLoad: true,
  stateProof: "links",
  mark: "cut",
  parameters: {
    drain: {
      ...durationSchema,
      description:
        "The time over which the held messages are delivered after the fault ends. Default: all at once.",
    },
  },
  detail: { drainMs: amountSchema },
  // Use no random numbers unless `drain` is set, so that existing seeds give the same schedules.
  draw: ({ drain }, rng) => (drain === undefined ? {} : { drainMs: drawNumber(drain, rng, 0) }),
  ...provenByProbes,
});
