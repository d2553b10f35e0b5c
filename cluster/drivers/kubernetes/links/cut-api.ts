import { isIPv4 } from "node:net";
import type { Address, NodeName } from "../../../interfaces/node-env.ts";
import type { PodControl } from "../../../interfaces/pods.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { deliver, finish } from "../../real-control.ts";
import type { Kubectl } from "../api/kubectl.ts";
import type { EndpointSlice, Service } from "../api/objects.ts";
import type { PodNetworks } from "./pod-networks.ts";

const connectWithinMs = scaled(1000);

/** The `cut-api` fault. The rules name ports, because the machine of an API server may also send the kubelet's probes. */
export async function createApiCuts(
  kubectl: Kubectl,
  networks: PodNetworks,
): Promise<NonNullable<PodControl["api"]>> {
  const servers = await findApiServers(kubectl);
  const cut = new Set<NodeName>();
  networks.add<Address>({
    cuts: true,
    wanted: (node) =>
      new Map(cut.has(node) ? servers.map((one) => [`${one.host}:${one.port}`, one]) : []),
    change: (ask, _, server, isSet) => ask("sever", { ...server, isSet }),
  });
  async function probe(node: NodeName): Promise<boolean | null> {
    const end = networks.current().get(node);
    if (end === undefined) return null;
    const asked = servers.map((server) =>
      end.agent.ask("reach", { ...server, withinMs: connectWithinMs }),
    );
    const replies = await networks.unlessGone(end, Promise.all(asked));
    return replies && networks.isStaying(end) ? replies.some((said) => said !== null) : null;
  }
  return {
    setCut(node, isCut, done) {
      cut[isCut ? "add" : "delete"](node);
      finish(networks.apply(), done);
    },
    probe: (node, done) => deliver(probe(node), null, done),
  };
}

/** A pod can use the API server's Service, or the endpoints behind it. */
async function findApiServers(kubectl: Kubectl): Promise<Address[]> {
  const read = <Value>(group: string, kind: string): Promise<Value> =>
    kubectl.json(["get", `--raw=${group}/namespaces/default/${kind}/kubernetes`]);
  const [{ spec }, slice] = await Promise.all([
    read<Service>("/api/v1", "services"),
    read<EndpointSlice>("/apis/discovery.k8s.io/v1", "endpointslices"),
  ]);
  const hosts = slice.endpoints?.flatMap(({ addresses }) => addresses) ?? [];
  return [
    ...(spec.ports ?? []).map(({ port }) => ({ host: spec.clusterIP ?? "", port })),
    ...(slice.ports ?? []).flatMap(({ port }) => hosts.map((host) => ({ host, port }))),
  ].filter(({ host }) => isIPv4(host));
}
