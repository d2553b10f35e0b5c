import type { ClientTraffic, MessageLoss } from "../../interfaces/control.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { type StartProxy, startProxyProcess } from "./proxy-process.ts";

export type ClientProxyCommand =
  | ({ readonly kind: "start" } & ClientProxyOptions)
  | { readonly kind: "count"; readonly node: NodeName }
  | { readonly kind: "lose"; readonly node: NodeName; readonly loss: MessageLoss };

type Targets = Readonly<Record<NodeName, Address>>;

export type ClientProxyOptions = {
  readonly targets: Targets;
  readonly seed: number;
  /** With `any`, a request is everything that a client sends until the node replies. */
  readonly protocol: "http" | "any";
};

export type ClientProxy = {
  /** Where clients reach each node through the proxy, on 127.0.0.1. */
  readonly addresses: Targets;
  /** Applies to new requests; those in flight keep their outcome. Zero probabilities heal the fault. */
  lose(node: NodeName, loss: MessageLoss): Promise<unknown>;
  /** Absent for the protocol `http`, which only the clients of built-in systems use. */
  readonly count?: (node: NodeName) => Promise<ClientTraffic>;
  close(): Promise<void>;
};

/**
 * Starts the proxy between clients and nodes, in a separate process.
 *
 * With the given probabilities, it drops a request, or forwards it and drops the reply, as labrpc does. Either way the client
 * waits until its own timeout. For an unknown protocol, the end of a reply cannot be detected, so the connection is reset when
 * the reply arrives. A node that refuses the connection looks like a reset, because the proxy already accepted.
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
  return {
    // A forwarder behind the proxy is as slow as without it.
    addresses: mapValues(addresses, (own, node) => ({ ...options.targets[node], ...own })),
    close,
    lose: (node, loss) => ask({ kind: "lose", node, loss }),
    ...(options.protocol === "any" && { count }),
  };
}
