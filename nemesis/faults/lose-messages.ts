import type { Done } from "../../cluster/interfaces/control.ts";
import { withServices } from "../../cluster/interfaces/topology.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Observation } from "../fault.ts";
import { judgeClientTraffic, probeClientTraffic } from "../probes/client-traffic-probe.ts";
import { drawNumber, permilleSchema, shareSchema } from "../targets/draw-numbers.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";

/** Status requests per target in one probe. With 10% loss, about 9 probes in 10 see at least one loss. */
const burst = 20;
/** Probing two targets is enough, and every probe adds traffic. */
const probedMax = 2;
/** Zero losses count as "no effect" only if this many were expected. That happens by chance in one probe in 20,000. */
const lossesExpectedMin = 10;
const noLoss = "requests and replies are both 0%";

/**
 * Drops a fraction of the clients' requests and of the replies to them, as labrpc does.
 *
 * A lost reply is harder on a system than a lost request: the operation took effect, and the client's retry must not apply it
 * twice. Messages between nodes are unaffected.
 */
export const fault: Fault = {
  name: "lose-messages",
  summary: "Drop client requests and responses",
  examples: ["{ fault: lose-messages, requests: 10%, replies: 10%, every: 10s, for: 3s }"],
  needs: "lose-messages",
  onClientTraffic: true,
  parameters: {
    nodes: {
      ...nodesSchema,
      description: "The nodes whose client traffic is affected. Default: `all`.",
    },
    requests: {
      ...shareSchema,
      description: "The percentage of client requests to drop. Default: `0%`.",
    },
    replies: { ...shareSchema, description: "The percentage of responses to drop. Default: `0%`." },
  },
  required: [],

  resolve(view, parameters, rng) {
    const { entry = view.nodes } = view.topology;
    const whyNot = (node: string) => (entry.includes(node) ? null : "is not an entry node");
    const nodes = withServices(view.nodes, view.topology);
    const targets = drawNodes(parameters["nodes"], { ...view, nodes }, rng, whyNot, "all");
    if (typeof targets === "string") return targets;
    const loss = {
      requestsPermille: drawNumber(parameters["requests"], rng, 0),
      repliesPermille: drawNumber(parameters["replies"], rng, 0),
    };
    if (loss.requestsPermille + loss.repliesPermille === 0) return noLoss;
    return { targets, detail: loss, effect: {} };
  },

  detail: () => ({ requestsPermille: permilleSchema, repliesPermille: permilleSchema }),

  effectOf({ detail: { requestsPermille = 0, repliesPermille = 0 } }) {
    return requestsPermille === 0 && repliesPermille === 0 ? noLoss : {};
  },

  inject({ control }, { targets, detail }, done) {
    const loss = {
      requestsPermille: Number(detail["requestsPermille"] ?? 0),
      repliesPermille: Number(detail["repliesPermille"] ?? 0),
    };
    forEach(targets, (node, next) => control.loseMessages(node, loss, next), done);
  },

  heal({ control }, { targets }, done) {
    const none = { requestsPermille: 0, repliesPermille: 0 };
    forEach(targets, (node, next) => control.loseMessages(node, none, next), done);
  },

  probe({ control, status }, { targets }, done) {
    // The clients of a system may bypass the proxy, so losing our own probes would prove nothing.
    if (control.clientTraffic !== undefined) {
      probeClientTraffic(control.clientTraffic, targets, done);
      return;
    }
    const probed = targets.slice(0, probedMax);
    const unanswered = new Map(probed.map((node) => [node, 0]));
    const requests = probed.flatMap((node) => new Array<string>(burst).fill(node));
    const send = (node: string, next: Done): void =>
      status(node, ({ kind }) => {
        if (kind !== "answers") unanswered.set(node, (unanswered.get(node) ?? 0) + 1);
        next(null);
      });
    forEach(requests, send, () => done(null, Object.fromEntries(unanswered)));
  },

  judge({ targets, detail }, looks) {
    const ofClients = judgeClientTraffic(targets, looks);
    if (ofClients !== null) return ofClients;
    const permille = Number(detail["requestsPermille"]) + Number(detail["repliesPermille"]);
    const isHeavy = permille >= 900;
    const before = countLost(looks.before);
    const during = countLost(looks.during, isHeavy);
    const after = countLost(looks.after);
    const isSeen = before.sent > 0 && during.lost > 0 && shareOf(during) >= 2 * shareOf(before);
    // Any other source of message loss hides this fault.
    const isConclusive = before.lost === 0 && during.sent * permille >= lossesExpectedMin * 1000;
    return {
      effective: isSeen || (isConclusive ? false : null),
      healed: after.sent > 0 && shareOf(after) <= shareOf(before),
      evidence: () =>
        `status requests without a response: before ${describe(before)}, ` +
        `during ${describe(during)}, after ${describe(after)}`,
    };
  },
};

type Lost = { readonly lost: number; readonly sent: number };

/** A node that never responds is treated as down and left out, unless the fault drops nearly all messages. */
function countLost(look: Observation, isHeavy = false): Lost {
  const counts = Object.values(look).map(Number);
  const shown = counts.filter((unanswered) => isHeavy || unanswered < burst);
  const lost = shown.reduce((sum, unanswered) => sum + unanswered, 0);
  return { lost, sent: shown.length * burst };
}

function shareOf({ lost, sent }: Lost): number {
  return sent === 0 ? 0 : lost / sent;
}

function describe({ lost, sent }: Lost): string {
  return sent === 0 ? "not measured" : `${lost} of ${sent}`;
}
