import { once } from "node:events";
import { connect } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { type Listen, Listener } from "../call-proxy/listener.ts";
import { reset } from "../call-proxy/relay.ts";

/** Passes connections to `to`, and reads none of their bytes. */
export function forwarder({ host, port }: Address, listen: Listen | undefined): Listener {
  return new Listener(
    () => connect({ host, port, allowHalfOpen: true, noDelay: true }),
    (caller, callee) => {
      caller.setNoDelay(true);
      caller.on("error", () => reset(callee)).pipe(callee);
      callee.on("error", () => reset(caller)).pipe(caller);
    },
    listen,
  );
}

/** Null if a server accepts a connection at this address. */
export async function whyClosed({ host, port }: Address): Promise<string | null> {
  const socket = connect({ host, port });
  const connected = once(socket, "connect", { signal: AbortSignal.timeout(scaled(5000)) });
  return connected
    .then(
      () => null,
      ({ code }) =>
        `nothing accepts connections at ${host}:${port} (${code === "ABORT_ERR" ? "timeout" : code})`,
    )
    .finally(() => socket.destroy());
}

export function isLoopback(host: string): boolean {
  return /^(localhost|::1|127(\.\d{1,3}){3})$/i.test(host);
}
