import type { Anomaly } from "porcupine-ts";
import { unsentIn } from "../operations/locate.ts";
import type { PairedOperation } from "../operations/operation.ts";
import type { CheckerResult, KeptResponse, SentRequest } from "../result.ts";
import { asVersioned, describeCall, formatMoment, printable } from "../wording/describe.ts";
import { formatResponse } from "../wording/format-response.ts";
import { shellCommand } from "../wording/pasteable.ts";

// Formats the requests and responses behind an anomaly for the report, with a `curl` command for each HTTP request. A lookup is
// the read with which an application's check tests what a call did.

/** A request as it went over the wire, and its response. Older results and commands have only the response. */
type ShownExchange = {
  readonly title: string;
  readonly request?: string;
  readonly curl?: string;
  readonly response: string;
};

export type ShownExchanges = {
  readonly exchanges: readonly ShownExchange[];
  /** Where the history says something else than the wire. */
  readonly notes: readonly string[];
};

/** The response to an anomaly's lookup, and what the run kept of its operations. */
export function exchangesOf(
  check: CheckerResult,
  { detail }: Anomaly,
  operations: readonly PairedOperation[],
): ShownExchanges {
  const { responses = [] } = check;
  const unsent = unsentIn([check]);
  const kept = operations
    .map((one) => ({ one, own: responses.filter(({ operation }) => operation === one.index) }))
    .filter(({ own }) => own.length > 0);
  const exchanges = kept.flatMap(({ one, own }) => own.map((each) => shown(one, each)));
  if (detail?.kind === "lookup" && detail.response !== undefined) {
    const title = printable(`Response to ${detail.request}`);
    exchanges.unshift({ title, response: formatResponse(detail.response) });
  }
  const notes = kept
    .filter(({ one }) => unsent.has(one.index))
    .map(
      ({ one }) =>
        `${callAt(one)} was never sent. Whitewater first read the key to learn the store's version, and the outcome in the history comes from that read.`,
    );
  if (kept.some(({ one }) => asVersioned(one.input) ?? asVersioned(one.output)))
    notes.push(
      "The history numbers each key's versions from 1. Only the requests and responses have the store's own version numbers.",
    );
  return { exchanges, notes };
}

function callAt(operation: PairedOperation): string {
  return printable(`${describeCall(operation)} at ${formatMoment(operation.call, 3)}`);
}

function shown(
  operation: PairedOperation,
  { request, isOwnRead, text }: KeptResponse,
): ShownExchange {
  const [call, response] = [callAt(operation), formatResponse(text)];
  if (request === undefined) return { title: `Response to ${call}`, response };
  const [first = "", ...rest] = linesOf(request).map(printable);
  return {
    title: `${isOwnRead ? `Whitewater's own read before ${call}` : call}: ${first}`,
    request: [first, ...rest].join("\n"),
    ...("url" in request && !request.isCut && { curl: curlOf(request) }),
    response,
  };
}

function headerLines(headers: Readonly<Record<string, string>>): string[] {
  return Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
}

function linesOf(request: SentRequest): string[] {
  if ("line" in request) return [`${request.line} (to ${request.address})`];
  const { method, url, headers, body } = request;
  return [`${method} ${url}`, ...headerLines(headers), ...(body ? ["", ...body.split("\n")] : [])];
}

/** With `--url` and `--data-raw`, no text can become an option or the name of a file. */
function curlOf({ method, url, headers, body }: Extract<SentRequest, { url: string }>): string {
  // By default, curl expands brackets in a URL, and sends a body as a form.
  const noType = body && !("content-type" in headers) ? ["-H", "content-type:"] : [];
  return shellCommand([
    ...["curl", "-gi", ...(method === "HEAD" ? ["--head"] : ["-X", method]), "--url", url],
    ...headerLines(headers).flatMap((line) => ["-H", line]),
    ...noType,
    ...(body ? ["--data-raw", body] : []),
  ]);
}
