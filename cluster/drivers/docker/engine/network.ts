import type { ComposeTopology } from "../../../interfaces/container.ts";
import { byName } from "../../../interfaces/utilities/callbacks.ts";
import { requireAllowedHost } from "../../allowed-hosts.ts";
import type { Labels } from "../../run-labels.ts";
import { remoteHost } from "../settings/find-endpoint.ts";
import type { Engine } from "./engine.ts";
import { engineError } from "./engine-error.ts";
import { findOwnContainer } from "./own-container.ts";

/**
 * Creates a bridge network. Unless a subnet is requested, the engine picks one that overlaps no other network or host route.
 * Throws E_SUBNET if the subnet is not available.
 */
export async function createNetwork(
  engine: Engine,
  {
    name,
    labels,
    subnet,
    ipRange,
    gateway,
  }: Pick<ComposeTopology, "subnet" | "ipRange" | "gateway"> & {
    readonly name: string;
    readonly labels: Labels;
  },
): Promise<void> {
  const within = { ...(ipRange && { IPRange: ipRange }), ...(gateway && { Gateway: gateway }) };
  const range = subnet === null ? {} : { IPAM: { Config: [{ Subnet: subnet, ...within }] } };
  try {
    // An engine may enable IPv6 by default, but faults affect only IPv4.
    const bridge = { Driver: "bridge", EnableIPv6: false };
    await engine.createNetwork({ Name: name, Labels: labels, ...bridge, ...range });
  } catch (error) {
    if (subnet !== null) {
      throw engineError(`cannot create a network with the subnet ${subnet}`, error, {
        code: "E_SUBNET",
        advice:
          "remove the network that uses this subnet (docker network ls). The same Compose project may be running outside Whitewater",
      });
    }
    // Engines have no error code for this, and the wording varies by version.
    if (!/address pool/i.test(String(error))) throw error;
    throw engineError("no subnet is free for a Docker network", error, {
      code: "E_SUBNET",
      advice: "remove unused networks (docker network prune)",
    });
  }
}

/** Each adds a firewall rule to every fault on the node's links. */
const addressesPerNode = 5;

/**
 * Creates a network for the `new-address` fault, and returns several addresses for each node. They are from the end of the
 * subnet, because the engine assigns others from its start.
 */
export async function createNetworkForMoves(
  engine: Engine,
  network: { readonly name: string; readonly labels: Labels },
  nodes: readonly string[],
  attempts = 5,
): Promise<Record<string, string[]>> {
  // The engine accepts a container's address only in a subnet that was requested, so a first network finds a free one.
  await createNetwork(engine, { ...network, subnet: null });
  const { IPAM } = await engine.getNetwork(network.name).inspect();
  const subnet: string = IPAM?.Config?.[0]?.Subnet ?? "";
  await engine.getNetwork(network.name).remove();
  try {
    await createNetwork(engine, { ...network, subnet });
  } catch (error) {
    // Another run may have taken the subnet in between.
    if (attempts === 1) throw error;
    return createNetworkForMoves(engine, network, nodes, attempts - 1);
  }
  const [first = "", bits] = subnet.split("/");
  const size = 2 ** (32 - Number(bits));
  if (2 * addressesPerNode * nodes.length > size)
    throw engineError("cannot reserve new addresses", `${subnet} is too small`, {
      code: "E_SUBNET",
    });
  let free = Buffer.from(first.split(".").map(Number)).readUInt32BE() + size - 1;
  const take = (): string => {
    free -= 1;
    return [24, 16, 8, 0].map((shift) => (free >>> shift) & 255).join(".");
  };
  return byName(nodes, () => Array.from({ length: addressesPerNode }, take));
}

/**
 * A remote engine must publish the nodes' ports to its whole network, so WHITEWATER_ALLOW_HOSTS must name it. Throws otherwise.
 */
export async function requirePublishing(engine: Engine): Promise<void> {
  const host = remoteHost(engine.endpoint);
  if (host === null || (await findOwnContainer(engine)) !== null) return;
  const risk = `Docker runs on ${host}, which would publish the nodes' ports on all its interfaces`;
  requireAllowedHost(host, risk);
}

/**
 * Returns the Docker host address on which to publish ports for clients. Other machines can reach it only if the engine is
 * remote. Returns null if this process runs in a container of this engine; that container then joins the network.
 */
export async function reachNetwork(engine: Engine, name: string): Promise<string | null> {
  const own = await findOwnContainer(engine);
  if (own === null) return remoteHost(engine.endpoint) === null ? "127.0.0.1" : "0.0.0.0";
  await engine.getNetwork(name).connect({ Container: own });
  return null;
}
