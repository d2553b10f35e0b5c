import { Agent, type ClientRequest, request as httpRequest } from "node:http";
import { createHostClock } from "../interfaces/host-clock.ts";
import type {
  Address,
  Json,
  NodeName,
  Outcome,
  Request,
  Requester,
} from "../interfaces/node-env.ts";

/**
 * Sends clients' requests to nodes over HTTP/1.1, on connections that are kept alive; one request at a
 * time on each.
 *
 * A request that fails before its connection is established is `not-sent`: no byte of it was handed to
 * the kernel, and none will be. Every later failure is `lost`. No request is sent twice.
 */
export function createHttpRequester(
  addresses: Readonly<Record<NodeName, Address>>,
): Requester & { close(): void } {
  const agent = new Agent({ keepAlive: true });
  let isClosed = false;

  return {
    request(to, request, timeoutMs, done) {
      const address = addresses[to];
      if (address === undefined)
        throw new RangeError(`no node ${to} among ${Object.keys(addresses)}`);
      if (isClosed) process.nextTick(done, { kind: "not-sent", error: "closed" });
      else exchange(open(agent, address, request), timeoutMs, done);
    },
    close() {
      isClosed = true;
      agent.destroy();
    },
  };
}

/** A workload may need longer timers than Node's maximum of 24 days. */
const clock = createHostClock(0);

function open(agent: Agent, { host, port }: Address, { method, path, body }: Request) {
  const headers = body === undefined ? {} : { "content-type": "application/json" };
  const sending = httpRequest({ agent, host, port, method, path, headers });
  sending.end(body === undefined ? undefined : JSON.stringify(body));
  return sending;
}

function exchange(
  sending: ClientRequest,
  timeoutMs: number,
  done: (outcome: Outcome) => void,
): void {
  let isConnected = false;
  let isDone = false;
  const finish = (outcome: Outcome): void => {
    if (isDone) return;
    isDone = true;
    timer.cancel();
    // Deferred, so that the next request finds the connection free.
    process.nextTick(done, outcome);
  };
  const fail = (error: string): void => {
    finish({ kind: isConnected ? "lost" : "not-sent", error });
    sending.destroy();
  };
  const timer = clock.setTimer(timeoutMs, () => fail(isConnected ? "timeout" : "connect-timeout"));

  sending.on("socket", (socket) => {
    const onConnect = (): void => {
      isConnected = true;
    };
    // A reused socket is already connected, and one that the kernel refused immediately is destroyed.
    if (socket.connecting) socket.once("connect", onConnect);
    else if (!socket.destroyed) onConnect();
  });
  sending.on("error", (error) => fail(reasonOf(error)));
  sending.on("response", (response) => {
    // Without a length, a body ends with the connection, so it is impossible to know whether it is complete.
    const { "content-length": length, "transfer-encoding": encoding } = response.headers;
    if (length === undefined && encoding === undefined) fail("malformed");
    const chunks: Buffer[] = [];
    response.on("data", (chunk: Buffer) => chunks.push(chunk));
    response.on("error", () => fail("truncated"));
    response.on("end", () => {
      const body = parseJson(Buffer.concat(chunks).toString("utf8"));
      // A malformed response says nothing about the outcome of the request.
      if (body === undefined) fail("malformed");
      else finish({ kind: "response", status: response.statusCode ?? 0, body });
    });
  });
}

function parseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

function reasonOf(error: NodeJS.ErrnoException): string {
  if (error.message === "socket hang up") return "closed";
  if (error.code === "HPE_INVALID_EOF_STATE") return "truncated";
  return error.code?.startsWith("HPE_") ? "malformed" : (error.code ?? error.message);
}
