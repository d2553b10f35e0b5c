import { connect } from "node:net";
import { Listener } from "../../call-proxy/listener.ts";
import { ProxyCore } from "../../call-proxy/proxy-core.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import type { CallProxies } from "../call-proxies.ts";
import type { Creation } from "../real-cluster.ts";

type Callees = Readonly<Record<string, Address>>;

async function portsOf(callees: Callees, open: (callee: string, to: Address) => Promise<number>) {
  const opened = Object.entries(callees).map(async ([name, to]) => [name, await open(name, to)]);
  return Object.fromEntries(await Promise.all(opened)) as Record<string, number>;
}

/** Gives each callee a port on 127.0.0.1 whose bytes nobody reads, because a file may pass a port without its host. */
export function openPlainRoutes(
  callees: Callees,
  { cleanUps }: Creation,
): Promise<Record<string, number>> {
  return portsOf(callees, async (_, to) => {
    if (to.host === "127.0.0.1") return to.port;
    const listener = new Listener(
      () => connect({ ...to, allowHalfOpen: true, noDelay: true }),
      (caller, callee) => {
        caller
          .setNoDelay(true)
          .on("error", () => callee.destroy())
          .pipe(callee);
        callee.on("error", () => caller.destroy()).pipe(caller);
      },
    );
    cleanUps.push(() => listener.close());
    return listener.start();
  });
}

/** Gives one process its own port for each callee, so that the proxy knows who calls. */
export function openProxiedRoutes(
  caller: {
    readonly node: NodeName;
    readonly requiresTls: boolean;
    onTlsFailure: (() => void) | undefined;
  },
  callees: Callees,
  proxies: CallProxies,
  { cleanUps }: Creation,
): Promise<Record<string, number>> {
  const { node, requiresTls, onTlsFailure } = caller;
  const core = new ProxyCore({ caller: node, node, onTlsFailure });
  cleanUps.push(() => core.close());
  proxies.addOwn(node, core);
  return portsOf(callees, async (callee, to) =>
    callee === node ? to.port : core.listen({ ...to, callee, requiresTls }),
  );
}
