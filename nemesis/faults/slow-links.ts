import type { Fault } from "../fault.ts";
import { provenByCounters } from "../probes/counter-probe.ts";
import { amountSchema, drawNumber, durationSchema } from "../targets/draw-numbers.ts";
import { linkFault } from "./shared/link-fault.ts";

/**
 * Delays every frame on its targets' links.
 *
 * Each frame gets its own delay, so frames overtake each other. That produces late requests, replies from an older term and
 * responses to duplicate requests. With `latency` and `jitter`, frames stay in order, as between two data centres.
 */
export const fault: Fault = linkFault({
  name: "slow-links",
  summary: "Add network latency between nodes, with or without reordering",
  examples: [
    "{ fault: slow-links, nodes: all, direction: both, latency: 80ms, jitter: 20ms, every: 15s, for: 5s }",
    "{ fault: slow-links, from: leader, delayUpTo: 300ms, every: 10s, for: 3s }",
  ],
  mark: "slow",
  parameters: {
    delayUpTo: {
      ...durationSchema,
      description:
        "The upper limit of a random delay for each message, which reorders messages. Ignored if `latency` or `jitter` is set. Default: `100ms`.",
    },
    latency: {
      ...durationSchema,
      description: "A fixed delay for each message. Messages stay in order. Default: `0s`.",
    },
    jitter: {
      ...durationSchema,
      description:
        "The upper limit of a random delay that is added to `latency`. Messages stay in order. Default: `0s`.",
    },
  },
  detail: { delayMinMs: amountSchema, delayMaxMs: amountSchema, isOrdered: { type: "boolean" } },
  draw({ delayUpTo, latency, jitter }, rng) {
    if (latency === undefined && jitter === undefined) {
      return { delayMaxMs: drawNumber(delayUpTo, rng, 100) };
    }
    const delayMinMs = drawNumber(latency, rng, 0);
    const delayMaxMs = delayMinMs + drawNumber(jitter, rng, 0);
    return delayMaxMs === 0 ? "no delay" : { delayMinMs, delayMaxMs, isOrdered: true };
  },
  ...provenByCounters({
    hit: ["framesDelayed"],
    evidence: (hits) => `the network delayed ${hits} messages`,
  }),
});
