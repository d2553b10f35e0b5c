import { setTimeout as sleep } from "node:timers/promises";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { agentPort } from "../../agent/agent-protocol.ts";
import type { RealLinks } from "../../real-control.ts";
import { kubernetesError } from "../api/kubectl.ts";
import { mirrorPort, relayName } from "../relay/relay-objects.ts";
import type { Run } from "../run.ts";
import type { PodNetworks } from "./pod-networks.ts";

// A beacon is a UDP datagram between the agents of two pods. The relay's `mirrorPort` responds with the caller's address as it
// arrived, which shows whether Services hide the addresses that the rules of faults name.

const settleWithinMs = scaled(30_000);
const connectWithinMs = scaled(2000);

/** Rejects if this cluster's network would let traffic escape the faults, or would hide whether they took effect. */
export async function checkNetwork(
  run: Run,
  networks: PodNetworks,
  links: RealLinks,
): Promise<void> {
  for (const endMs = performance.now() + settleWithinMs; ; await sleep(250)) {
    run.boot.signal.throwIfAborted();
    run.view.closed.throwIfAborted();
    const problem = (await whyNoBeacons(run, links)) ?? (await whyServicesEscape(run, networks));
    if (problem === null) return;
    if (performance.now() > endMs)
      throw kubernetesError(
        `${problem}, or run without \`--allow agent\` to use only the faults of the API`,
      );
  }
}

async function whyNoBeacons({ pods }: Run, { probe }: RealLinks): Promise<string | null> {
  const links = pods.nodes.flatMap((from) =>
    pods.nodes.flatMap((to) => (to === from ? [] : [{ from, to }])),
  );
  const states = await probe(links);
  const silent = links.find((_, at) => states[at] !== "open");
  if (silent === undefined) return null;
  return `network faults cannot be verified, because no probe from ${silent.from} reaches ${silent.to}. Allow UDP port ${agentPort} between the pods in your NetworkPolicies`;
}

async function whyServicesEscape({ view }: Run, networks: PodNetworks): Promise<string | null> {
  if (networks.services().size === 0) return null;
  const host = view.all("services").find(({ metadata }) => metadata.name === relayName)
    ?.spec.clusterIP;
  if (host === undefined) return `the Service ${relayName} has no address. Try again`;
  const asked = [...networks.current().values()].map(async ({ node, address, agent }) => {
    const seen = await agent.ask("reach", { host, port: mirrorPort, withinMs: connectWithinMs });
    if (seen === address) return null;
    return seen
      ? `network faults would miss the traffic through Services, because it arrives from ${seen} instead of the pod's address. Turn off masquerading between pods`
      : `network faults cannot be verified, because ${node} cannot reach the Service ${relayName}. Allow TCP port ${mirrorPort} in your NetworkPolicies`;
  });
  return (await Promise.all(asked)).find((problem) => problem !== null) ?? null;
}
