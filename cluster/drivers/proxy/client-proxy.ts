import type { ClientTraffic, MessageLoss } from "../../interfaces/control.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { type StartProxy, startProxyProcess } from "./proxy-process.ts";

export type ClientProxyCommand =
  | ({ readonly kind: "start" } & ClientProxyOptions)
  | { readonly kind: "count"; readonly node: NodeName }
  | { readonly kind: "lose"; readonly node: NodeName; readonly loss: MessageLoss };

type Targets = Readonly<Record<NodeName, Address>>;

export type ClientProxyOptions = {
  readonly targets: Targets;
  readonly seed: number;
  /** Of `any`, a request is what a client says until the node speaks. */
  readonly protocol: "http" | "any";
};

export type ClientProxy = {
  /** Where clients reach each node through the proxy, on 127.0.0.1. */
  readonly addresses: Targets;
  /** From now on; requests that are on their way keep the fate they drew. Zeros heal. */
  lose(node: NodeName, loss: MessageLoss): Promise<unknown>;
  /** Absent for the protocol `http`, which only the clients of built-in subjects use. */
  readonly count?: (node: NodeName) => Promise<ClientTraffic>;
  close(): Promise<void>;
};

/**
 * Starts the proxy between clerks and nodes, in a process of its own.
 *
 * With the chances given, a request is never forwarded, or it is and its reply is swallowed, as
 * labrpc does: either way the client waits until its own timeout. Where the protocol is not known, the
 * connection is reset when the reply comes, as nobody can tell where it ends. A node that refuses the
 * connection looks like a reset to the client, because the proxy had accepted already.
 */
export async function startClientProxy(
  options: ClientProxyOptions,
  start: StartProxy = startProxyProcess,
): Promise<ClientProxy> {
  const { addresses, ask, close } = await start<ClientProxyCommand>("./proxy/client-proxy-main", {
    kind: "start",
    ...options,
  });
  const count = (node: NodeName) => ask({ kind: "count", node }) as Promise<ClientTraffic>;
  // A forwarder behind the proxy is as slow as without it.
  const proxied = Object.entries(addresses).map(([node, own]) => [
    node,
    { ...options.targets[node], ...own },
  ]);
  return {
    addresses: Object.fromEntries(proxied),
    close,
    lose: (node, loss) => ask({ kind: "lose", node, loss }),
    ...(options.protocol === "any" && { count }),
  };
}
