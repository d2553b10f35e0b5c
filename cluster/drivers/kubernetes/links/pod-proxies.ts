import type { CallProxy } from "../../../interfaces/named-calls.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { CallProxies } from "../../call-proxies.ts";
import type { Run } from "../run.ts";
import type { PodEnd, PodNetworks } from "./pod-networks.ts";

/** Gives each pod a proxy, which reads its calls and can fail one, and keeps the addresses of the other services current. */
export function createPodProxies(networks: PodNetworks, { pods, onLost, boot }: Run): CallProxy {
  const proxies = new CallProxies(onLost, boot.tls);
  const started = new WeakSet<PodEnd>();
  /** A Service stays a callee while it has no pod, so that no connection to its next pod bypasses the proxy. */
  const services = new Map<string, string>();
  const serviceOf = (node: NodeName): string => pods.roleOf(node).name;

  function calleesOf(caller: NodeName): Record<string, string> {
    for (const [address, [node = ""]] of networks.services())
      services.set(address, serviceOf(node));
    const direct = pods.nodes.flatMap((node) =>
      networks.podAddresses([node]).map((address) => [address, serviceOf(node)] as const),
    );
    return Object.fromEntries(
      [...services, ...direct].filter(([, name]) => name !== serviceOf(caller)),
    );
  }

  networks.add<Record<string, string>>({
    wanted: (node) => new Map([["all", calleesOf(node)]]),
    async change(ask, _all, byAddress, _isSet, end) {
      const { node } = end;
      if (!started.has(end)) {
        started.add(end);
        await proxies.add({
          node,
          service: serviceOf(node),
          ask,
          settings: pods.podOf(node)?.spec.containers,
          unlessGone: (call) => networks.unlessGone(end, call),
        });
      }
      await ask("setCallees", { byAddress });
    },
  });
  return proxies.control;
}
