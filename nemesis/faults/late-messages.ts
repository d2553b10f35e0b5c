import type { Fault } from "../fault.ts";
import { provenByCounters } from "../probes/counter-probe.ts";
import {
  drawNumber,
  durationSchema,
  permilleSchema,
  shareSchema,
} from "../targets/draw-numbers.ts";
import { nodesSchema } from "../targets/select-nodes.ts";
import { linkFault } from "./shared/link-fault.ts";

const onLinks = linkFault({
  name: "late-messages",
  summary: "Deliver old messages between nodes again, long after they were sent",
  examples: [
    "{ fault: late-messages, every: 10s, for: 5s }",
    "{ fault: late-messages, to: leader, interval: 200ms, onChange: 100%, withhold: 30%, every: 10s, for: 3s }",
  ],
  mark: "late",
  parameters: {
    nodes: { ...nodesSchema, description: "The nodes whose links are affected. Default: `all`." },
    interval: {
      ...durationSchema,
      description: "The average time between two old messages on each link. Default: `1s`.",
    },
    onChange: {
      ...shareSchema,
      description:
        "The chance, for each link and message type, that a node receives an old message just after it restarts or changes its role or term. Default: `30%`.",
    },
    withhold: {
      ...shareSchema,
      description:
        "The simulator saves some messages to deliver them again later. This is the chance that it also drops the original of a saved message, and all messages of that type on the link for up to 1 s. Default: `5%`.",
    },
  },
  detail: {
    repeatEveryMs: { type: "number", minimum: 1 },
    onChangePermille: permilleSchema,
    withholdPermille: permilleSchema,
  },
  draw: ({ interval, onChange, withhold }, rng) => ({
    repeatEveryMs: Math.max(1, drawNumber(interval, rng, 1000)),
    onChangePermille: drawNumber(onChange, rng, 300),
    withholdPermille: drawNumber(withhold, rng, 50),
  }),
  ...provenByCounters({
    hit: ["framesRepeated", "framesWithheld"],
    isRare: true,
    evidence: (hits) => `the network repeated or withheld ${hits} messages`,
  }),
});

/**
 * Delivers old frames again, at random moments and just after their receiver restarts or changes its role or term. No other
 * fault lets a node receive a frame from several terms ago.
 */
export const fault: Fault = {
  ...onLinks,
  needs: "repeat-frames",
  resolve: (view, written, rng) => onLinks.resolve(view, { nodes: "all", ...written }, rng),
  // A scripted instance may omit its detail.
  inject: (context, { detail, ...instance }, done) =>
    onLinks.inject(context, { ...instance, detail: { repeatEveryMs: 1000, ...detail } }, done),
};
