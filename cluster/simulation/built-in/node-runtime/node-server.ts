import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type {
  Address,
  Json,
  Method,
  Request,
  Response,
  Server,
} from "../../../interfaces/node-env.ts";
import type { NodeHooks } from "./node-hooks.ts";

/** Enough for a transaction that writes several values of the largest size. */
const bodyBytesMax = 16 * 2 ** 20;

/** Serves clients with JSON over HTTP. */
export function createNodeServer(listen: Address, hooks: Omit<NodeHooks, "log">): Server {
  return {
    serve(handler) {
      const server = createServer((incoming, outgoing) => {
        outgoing.on("error", () => outgoing.destroy());
        const answer = (response: Response): void => {
          hooks.beforeEffect();
          send(outgoing, response);
        };
        const chunks: Buffer[] = [];
        let length = 0;
        incoming.on("data", (chunk: Buffer) => {
          length += chunk.length;
          if (length <= bodyBytesMax) chunks.push(chunk);
        });
        incoming.on("end", () => {
          const isTooLong = length > bodyBytesMax;
          const request = parseRequest(incoming, isTooLong ? null : Buffer.concat(chunks));
          if ("status" in request) answer(request);
          else handler(request, answer);
        });
      });
      // Never close idle connections, because that would race with a client that reuses one.
      server.keepAliveTimeout = 0;
      server.requestTimeout = 0;
      server.on("connection", (socket) => socket.setNoDelay(true));
      server.on("error", hooks.onError);
      server.listen(listen.port, listen.host);
    },
  };
}

const methods: ReadonlySet<string> = new Set(["GET", "PUT", "POST"] satisfies Method[]);

/** Returns the request, or a response that rejects it. `body` is null if it was too long. */
function parseRequest(incoming: IncomingMessage, body: Buffer | null): Request | Response {
  const method = incoming.method as Method;
  const path = incoming.url ?? "/";
  if (!methods.has(method)) return { status: 405, body: { error: "method" } };
  if (body === null) return { status: 413, body: { error: "too long" } };
  if (body.length === 0) return { method, path };
  try {
    return { method, path, body: JSON.parse(body.toString("utf8")) as Json };
  } catch {
    // This is the client's error, and it needs no further details.
    return { status: 400, body: { error: "invalid JSON" } };
  }
}

function send(outgoing: ServerResponse, { status, body }: Response): void {
  const text = JSON.stringify(body);
  outgoing.writeHead(status, {
    "content-type": "application/json",
    "content-length": Buffer.byteLength(text),
  });
  outgoing.end(text);
}
