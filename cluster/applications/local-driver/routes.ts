import type { CallProxies } from "../../drivers/call-proxies.ts";
import type { Creation } from "../../drivers/real-cluster.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { ProxyCore } from "../call-proxy/proxy-core.ts";
import { forwarder } from "./forwarder.ts";
import type { Network } from "./isolation/namespace.ts";

type Callees = Readonly<Record<string, Address>>;

async function portsOf(callees: Callees, open: (callee: string, to: Address) => Promise<number>) {
  const opened = Object.entries(callees).map(async ([name, to]) => [name, await open(name, to)]);
  return Object.fromEntries(await Promise.all(opened)) as Record<string, number>;
}

/** Gives each callee a port on 127.0.0.1 whose bytes nobody reads, because a file may pass a port without its host. */
export function openPlainRoutes(
  callees: Callees,
  { own, listen }: Pick<Network, "listen"> & { readonly own: Callees },
  { cleanUps }: Creation,
): Promise<Record<string, number>> {
  return portsOf(callees, async (callee, to) => {
    if (callee in own) return to.port;
    const route = forwarder(to, listen);
    cleanUps.push(() => route.close());
    return route.start();
  });
}

/** Gives one process its own port for each callee, so that the proxy knows who calls. */
export function openProxiedRoutes(
  caller: {
    readonly node: NodeName;
    readonly requiresTls: boolean;
    readonly listen: Network["listen"];
    onTlsFailure: (() => void) | undefined;
  },
  callees: Callees,
  proxies: CallProxies,
  { cleanUps }: Creation,
): Promise<Record<string, number>> {
  const { node, requiresTls, listen, onTlsFailure } = caller;
  const core = new ProxyCore({ caller: node, node, listen, onTlsFailure });
  cleanUps.push(() => core.close());
  proxies.addOwn(node, core);
  return portsOf(callees, async (callee, to) =>
    callee === node ? to.port : core.listen({ ...to, callee, requiresTls }),
  );
}
