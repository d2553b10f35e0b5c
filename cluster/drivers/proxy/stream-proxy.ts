import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";

/** Whether one request or its reply is lost. */
export type Fate = { readonly isRequestLost: boolean; readonly isReplyLost: boolean };

/** A connection whose request was lost is discarded after this time, long after its client has given up. */
const forgottenAfterMs = 60_000;
const retryEveryMs = 50;

/**
 * A proxy for any protocol in which client and node alternate. A request is everything that the client sends before the node
 * replies. Closing a connection without sending data also counts as a request.
 *
 * A lost request is dropped, with all later data on its connection. A lost reply breaks the connection when it arrives, so the
 * request was executed. While a node refuses connections, so does the proxy. Clients then know that nothing was sent, except
 * the first client, whose connection revealed it.
 *
 * `onRequest` is called for each request that has data, which leaves out probes of the port.
 */
export function createStreamProxy(
  { host, port }: Address,
  drawFate: () => Fate,
  onRequest: (fate: Fate) => void = () => undefined,
): Server {
  const options = { noDelay: true, allowHalfOpen: true, pauseOnConnect: true };
  const server = createServer(options, (client) => {
    const node = connect({ host, port, noDelay: true, allowHalfOpen: true });
    node.once("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") refuseUntilBack(server, { host, port });
    });
    join(client, node, drawFate, onRequest);
    client.resume();
  });
  return server;
}

function refuseUntilBack(server: Server, { host, port }: Address): void {
  if (!server.listening) return;
  const own = server.address() as AddressInfo;
  server.close();
  const retryLater = (): void => {
    setTimeout(tryConnect, retryEveryMs);
  };
  const tryConnect = (): void => {
    const socket = connect({ host, port });
    socket.once("error", retryLater);
    socket.once("connect", () => {
      socket.destroy();
      server.listen(own.port, own.address);
    });
  };
  // Another process may hold the port for a moment.
  server.on("error", retryLater).once("listening", () => server.off("error", retryLater));
  retryLater();
}

function join(
  client: Socket,
  node: Socket,
  drawFate: () => Fate,
  onRequest: (fate: Fate) => void,
): void {
  let fate: Fate = { isRequestLost: false, isReplyLost: false };
  let isClientsTurn = true;
  let hasClientSpoken = false;

  function onClientInput(): void {
    if (isClientsTurn) fate = drawFate();
    isClientsTurn = false;
    hasClientSpoken = true;
    if (!fate.isRequestLost) return;
    // The node sees a connection that closes before the request arrives.
    node.destroy();
    client.setTimeout(forgottenAfterMs, () => client.destroy());
  }

  client.on("data", (chunk) => {
    const isNewRequest = isClientsTurn;
    onClientInput();
    if (isNewRequest) onRequest(fate);
    if (!fate.isRequestLost) node.write(chunk);
  });
  client.on("end", () => {
    if (!hasClientSpoken) onClientInput();
    if (!fate.isRequestLost) node.end();
  });
  node.on("data", (chunk) => {
    isClientsTurn = true;
    if (fate.isReplyLost) client.resetAndDestroy();
    // A client that reads slowly must slow down the node, as it would without the proxy.
    else if (!client.write(chunk)) node.pause();
  });
  client.on("drain", () => node.resume());
  node.on("end", () => {
    if (fate.isReplyLost) client.resetAndDestroy();
    else client.end();
  });
  // A dead node must not look like one that closed the connection gracefully.
  node.on("error", () => client.resetAndDestroy());
  client.on("error", () => client.destroy());
  client.on("close", () => node.destroy());
}
