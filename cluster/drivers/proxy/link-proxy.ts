import { type Link, linkKey } from "../../interfaces/control.ts";
import type { Address } from "../../interfaces/node-env.ts";
import { startProxyProcess } from "./proxy-process.ts";

/** One proxied direction. Connections to its address are forwarded to `target`. */
export type LinkTarget = Link & { readonly target: Address };

export type LinkProxyCommand =
  | { readonly kind: "start"; readonly links: readonly LinkTarget[]; readonly isTwoWay: boolean }
  | { readonly kind: "cut" | "join"; readonly links: readonly Link[] }
  | { readonly kind: "used" }
  | { readonly kind: "guard"; readonly pids: readonly number[] }
  | { readonly kind: "stay"; readonly socket: string };

export type LinkProxy = {
  /** Where `from` reaches `to`, on 127.0.0.1. */
  address(link: Link): Address;
  /** Stops the frames of these directions immediately. Connections stay open, and the nodes are not notified. */
  cut(links: readonly Link[]): Promise<unknown>;
  join(links: readonly Link[]): Promise<unknown>;
  /** Whether any data has passed over any link. */
  isUsed(): Promise<boolean>;
  /** Processes for the proxy to kill when its parent is gone, because a frozen process cannot exit on its own. */
  guard(pids: readonly number[]): Promise<unknown>;
  /** The proxies create this socket, and outlive this process until something writes to it. */
  stay(socket: string): Promise<void>;
  close(): Promise<void>;
};

/**
 * Starts the proxies between nodes, one per ordered pair, all in one separate process.
 *
 * *One-way* refers to frames here. A connection carries frames in one direction only. Cutting it stops those frames and their
 * acknowledgements, while the connection for the other direction continues. With `isTwoWay`, a cut stops the bytes of its
 * direction, whichever end opened the connection.
 */
export async function startLinkProxy(
  links: readonly LinkTarget[],
  { isTwoWay }: { readonly isTwoWay: boolean },
): Promise<LinkProxy> {
  const { addresses, ask, close, leave } = await startProxyProcess<LinkProxyCommand>(
    "./proxy/link-proxy-main",
    { kind: "start", links, isTwoWay },
  );
  return {
    address(link) {
      const address = addresses[linkKey(link)];
      if (address === undefined) throw new RangeError(`no link ${linkKey(link)}`);
      return address;
    },
    cut: (cut) => ask({ kind: "cut", links: cut }),
    join: (joined) => ask({ kind: "join", links: joined }),
    isUsed: async () => (await ask({ kind: "used" })) === true,
    guard: (pids) => ask({ kind: "guard", pids }),
    stay: async (socket) => {
      await ask({ kind: "stay", socket });
      leave();
    },
    close,
  };
}
