import { type Agent, request as httpRequest, type IncomingHttpHeaders } from "node:http";
import { request as httpsRequest } from "node:https";
import type { ConnectionOptions } from "node:tls";
import type { Address } from "../../interfaces/node-env.ts";

/** One request as it goes over the wire. */
export type TextRequest = {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
};

/**
 * The outcome of a request. `not-sent`: no byte was sent, and none will be. `lost`: it may have arrived, and may still be
 * executed. Header names are in lower case.
 */
export type TextOutcome =
  | {
      readonly kind: "answer";
      /** Null for a line over TCP. */
      readonly status: number | null;
      readonly headers: IncomingHttpHeaders;
      readonly text: string;
    }
  | {
      readonly kind: "not-sent" | "lost";
      readonly error: string;
      /** A response had started to arrive, so the node is serving. */
      readonly hasBegun?: true;
    };

/** Clients stop reading a longer response, so its outcome is unknown. */
export const answerBytesMax: number = 16 * 2 ** 20;

/**
 * Sends a request once. Resolves within `timeoutMs`, or soon after the agent is destroyed; never rejects.
 *
 * Uses a timer, because an abort signal would make each request considerably slower.
 */
export function exchangeText(options: {
  readonly agent: Agent;
  /** Null for plain HTTP. Otherwise `agent` must be a TLS agent. */
  readonly tls: ConnectionOptions | null;
  readonly address: Address;
  readonly request: TextRequest;
  readonly timeoutMs: number;
}): Promise<TextOutcome> {
  const { agent, tls, address, timeoutMs } = options;
  const { method, path, headers, body } = options.request;
  return new Promise((resolve) => {
    let isConnected = false;
    let hasBegun = false;
    const where = { agent, ...address, method, path, headers };
    const sending = tls === null ? httpRequest(where) : httpsRequest({ ...where, ...tls });
    // No part of a request is sent before the TLS handshake completes.
    const connected = tls === null ? "connect" : "secureConnect";
    const end = (outcome: TextOutcome): void => {
      clearTimeout(timer);
      resolve(outcome);
    };
    const fail = (error: string): void => {
      const kind = isConnected ? "lost" : "not-sent";
      end({ kind, error, ...(hasBegun ? { hasBegun } : {}) });
      sending.destroy();
    };
    const expire = (): void => fail(hasBegun ? "timeout during the response" : "timeout");
    const timer = setTimeout(expire, timeoutMs);
    sending.on("socket", (socket) => {
      if (socket.connecting) socket.once(connected, () => (isConnected = true));
      else isConnected = !socket.destroyed;
    });
    sending.on("error", (error) => fail(reasonOf(error)));
    sending.on("response", (response) => {
      hasBegun = true;
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on("data", (chunk: Buffer) => {
        bytes += chunk.length;
        chunks.push(chunk);
        if (bytes > answerBytesMax) fail(`the response exceeds ${answerBytesMax} bytes`);
      });
      response.on("error", (error) => fail(reasonOf(error)));
      response.on("end", () => {
        const { statusCode: status = 0, headers } = response;
        const text = Buffer.concat(chunks).toString("utf8");
        end({ kind: "answer", status, headers, text });
      });
    });
    if (body === null) sending.end();
    else sending.end(body);
  });
}

function reasonOf(error: NodeJS.ErrnoException & { readonly reason?: string }): string {
  if (error.message === "socket hang up") return "closed";
  const { code = error.message } = error;
  // For a certificate error, the message has more detail: the expiry date or the owner.
  return error.reason ?? (/CERT|SIGNATURE/.test(code) ? error.message : code);
}
