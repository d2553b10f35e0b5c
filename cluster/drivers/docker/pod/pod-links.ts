import type { BootOptions, Link, LinkState } from "../../../interfaces/control.ts";
import {
  addTo,
  type Counters,
  type MutableCounters,
  noCounters,
} from "../../../interfaces/counters.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/timeout-scale.ts";
import { memberOf, type RealLinks } from "../../real-control.ts";
import type { Pod } from "./pod.ts";

/** How long beacons are sent, and waited for, before a link counts as cut. */
const probeForMs = scaled(1_000);

/** The agents hold the delay, so it outlasts a node's restart. A node in no zone has no delay. */
export async function delayZones(pods: readonly Pod[], { zoning }: BootOptions): Promise<void> {
  const { zones = {}, zoneLatencyMs: ms } = zoning ?? {};
  if (!ms) return;
  const zoneOf = ({ node }: Pod) => Object.values(zones).find((nodes) => nodes.includes(node));
  const zoned = pods.filter(zoneOf);
  const asked = zoned.map((pod) => {
    const far = zoned.filter((other) => zoneOf(other) !== zoneOf(pod));
    return pod.agent.ask("delay", { sources: far.map(({ address }) => address), ms });
  });
  await Promise.all(asked);
}

/** Cuts links in their receiving pods, and probes them from agent to agent. */
export function createPodLinks(pods: ReadonlyMap<NodeName, Pod>): RealLinks {
  let probes = 0;
  // All agents share the CPU, and a late beacon would make an open link look cut.
  const forMs = Math.round(probeForMs * Math.max(1, pods.size / 20));

  const change = (kind: "block" | "unblock" | "reset", links: readonly Link[]): Promise<unknown> =>
    Promise.all(
      askEach(pods, links, "to", ({ agent }, sources) => agent.ask(kind, { sources })).values(),
    );

  return {
    cut: (links) => change("block", links),
    join: (links) => change("unblock", links),
    reset: (links) => change("reset", links),
    shaping: {
      async shape(links, shape) {
        const { duplicatePermille = 0, ...rest } = shape ?? {};
        if (duplicatePermille > 0 && !Object.values(rest).some(Boolean)) {
          throw new Error(
            "the docker driver can drop and delay packets, but cannot duplicate them",
          );
        }
        const asked = askEach(pods, links, "to", ({ agent }, sources) =>
          agent.ask("shape", { sources, shape }),
        );
        await Promise.all(asked.values());
      },
      /** Packets are counted at the receiver, and attributed to the sender. */
      async counters(node): Promise<Counters> {
        const { address: source } = memberOf(pods, node);
        const others = [...pods.values()].filter((pod) => pod.node !== node);
        const counts = await Promise.all(others.map(({ agent }) => agent.ask("count", { source })));
        const total: MutableCounters = { ...noCounters };
        for (const one of counts) {
          for (const name of Object.keys(one) as (keyof Counters)[]) addTo(total, name, one[name]);
        }
        return total;
      },
    },
    /**
     * Tests for each link whether one agent's datagrams reach the other. The nodes are not involved, so this also works for a
     * dead or paused node.
     */
    probe(links) {
      const nonce = `probe-${++probes}`;
      const heard = askEach(pods, links, "to", ({ agent }, from) =>
        // If the agent is gone, the link's state is unknown.
        agent.ask("hear", { nonce, from, withinMs: forMs }).catch(() => null),
      );
      const sent = askEach(pods, links, "from", ({ agent }, to) =>
        agent.ask("beacon", { nonce, to, forMs }).then(
          () => true,
          () => false,
        ),
      );
      return Promise.all(
        links.map(async ({ from, to }): Promise<LinkState> => {
          const arrived = await heard.get(to);
          if (arrived === null || arrived === undefined) return "unknown";
          if (arrived.includes(memberOf(pods, from).address)) return "open";
          // Silence indicates a cut only if beacons were sent.
          return (await sent.get(from)) ? "cut" : "unknown";
        }),
      );
    },
  };
}

/** Calls each node at this end of a link once, with the addresses of the other ends. */
export function askEach<Answer>(
  pods: ReadonlyMap<NodeName, Pod>,
  links: readonly Link[],
  end: keyof Link,
  ask: (pod: Pod, others: readonly string[]) => Promise<Answer>,
): ReadonlyMap<NodeName, Promise<Answer>> {
  const otherEnd = end === "to" ? "from" : "to";
  const nodes = [...new Set(links.map((link) => link[end]))];
  return new Map(
    nodes.map((node) => {
      const own = links.filter((link) => link[end] === node);
      const others = own.map((link) => memberOf(pods, link[otherEnd]).address);
      return [node, ask(memberOf(pods, node), others)];
    }),
  );
}
