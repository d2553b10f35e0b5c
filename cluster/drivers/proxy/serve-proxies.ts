import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";
import { answerTo, type RpcRequest, serveLines } from "../rpc.ts";

/** The main loop of a proxy process. Executes the parent's commands until the parent is gone, then calls `onGone`. */
export function serveCommands<Command>(
  obey: (command: Command) => unknown,
  onGone = (): void => process.exit(0),
): void {
  if (process.send === undefined) {
    // In a container there is no IPC channel.
    serveLines(obey).on("close", onGone);
    return;
  }
  process.on("message", async (request) => {
    const answer = await answerTo(request as RpcRequest<Command>, obey);
    // A parent that is gone needs no response, and `disconnect` handles its exit.
    if (process.connected) process.send?.(answer, () => undefined);
  });
  process.on("disconnect", onGone);
}

/** Listens with each server on a free port of 127.0.0.1, until the process ends. */
export async function listenOnLoopback(
  servers: readonly (readonly [name: string, server: Server])[],
): Promise<Readonly<Record<string, Address>>> {
  const listening = servers.map(async ([name, server]) => {
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return [name, { host: "127.0.0.1", port: (server.address() as AddressInfo).port }] as const;
  });
  return Object.fromEntries(await Promise.all(listening));
}
