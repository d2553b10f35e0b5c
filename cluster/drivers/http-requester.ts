import { Agent, request as httpRequest } from "node:http";
import type { Address, NodeName, Outcome, Requester } from "../interfaces/node-env.ts";
import {
  exchangeHttp,
  type HttpEnd,
  type HttpFailure,
} from "../interfaces/utilities/http-exchange.ts";

/**
 * Sends clients' requests to nodes over HTTP/1.1, on connections that are kept alive; one request at a
 * time on each. No request is sent twice.
 */
export function createHttpRequester(
  addresses: Readonly<Record<NodeName, Address>>,
): Requester & { close(): void } {
  const agent = new Agent({ keepAlive: true });
  let isClosed = false;

  return {
    request(to, { method, path, body }, timeoutMs, done) {
      const address = addresses[to];
      if (address === undefined)
        throw new RangeError(`no node ${to} among ${Object.keys(addresses)}`);
      if (isClosed) return process.nextTick(done, { kind: "not-sent", error: "closed" });
      const { host, port } = address;
      const headers = body === undefined ? {} : { "content-type": "application/json" };
      const sending = httpRequest({ agent, host, port, method, path, headers });
      // Deferred, so that the next request finds the connection free.
      const fail = exchangeHttp(sending, { timeoutMs }, (end) =>
        process.nextTick(done, outcomeOf(end)),
      );
      // Without a length, a body ends with the connection, so it is impossible to know whether it is complete.
      sending.on("response", ({ headers }) => {
        if (!("content-length" in headers || "transfer-encoding" in headers))
          fail(new Error("malformed"));
      });
      sending.end(JSON.stringify(body));
    },
    close() {
      isClosed = true;
      agent.destroy();
    },
  };
}

function outcomeOf(end: HttpEnd): Outcome {
  if (end.kind !== "response") return { kind: end.kind, error: reasonOf(end) };
  try {
    return { kind: "response", status: end.response.statusCode ?? 0, body: JSON.parse(end.text) };
  } catch {
    // A malformed response says nothing about the outcome of the request.
    return { kind: "lost", error: "malformed" };
  }
}

function reasonOf({ kind, cause }: HttpFailure): string {
  if (typeof cause === "string") return kind === "lost" ? cause : "connect-timeout";
  if (cause.message === "socket hang up") return "closed";
  if (cause.message === "aborted" || cause.code === "HPE_INVALID_EOF_STATE") return "truncated";
  return cause.code?.startsWith("HPE_") ? "malformed" : (cause.code ?? cause.message);
}
