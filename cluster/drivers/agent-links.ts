import type { Link, LinkState } from "../interfaces/control.ts";
import type { LinkShape } from "../interfaces/link-shape.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";
import type { AskAgent } from "./agent/agent-protocol.ts";
import { memberOf } from "./real-control.ts";

// Verifies network faults for the Docker and Kubernetes drivers. Each node has an agent: a program of Whitewater in its network
// namespace. A beacon is a UDP datagram from one agent to another, and its nonce names the probe.

/** A node's network: its address, and the agent that acts on it. */
export type LinkEnd = {
  readonly address: string;
  /** Every address that the node may have in this boot. Default: `address`. */
  readonly addresses?: readonly string[];
  readonly agent: { readonly ask: AskAgent };
};

/** How long beacons are sent, and waited for, before a link counts as cut. */
const probeForMs = scaled(1_000);

let probes = 0;

/**
 * Tests for each link whether one agent's datagrams reach the other. The nodes are not involved, so this also works for a
 * dead or paused node.
 */
export function probeLinks(
  pods: ReadonlyMap<NodeName, LinkEnd>,
  links: readonly Link[],
): Promise<LinkState[]> {
  // All agents share the CPU, and a late beacon would make an open link look cut.
  const forMs = Math.round(probeForMs * Math.max(1, pods.size / 20));
  const nonce = `probe-${++probes}`;
  const current = new Map(
    [...pods].map(([node, { address, agent }]) => [node, { address, agent }]),
  );
  const heard = askEach(current, links, "to", ({ agent }, from) =>
    // If the agent is gone, the link's state is unknown.
    agent.ask("hear", { nonce, from, withinMs: forMs }).catch(() => null),
  );
  const sent = askEach(current, links, "from", ({ agent }, to) =>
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
}

/** Throws for a shape of which the agents can do nothing. */
export function requireShapable(driver: string, shape: LinkShape | null): void {
  const { duplicatePermille = 0, ...rest } = shape ?? {};
  if (duplicatePermille > 0 && !Object.values(rest).some(Boolean))
    throw new Error(`the ${driver} driver can drop and delay packets, but cannot duplicate them`);
}

/** Calls each node at this end of a link once, with the addresses of the other ends. */
export function askEach<Answer>(
  pods: ReadonlyMap<NodeName, LinkEnd>,
  links: readonly Link[],
  end: keyof Link,
  ask: (pod: LinkEnd, others: readonly string[]) => Promise<Answer>,
): ReadonlyMap<NodeName, Promise<Answer>> {
  const otherEnd = end === "to" ? "from" : "to";
  const nodes = [...new Set(links.map((link) => link[end]))];
  return new Map(
    nodes.map((node) => {
      const own = links.filter((link) => link[end] === node);
      const ends = own.map((link) => memberOf(pods, link[otherEnd]));
      const others = ends.flatMap(({ address, addresses }) => addresses ?? address);
      return [node, ask(memberOf(pods, node), others)];
    }),
  );
}
