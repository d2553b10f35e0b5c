import type { BootOptions } from "../../../interfaces/control.ts";
import type { AddressState, LookupFailure } from "../../../interfaces/names.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { allSettled } from "../../all-settled.ts";
import { createTurns } from "../../in-turn.ts";
import type { Creation, RealCluster } from "../../real-cluster.ts";
import { deliver, finish, memberOf, realSetting } from "../../real-control.ts";
import type { Engine } from "../engine/engine.ts";
import type { NodeImage } from "../engine/node-image.ts";
import { ensurePackages } from "../engine/system-image.ts";
import type { Addition, Extension, Started } from "./extension.ts";
import {
  endpointOf,
  type Holder,
  introducePeers,
  type Pod,
  type PodPlan,
  startHolder,
} from "./pod.ts";

// A move is the `new-address` fault. A holder is the container that owns a node's network namespace and runs its fault agent.

/**
 * A node that may move gets a front: a holder with a constant address and published ports, whose kernel forwards the packets of
 * Whitewater's clients to the node. Null if no node moves.
 */
export async function startFronts(
  holders: readonly Holder[],
  plan: PodPlan,
  { cleanUps }: Creation,
): Promise<Holder[] | null> {
  if (plan.addresses === undefined) return null;
  await allSettled(holders.map(({ agent }) => agent.ask("shortenTtls", {})));
  const served = holders.filter(({ node }) => Object.values(plan.portsOf(node)).some(Boolean));
  const plain = { ...plan, wantsShaping: false, turnsClocks: false, sharesProcesses: false };
  const starting = served.map(async ({ engine, node, address }) => {
    const own = { ...plain, isFront: true, portsOf: () => plan.portsOf(node) };
    const front = await startHolder(engine, own, `ww-front-${node}`);
    cleanUps.push(front.agent.close);
    await front.agent.ask("forward", { to: address });
    return { ...front, node };
  });
  return allSettled(starting);
}

/** Only some boots need more tools, so the others still work offline. */
export async function holderImage(
  engine: Engine,
  base: NodeImage,
  boot: BootOptions,
): Promise<string> {
  const packages = boot.needs.has("new-address") ? ["conntrack", "iproute2"] : [];
  return (await ensurePackages(engine, { packages }, { ...boot, base })).id;
}

/** DNS faults and new addresses. */
export const nameFaults: Extension = { capabilities: ["dns", "new-address"], extend };

function extend({ boot, plan, pods, fronts, creation }: Started, { links }: RealCluster): Addition {
  const agentOf = (node: NodeName) => memberOf(pods, node).agent;
  const inTurn = createTurns();
  let moveCount = 0;

  async function move(node: NodeName): Promise<void> {
    const pod = memberOf(pods, node);
    moveCount += 1;
    try {
      await reconnect(pod, plan);
      await introducePeers([...pods.values()]);
      await fronts?.find((one) => one.node === node)?.agent.ask("forward", { to: pod.address });
    } catch (error) {
      // The node may have no network now, for which the system must not be blamed.
      const atNs = Number(process.hrtime.bigint()) - boot.originNs;
      const reason = `cannot give ${node} a new address: ${error}`;
      creation.onExit({ node, reason, atNs, isFatal: false, lastLines: [], lost: "runtime" });
      throw error;
    }
  }

  /** No DNS fault affects a front. */
  async function probeAddress(node: NodeName): Promise<AddressState> {
    const { address: own } = await agentOf(node).ask("readInterface", {});
    const found = await (fronts?.[0]?.agent ?? agentOf(node)).ask("lookUp", { name: node });
    return { own, resolved: found.join(", ") };
  }

  /** The engine resolves a container's short id, which the system does not know. */
  function probeLookups(node: NodeName) {
    const name = memberOf(pods, node).containerId.slice(0, 12);
    return agentOf(node).ask("probeLookups", { name });
  }

  /** A pod has no network while it moves, which a probe would take for a fault. */
  async function betweenMoves<Result>(probe: () => Promise<Result>): Promise<Result> {
    const before = await inTurn(async () => moveCount);
    const result = await probe();
    return before === moveCount ? result : betweenMoves(probe);
  }

  const dns = realSetting(
    (node, failure: LookupFailure | null) => agentOf(node).ask("failLookups", { failure }),
    (node) => betweenMoves(() => probeLookups(node)),
  );
  return {
    links: { ...links, probe: (probed) => betweenMoves(() => links.probe(probed)) },
    control: () => ({
      settings: { dns: { ...dns, isOnNetwork: true } },
      addresses: {
        move: (node, done) => finish(inTurn(move.bind(null, node)), done),
        probe: (node, done) => deliver(probeAddress(node), undefined, done),
      },
    }),
  };
}

/** The engine updates its DNS records and /etc/hosts. The pod keeps its namespace, and so its firewall rules. */
async function reconnect(pod: Pod, plan: PodPlan): Promise<void> {
  const { engine, node, agent, containerId: Container } = pod;
  // The first address never returns, so a peer that resolves the name only once stays wrong.
  const later = pod.addresses.slice(1);
  const next = later[(later.indexOf(pod.address) + 1) % later.length];
  const network = engine.getNetwork(plan.network);
  // Older engines number each new interface, but a program's settings may name the first.
  const { name: usual } = await agent.ask("readInterface", {});
  await agent.ask("renameInterface", { from: usual, to: pod.engineInterface ?? usual });
  await network.disconnect({ Container });
  await network.connect({ Container, EndpointConfig: endpointOf(plan, node, next) });
  const { name, address, mac } = await agent.ask("readInterface", {});
  await agent.ask("renameInterface", { from: name, to: usual });
  Object.assign(pod, { address, mac, engineInterface: name });
}
