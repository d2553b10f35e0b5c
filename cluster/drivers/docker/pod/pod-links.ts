import type { BootOptions, Link, LinkState } from "../../../interfaces/control.ts";
import { type Counters, sumOfCounters } from "../../../interfaces/counters.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { askEach, probeLinks, requireShapable } from "../../agent-links.ts";
import { memberOf, type RealLinks } from "../../real-control.ts";
import type { Pod } from "./pod.ts";

/** The agents hold the delay, so it outlasts a node's restart. A node in no zone has no delay. */
export async function delayZones(pods: readonly Pod[], { zoning }: BootOptions): Promise<void> {
  const { zones = {}, zoneLatencyMs: ms } = zoning ?? {};
  if (!ms) return;
  const zoneOf = ({ node }: Pod) => Object.values(zones).find((nodes) => nodes.includes(node));
  const zoned = pods.filter(zoneOf);
  const asked = zoned.map((pod) => {
    const far = zoned.filter((other) => zoneOf(other) !== zoneOf(pod));
    return pod.agent.ask("delay", { sources: far.flatMap(({ addresses }) => addresses), ms });
  });
  await Promise.all(asked);
}

/** A supporting service stays reachable during a partition, and may carry all messages between the nodes. */
export function mayBypassCuts(
  { topology }: { readonly topology: { readonly sidecars: readonly unknown[] } },
  { needs }: BootOptions,
): boolean {
  return topology.sidecars.length > 0 && needs.has("cut") && !needs.has("calls");
}

/** Cutting a link proves nothing if no node has ever sent anything over it. */
async function probeUsedLinks(
  pods: ReadonlyMap<NodeName, Pod>,
  links: readonly Link[],
): Promise<LinkState[]> {
  const states = await probeLinks(pods, links);
  const heard = askEach(pods, links, "to", ({ agent }) => agent.ask("calls", {}).catch(() => null));
  const used = links.map(async ({ from, to }) => {
    const counts = await heard.get(to);
    return memberOf(pods, from).addresses.some((address) => counts?.[address]);
  });
  const isAnyUsed = (await Promise.all(used)).includes(true);
  return states.map((state) => (state === "cut" && !isAnyUsed ? "unknown" : state));
}

/** Cuts links in their receiving pods, and probes them from agent to agent. */
export function createPodLinks(pods: ReadonlyMap<NodeName, Pod>, needsTraffic: boolean): RealLinks {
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
        requireShapable("docker", shape);
        const asked = askEach(pods, links, "to", ({ agent }, sources) =>
          agent.ask("shape", { sources, shape }),
        );
        await Promise.all(asked.values());
      },
      /** Packets are counted at the receiver, and attributed to the sender. */
      async counters(node): Promise<Counters> {
        const { addresses } = memberOf(pods, node);
        const others = [...pods.values()].filter((pod) => pod.node !== node);
        const counts = others.flatMap(({ agent }) =>
          addresses.map((source) => agent.ask("count", { source })),
        );
        return sumOfCounters(await Promise.all(counts));
      },
    },
    probe: (links) => (needsTraffic ? probeUsedLinks : probeLinks)(pods, links),
  };
}
