import type { Done, RequestDelay } from "../../cluster/interfaces/control.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import { marked } from "../effect.ts";
import type { Fault, FaultContext, Instance, Observation } from "../fault.ts";
import { provenByCounters } from "../probes/counter-probe.ts";
import {
  amountSchema,
  drawNumber,
  durationSchema,
  permilleSchema,
  shareSchema,
} from "../targets/draw-numbers.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";

const defaults: RequestDelay = { chancePermille: 100, delayMaxMs: 2000 };

/** Delays a fraction of the clients' requests, so that a request can arrive after its retry and after the client's next ones. */
export const fault: Fault = {
  name: "late-requests",
  summary: "Delay some client requests by seconds, so that they arrive after their retries",
  examples: ["{ fault: late-requests, chance: 5%..20%, delayUpTo: 3s, every: 10s, for: 5s }"],
  needs: "delay-requests",
  isExclusive: true,
  parameters: {
    nodes: {
      ...nodesSchema,
      description: "The nodes whose client requests are affected. Default: `all`.",
    },
    chance: {
      ...shareSchema,
      description: "The percentage of client requests to delay. Default: `10%`.",
    },
    delayUpTo: {
      ...durationSchema,
      description: "The upper limit of the random delay of a request. Default: `2s`.",
    },
  },
  required: [],

  resolve(view, { nodes, chance, delayUpTo }, rng) {
    // A node's counters cannot distinguish two instances.
    if (marked(view.effects, "lateRequests").length > 0) return "requests already late";
    const targets = drawNodes(nodes, view, rng, () => null, "all");
    if (typeof targets === "string") return targets;
    const detail = {
      chancePermille: drawNumber(chance, rng, defaults.chancePermille),
      delayMaxMs: drawNumber(delayUpTo, rng, defaults.delayMaxMs),
    };
    return whyIdle(detail) ?? { targets, detail, effect: { lateRequests: targets } };
  },

  detail: () => ({ chancePermille: permilleSchema, delayMaxMs: amountSchema }),
  effectOf: ({ targets, detail }) => whyIdle(detail) ?? { lateRequests: targets },
  inject: (context, instance, done) => set(context, instance, delayOf(instance.detail), done),
  heal: (context, instance, done) => set(context, instance, null, done),

  ...provenByCounters({
    met: ["requestsRisked"],
    hit: ["requestsDelayed"],
    isRare: true,
    chancePermille: (detail) => delayOf(detail).chancePermille,
    evidence: (hits) => `the network delayed ${hits} client requests`,
  }),
};

function delayOf(detail: Observation): RequestDelay {
  return { ...defaults, ...detail };
}

function whyIdle(detail: Observation): string | null {
  const { chancePermille, delayMaxMs } = delayOf(detail);
  return chancePermille * delayMaxMs === 0 ? "chance or delayUpTo is 0" : null;
}

function set(
  { control }: FaultContext,
  { targets }: Instance,
  delay: RequestDelay | null,
  done: Done,
): void {
  const { delayRequests } = control;
  if (delayRequests === undefined) done(new Error("this driver cannot delay client requests"));
  else forEach(targets, (node, next) => delayRequests(node, delay, next), done);
}
