import type { Link, LinkState } from "../../../interfaces/control.ts";
import { type Counters, sumOfCounters } from "../../../interfaces/counters.ts";
import type { LinkShape } from "../../../interfaces/link-shape.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { probeLinks, requireShapable } from "../../agent-links.ts";
import type { RealLinks } from "../../real-control.ts";
import { addLinkRules, peersOf } from "./link-rules.ts";
import type { PodNetworks } from "./pod-networks.ts";

/**
 * Network faults between pods. A cut drops packets at the receiver (`block`), and also at the sender (`mute`), because the
 * receiver may see them with the address of a Service.
 */
export function createPodLinks(networks: PodNetworks): RealLinks {
  const block = addLinkRules(
    networks,
    { at: "to", names: "podAddresses", cuts: true },
    (ask, sources, _, isSet) => ask(isSet ? "block" : "unblock", { sources }),
  );
  const mute = addLinkRules(
    networks,
    { at: "from", names: "podAddresses", cuts: true },
    (ask, to, _, isSet) => ask("mute", { to, isSet }),
  );
  const setShape = addLinkRules<LinkShape>(
    networks,
    { at: "to", names: "sourcesOf" },
    (ask, sources, shape, isSet) => ask("shape", { sources, shape: isSet ? shape : null }),
  );
  const setCut = (links: readonly Link[], isCut: true | null): Promise<void> => {
    block(links, isCut);
    mute(links, isCut);
    return networks.apply();
  };
  return {
    cut: (links) => setCut(links, true),
    join: (links) => setCut(links, null),
    probe: (links) => probe(networks, links),
    reset: (links) =>
      Promise.all(
        [...networks.current().values()].map((end) => {
          const sources = networks.sourcesOf(peersOf(end.node, links, "to"));
          return (
            sources.length > 0 && networks.unlessGone(end, end.agent.ask("reset", { sources }))
          );
        }),
      ),
    shaping: {
      async shape(links, shape) {
        requireShapable("kubernetes", shape);
        setShape(links, shape);
        await networks.apply();
      },
      counters: createCounters(networks),
    },
  };
}

/** Silence says nothing about a link whose pod was replaced during the probe. */
async function probe(networks: PodNetworks, links: readonly Link[]): Promise<LinkState[]> {
  // A new pod's agent must be listening before the first beacon.
  const greetings = [...networks.current().values()].map((end) =>
    networks.unlessGone(end, end.agent.ask("time", {})),
  );
  const ends = networks.current();
  await Promise.all(greetings);
  const probed = links.filter(({ from, to }) => ends.has(from) && ends.has(to));
  const states = await probeLinks(ends, probed);
  const stays = (node: NodeName): boolean => networks.isStaying(ends.get(node));
  return links.map(
    (link) => (stays(link.from) && stays(link.to) && states[probed.indexOf(link)]) || "unknown",
  );
}

/** Packets are counted at the receiver, and attributed to the sender. The counts of a replaced pod stay in the sum. */
function createCounters(networks: PodNetworks): (node: NodeName) => Promise<Counters> {
  const bySender = new Map<NodeName, Map<string, Counters>>();
  return async (node) => {
    const counts = bySender.get(node) ?? new Map<string, Counters>();
    bySender.set(node, counts);
    const receivers = [...networks.current().values()].filter((end) => end.node !== node);
    const asked = receivers.flatMap((end) =>
      networks.sourcesOf([node]).map(async (source) => {
        const count = await networks.unlessGone(end, end.agent.ask("count", { source }));
        if (count !== null) counts.set(`${end.uid} ${source}`, count);
      }),
    );
    await Promise.all(asked);
    return sumOfCounters(counts.values());
  };
}
