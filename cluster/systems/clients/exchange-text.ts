import type { ClientRequest, IncomingHttpHeaders } from "node:http";
import {
  exchangeHttp,
  type HttpEnd,
  type HttpFailure,
} from "../../interfaces/utilities/http-exchange.ts";
import type { Reply } from "../statements/protocol.ts";

/** One request as it goes over the wire. */
export type TextRequest = {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
};

/** The outcome of a request; `HttpFailure` defines `not-sent` and `lost`. Header names are in lower case. */
export type TextOutcome =
  | {
      readonly kind: "answer";
      /** Null for a line over TCP. */
      readonly status: number | null;
      readonly headers: IncomingHttpHeaders;
      readonly text: string;
      /** For SQL and Redis's protocol. */
      readonly reply?: Reply;
    }
  | {
      readonly kind: "not-sent" | "lost";
      readonly error: string;
      /** A response had started to arrive, so the node is serving. */
      readonly hasBegun?: true;
      /** The system has no route for the login that had to come first. */
      readonly isMisrouted?: boolean;
      /** The server refused the login or the `init` of `connection`. */
      readonly isMistake?: boolean;
    };

/** Clients stop reading a longer response, so its outcome is unknown. */
export const answerBytesMax: number = 16 * 2 ** 20;

/** Sends a request once. Resolves within `timeoutMs`, or soon after its agent is destroyed; never rejects. */
export function exchangeText(
  open: () => ClientRequest,
  body: string | null,
  timeoutMs: number,
): Promise<TextOutcome> {
  return new Promise((resolve) => {
    const sending = open();
    exchangeHttp(sending, { timeoutMs, bytesMax: answerBytesMax }, (end) =>
      resolve(outcomeOf(end)),
    );
    // Node.js frames no body of a GET or DELETE request by itself.
    const isFramed = ["content-length", "transfer-encoding"].some((one) => sending.hasHeader(one));
    if (body && !isFramed && !sending.headersSent)
      sending.setHeader("Content-Length", Buffer.byteLength(body));
    sending.end(body ?? undefined);
  });
}

function outcomeOf(end: HttpEnd): TextOutcome {
  if (end.kind === "response") {
    const { statusCode: status = 0, headers } = end.response;
    return { kind: "answer", status, headers, text: end.text };
  }
  return { kind: end.kind, error: reasonOf(end), ...(end.hasBegun && { hasBegun: true }) };
}

function reasonOf({ cause, hasBegun }: HttpFailure): string {
  if (cause === "timeout") return hasBegun ? "timeout during the response" : "timeout";
  if (cause === "too-long") return `the response exceeds ${answerBytesMax} bytes`;
  const { message, code = message, reason } = cause as typeof cause & { readonly reason?: string };
  if (message === "socket hang up") return "closed";
  // For a certificate error, the message has more detail: the expiry date or the owner.
  return reason ?? (/CERT|SIGNATURE/.test(code) ? message : code);
}
