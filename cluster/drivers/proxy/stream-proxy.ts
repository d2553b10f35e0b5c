import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";

/** What becomes of one request. */
export type Fate = { readonly isRequestLost: boolean; readonly isReplyLost: boolean };

/** A connection whose request was lost is forgotten after this: its client has long given up. */
const forgottenAfterMs = 60_000;
const lookEveryMs = 50;

/**
 * A proxy for any protocol in which client and node speak in turns. A request is all that the client says before the
 * node speaks again; the end of a connection on which nothing was said counts as one.
 *
 * A lost request is swallowed, with all that follows on its connection. A lost reply breaks the connection when it
 * comes, so that the request was carried out. While a node refuses connections, so does the proxy: then its clients
 * know that nothing was sent, all but the one that found out.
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
  const lookAgain = (): void => {
    setTimeout(look, lookEveryMs);
  };
  const look = (): void => {
    const socket = connect({ host, port });
    socket.once("error", lookAgain);
    socket.once("connect", () => {
      socket.destroy();
      server.listen(own.port, own.address);
    });
  };
  // Somebody else may hold the port for a moment.
  server.on("error", lookAgain).once("listening", () => server.off("error", lookAgain));
  lookAgain();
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

  function hear(): void {
    if (isClientsTurn) fate = drawFate();
    isClientsTurn = false;
    hasClientSpoken = true;
    if (!fate.isRequestLost) return;
    // It sees a connection that ends before it was said.
    node.destroy();
    client.setTimeout(forgottenAfterMs, () => client.destroy());
  }

  client.on("data", (chunk) => {
    const isNewRequest = isClientsTurn;
    hear();
    if (isNewRequest) onRequest(fate);
    if (!fate.isRequestLost) node.write(chunk);
  });
  client.on("end", () => {
    if (!hasClientSpoken) hear();
    if (!fate.isRequestLost) node.end();
  });
  node.on("data", (chunk) => {
    isClientsTurn = true;
    if (fate.isReplyLost) client.resetAndDestroy();
    else client.write(chunk);
  });
  node.on("end", () => {
    if (fate.isReplyLost) client.resetAndDestroy();
    else client.end();
  });
  // A node that is gone must not look like one that has said goodbye.
  node.on("error", () => client.resetAndDestroy());
  client.on("error", () => client.destroy());
  client.on("close", () => node.destroy());
}
