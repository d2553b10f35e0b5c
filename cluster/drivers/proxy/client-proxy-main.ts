import {
  Agent,
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import type { Server } from "node:net";
import type { ClientTraffic, MessageLoss } from "../../interfaces/control.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { createRng, type Rng } from "../../interfaces/utilities/rng.ts";
import type { ClientProxyCommand } from "./client-proxy.ts";
import { listenOnLoopback, serveCommands } from "./serve-proxies.ts";
import { createStreamProxy, type Fate } from "./stream-proxy.ts";

// The process that injects `lose-messages`: a proxy in front of each node, which drops some client requests and responses.

const noLoss: MessageLoss = { requestsPermille: 0, repliesPermille: 0 };
const losses = new Map<NodeName, MessageLoss>();
const traffic = new Map<NodeName, ClientTraffic>();
const toNodes = new Agent({ keepAlive: true });

serveCommands<ClientProxyCommand>((command) => {
  if (command.kind === "count") return trafficOf(command.node);
  if (command.kind === "lose") {
    losses.set(command.node, command.loss);
    return null;
  }
  const { seed, targets, protocol } = command;
  const rng = createRng(seed);
  return listenOnLoopback(
    Object.entries(targets).map(([node, target]) => [
      node,
      protocol === "http"
        ? createHttpProxy(target, fateOf(node, rng.fork(node)))
        : createStreamProxy(target, fateOf(node, rng.fork(node)), (fate) => count(node, fate)),
    ]),
  );
});

function trafficOf(node: NodeName): ClientTraffic {
  return traffic.get(node) ?? { requests: 0, lost: 0 };
}

function count(node: NodeName, { isRequestLost, isReplyLost }: Fate): void {
  const { requests, lost } = trafficOf(node);
  traffic.set(node, { requests: requests + 1, lost: lost + Number(isRequestLost || isReplyLost) });
}

/** Both random values are used for every request, so that one outcome does not shift the next request's values. */
function fateOf(node: NodeName, rng: Rng): () => Fate {
  return () => {
    const { requestsPermille, repliesPermille } = losses.get(node) ?? noLoss;
    return {
      isRequestLost: rng.chance(requestsPermille, 1000),
      isReplyLost: rng.chance(repliesPermille, 1000),
    };
  };
}

function createHttpProxy(target: Address, drawFate: () => Fate): Server {
  // A client's idle connection must never be closed just as it sends its next request.
  const patient = { keepAliveTimeout: 0, requestTimeout: 0 };
  return createServer(patient, (request, response) => {
    const { isRequestLost, isReplyLost } = drawFate();
    if (isRequestLost) request.resume();
    else forward(target, request, response, isReplyLost);
  });
}

function forward(
  { host, port }: Address,
  request: IncomingMessage,
  response: ServerResponse,
  isReplyLost: boolean,
): void {
  const { method, url, rawHeaders } = request;
  const options = { agent: toNodes, host, port, method, path: url, headers: rawHeaders };
  const forwarded = httpRequest(options, (reply) => {
    reply.on("error", () => response.destroy());
    if (isReplyLost) reply.resume();
    else reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.rawHeaders));
  });
  // Whatever happened to the request, the client can only learn that the outcome is unknown.
  forwarded.on("error", () => response.destroy());
  response.on("close", () => forwarded.destroy());
  request.pipe(forwarded);
}
