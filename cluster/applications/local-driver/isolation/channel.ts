import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer, Server } from "node:net";
import { type Answer, answerTo, createRpcClient, type RpcRequest } from "../../../drivers/rpc.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { Address } from "../../../interfaces/node-env.ts";
import type { Listen } from "../../call-proxy/listener.ts";

// A socket stays in the network namespace that created it. Each side therefore creates the listening sockets of the other,
// and hands them over. The call proxy then accepts the application's connections itself, with no relay that could alter a fault.

export type Command =
  | { readonly kind: "listen"; readonly address: Address }
  | { readonly kind: "prepare"; readonly addresses: readonly string[]; readonly fstab: string }
  | { readonly kind: "publish" | "whyClosed"; readonly port: number };

export type Channel = {
  ask(command: Command): Promise<unknown>;
  /** Listens in the network of the other process. */
  readonly listen: Listen;
  onGone(reason: string): void;
};

/** Joins Whitewater and the process that holds a network namespace. Both call this. */
export function openChannel(
  peer: ChildProcess | NodeJS.Process,
  obey?: (command: Exclude<Command, { kind: "listen" }>) => unknown,
): Channel {
  const { ask, onAnswer, onGone } = createRpcClient<Command>(
    (request) => send(request),
    (what) => new ClusterError("E_PROXY", `the network namespace ${what}`),
  );
  function send(message: object, server?: Server): void {
    // The callback also takes the error of a peer that is gone, which its exit reports.
    peer.send?.(message, server, {}, () => server?.close());
  }
  peer.on("message", async (message: Answer | RpcRequest<Command>, handle?: Server) => {
    if (!("command" in message)) return onAnswer({ value: handle, ...message });
    const { value, ...answer } = await answerTo(message, (command) =>
      command.kind === "listen" ? bind(command.address) : obey?.(command),
    );
    if (value instanceof Server) send(answer, value);
    else send({ ...answer, value });
  });
  const listen: Listen = async (server, address) =>
    server.listen(await ask({ kind: "listen", address }));
  return { ask, listen, onGone };
}

async function bind({ host, port }: Address): Promise<Server> {
  const server = createServer((early) => early.resetAndDestroy()).listen(port, host);
  await once(server, "listening");
  return server;
}
