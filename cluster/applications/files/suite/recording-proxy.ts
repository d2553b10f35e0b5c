import { once } from "node:events";
import {
  type ClientRequest,
  createServer,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import type { AddressInfo } from "node:net";
import { type Duplex, pipeline, type Writable } from "node:stream";
import type { Address, NodeName } from "../../../interfaces/node-env.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { type SuiteResponse, type SuiteRound, suiteMethods } from "../../../interfaces/suite.ts";
import { Connections } from "../../../systems/clients/connections.ts";
import type { Tls } from "../../../systems/clients/tls.ts";

type Target = Pick<SuiteRound, "onRequest" | "timeoutMs"> & {
  readonly node: NodeName;
  readonly address: Address;
};

/** As much as a browser accepts. */
const maxHeaderSize = 2 ** 18;
/** Java's client offers HTTP/2 with ordinary requests. The proxy ignores the offer. */
const shouldUpgradeCallback = ({ headers }: IncomingMessage) =>
  !/^h2c$/i.test(headers.upgrade ?? "");
const serverOptions = {
  keepAliveTimeout: 0,
  requestTimeout: 0,
  maxHeaderSize,
  shouldUpgradeCallback,
};
/** Node.js refuses `Trailer` without chunks, and re-encodes a file name that follows `Content-Length`. The length therefore goes last. */
const framing = /^(trailer|content-length)$/i;
const framingOrOffer = /^(trailer|content-length|upgrade)$/i;
const pathCharsMax = 200;
/** Words and small numbers. A token, a UUID, an email address or a code of six digits is neither. */
const plainPiece = /^(?:[A-Za-z][a-z]{0,14}(?:[A-Z][a-z]{2,14})*\d{0,2}|\d{0,5})$/;

/** A path without its query, in which `*` replaces each segment that may be a secret. */
export function maskPath(url: string): string {
  const [path = ""] = url.split("?");
  const isPlain = (segment: string) => segment.split(/[-_.:]/).every((one) => plainPiece.test(one));
  const segments = hideSecrets(path).split("/");
  return segments
    .map((segment) => (isPlain(segment) ? segment : "*"))
    .join("/")
    .slice(0, pathCharsMax);
}

/**
 * Passes HTTP requests and WebSockets to one node, and reports each. It keeps the `Host` header, so that the application's links
 * and redirects lead back here.
 */
export class RecordingProxy {
  readonly #server = createServer(serverOptions);
  readonly #connections: Connections;
  /** Cancels each exchange that has not ended. */
  readonly #open = new Set<() => void>();
  #target: Target | null = null;

  constructor(tls: Tls | null) {
    this.#connections = new Connections(tls);
    this.#server.on("request", (request, response) => {
      // As a load balancer does. After a closed connection, a browser would silently send the request again.
      const sent = this.#forward(request, response, (error) =>
        response.writeHead(502).end(`whitewater: no response from the application: ${error}\n`),
      );
      sent?.on("response", (received) => relayResponse(received, response));
      if (sent) request.pipe(sent);
    });
    this.#server.on("upgrade", (request, socket, head) => this.#upgrade(request, socket, head));
  }

  /** Returns its URL. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Ends all exchanges. With null, no request passes, so that a process which outlives its round cannot disturb the checks. */
  aimAt(target: Target | null): void {
    this.#target = target;
    for (const cancel of this.#open) cancel();
    this.#server.closeAllConnections();
    this.#connections.close();
  }

  close(): void {
    this.aimAt(null);
    this.#server.close();
  }

  #forward(
    request: IncomingMessage,
    reply: Writable,
    onFailure: (error: string) => void,
  ): ClientRequest | undefined {
    if (this.#target === null) return void reply.destroy();
    const { node, address, timeoutMs, onRequest } = this.#target;
    const { method = "GET", url: path = "/" } = request;
    const { "content-length": length, "transfer-encoding": encoding } = request.headers;
    const headers = headersOf(
      request,
      shouldUpgradeCallback(request) ? framing : framingOrOffer,
    ).flat();
    // Without a length, Node.js would send an empty write in chunks, which some servers refuse.
    if (length !== undefined || (encoding === undefined && suiteMethods[method] !== "read"))
      headers.push("Content-Length", length ?? "0");
    const sent = this.#connections.open(node, { ...address, method, path, headers, maxHeaderSize });
    const report = onRequest({ method, path: maskPath(path), node });
    const timer = setTimeout(() => sent.destroy(new Error("timeout")), timeoutMs);
    let hasEnded = false;
    const end = (response: SuiteResponse): void => {
      if (!hasEnded) report(response);
      hasEnded = true;
      clearTimeout(timer);
    };
    const cancel = (): void => {
      this.#open.delete(cancel);
      end({ error: "the suite stopped waiting", isCancelled: true });
      if (reply.writableFinished) return;
      sent.destroy();
      reply.destroy();
    };
    this.#open.add(cancel);
    reply.on("close", cancel).on("error", cancel);
    const onStatus = ({ statusCode = 0 }: IncomingMessage) => end({ status: statusCode });
    sent.on("response", onStatus).on("upgrade", onStatus);
    return sent.on("error", ({ message, code = message }: NodeJS.ErrnoException) => {
      if (!hasEnded) onFailure(code);
      end({ error: code });
    });
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const relay = (received: IncomingMessage, from: NodeJS.ReadableStream): void => {
      const line = `HTTP/1.1 ${received.statusCode} ${received.statusMessage}`;
      socket.write(headOf(line, received, /^transfer-encoding$/i));
      pipeline(from, socket, () => socket.destroy());
    };
    this.#forward(request, socket, () => socket.destroy())
      ?.on("response", (received) => relay(received, received))
      .on("upgrade", (received, upstream, rest) => {
        upstream.unshift(rest);
        socket.unshift(head);
        relay(received, upstream);
        pipeline(socket, upstream, () => upstream.destroy());
      })
      .end();
  }
}

function relayResponse(received: IncomingMessage, response: ServerResponse): void {
  const length = received.headers["content-length"];
  // Behind TLS, an application builds this address from `Host`, but the proxy serves only plain HTTP.
  const secure = `https://${response.req.headers.host}/`;
  const headers = headersOf(received, framing).flatMap(([name = "", value = ""]) => {
    const leadsHere = /^location$/i.test(name) && `${value}/`.startsWith(secure);
    return [name, leadsHere ? value.replace("https", "http") : value];
  });
  if (length !== undefined) headers.push("Content-Length", length);
  try {
    response.writeHead(received.statusCode ?? 502, received.statusMessage, headers);
  } catch {
    // The application's response is not valid HTTP.
    response.destroy();
    return;
  }
  // This sends the headers. A stream of events may send nothing else for a long time.
  if (length === undefined) response.write(Buffer.of());
  received.on("error", () => response.destroy()).pipe(response);
}

function headersOf({ rawHeaders }: IncomingMessage, dropped: RegExp): string[][] {
  return rawHeaders.flatMap((name, at) =>
    at % 2 === 1 || dropped.test(name) ? [] : [rawHeaders.slice(at, at + 2)],
  );
}

function headOf(line: string, message: IncomingMessage, dropped: RegExp): Buffer {
  const headers = headersOf(message, dropped).map((pair) => pair.join(": "));
  return Buffer.from([line, ...headers, "", ""].join("\r\n"), "latin1");
}
