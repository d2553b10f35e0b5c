import type { Fault } from "../fault.ts";
import { provenByProbes } from "../probes/link-probe.ts";
import { amountSchema, drawNumber, durationSchema } from "../targets/draw-numbers.ts";
import { linkFault } from "./shared/link-fault.ts";

/**
 * Holds back every frame on the links of its targets and lets all of them arrive at heal: a
 * partition as long as it lasts, then requests and votes from the past. They come in a burst, or, with
 * `drain`, within this time, in order and as far apart as they were sent, in proportion.
 */
export const fault: Fault = linkFault({
  name: "clog",
  summary: "Hold back messages between nodes and deliver them late",
  examples: ["{ fault: clog, to: leader, drain: 100ms..500ms, every: 10s, for: 2s }"],
  mark: "cut",
  parameters: {
    drain: {
      ...durationSchema,
      description:
        "The time over which the held messages are delivered after the fault ends. Default: all at once.",
    },
  },
  detail: { drainMs: amountSchema },
  // One that is not asked for is not drawn: schedules with a seed stay what they were.
  draw: ({ drain }, rng) => (drain === undefined ? {} : { drainMs: drawNumber(drain, rng, 0) }),
  ...provenByProbes,
});
