import type { ComposeTopology } from "../../../interfaces/container.ts";
import type { Labels } from "../../run-labels.ts";
import { remoteHost } from "../settings/find-endpoint.ts";
import type { Engine } from "./engine.ts";
import { engineError } from "./engine-error.ts";
import { findOwnContainer } from "./own-container.ts";

/**
 * Creates a bridge network. Unless a subnet is requested, the engine picks one that overlaps no other network or host route.
 * Throws E_SUBNET if the subnet is not available.
 *
 * Returns the Docker host address on which to publish ports for clients. Other machines can reach it only if the engine is
 * remote. Returns null if this process runs in a container of this engine; that container then joins the network.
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
): Promise<string | null> {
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
  const own = await findOwnContainer(engine);
  if (own === null) return remoteHost(engine.endpoint) === null ? "127.0.0.1" : "0.0.0.0";
  await engine.getNetwork(name).connect({ Container: own });
  return null;
}
