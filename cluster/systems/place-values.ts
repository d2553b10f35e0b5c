import { type LocalPlace, type NodePlace, planOf } from "../interfaces/container.ts";
import type { Address, NodeName } from "../interfaces/node-env.ts";
import type { Topology } from "../interfaces/topology.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import type { Template } from "./compile-template.ts";
import type { SystemConfig } from "./system-config.ts";
import type { SystemFile } from "./system-file.ts";
import { secrets } from "./system-secrets.ts";

export type PlaceValues = Readonly<Record<string, unknown>>;

/** The template values that describe a node. */
export function placeValues({ node, nodes, ip, outside }: NodePlace, port: number): PlaceValues {
  return {
    node,
    nodes,
    index: nodes.indexOf(node) + 1,
    first: nodes[0],
    others: nodes.filter((other) => other !== node),
    address: port === 0 ? node : `${node}:${port}`,
    ip,
    secret: secrets,
    ...(outside && { outside }),
  };
}

/** The values for a command in a node. The name of a node does not resolve in a pod, so `address` has the IP address there. */
export function commandValues(place: NodePlace, { port, kubernetes }: SystemConfig): PlaceValues {
  const address = port === 0 ? place.ip : `${place.ip}:${port}`;
  return { ...placeValues(place, port), ...(kubernetes && { address }) };
}

/** The same for a node that is a local process. */
export function localValues({ node, nodes, port, addresses, folder }: LocalPlace): PlaceValues {
  const ip = "127.0.0.1";
  return { ...placeValues({ node, nodes, ip }, port), address: `${ip}:${port}`, addresses, folder };
}

export function filledTexts(
  texts: Readonly<Record<string, Template>>,
  values: PlaceValues,
): Record<string, string> {
  return mapValues(texts, (text) => String(text(values)));
}

/** The template values for requests, by target node. `ip` is the address at which clients reach it. */
export function requestValues(
  { deployment }: Pick<SystemFile, "deployment">,
  addresses: Readonly<Record<NodeName, Address>>,
): Readonly<Record<NodeName, PlaceValues>> {
  // A node without a port has no address.
  const nodes = Object.keys((deployment.kind === "containers" && deployment.ofRole) || addresses);
  return mapValues(addresses, ({ host: ip, port }, node) => {
    if (deployment.kind === "containers")
      return placeValues({ node, nodes, ip }, planOf(deployment, node).port);
    if (deployment.kind === "kubernetes") {
      const { roles, services } = deployment;
      const own = services[node] ?? roles.find((role) => role.nodes.includes(node));
      return placeValues({ node, nodes: roles.flatMap((role) => role.nodes), ip }, own?.port ?? 0);
    }
    const own = (deployment.kind === "external" && deployment.addresses[node]) || {
      host: ip,
      port,
    };
    const values = placeValues({ node, nodes, ip: own.host }, own.port);
    return { ...values, address: `${own.host}:${own.port}` };
  });
}

/** Leaves the other nodes that are outside the cluster out of the lists. Those are the spares, unless members are changing. */
export function withoutOutside(values: PlaceValues, { roles, spares }: Topology): PlaceValues {
  const outside = (values["outside"] ?? spares) as readonly NodeName[] | undefined;
  if (outside === undefined) return values;
  const inside = (nodes: unknown = []) =>
    (nodes as NodeName[]).filter((node) => node === values["node"] || !outside.includes(node));
  const [nodes, others] = [inside(values["nodes"]), inside(values["others"])];
  // A node that was told to join itself might start a second cluster.
  const [first] = values["outside"] === undefined ? nodes : others;
  return { ...values, nodes, others, first, ...(roles && { roles: mapValues(roles, inside) }) };
}
