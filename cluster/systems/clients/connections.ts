import { Agent, request as httpRequest, type RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { type Lease, Links } from "../statements/links.ts";
import type { ConnectionSettings, FilledStatement } from "../statements/protocol.ts";
import { exchangeText, type TextOutcome, type TextRequest } from "./exchange-text.ts";
import { LineConnections } from "./line-connections.ts";
import { createTlsAgent, optionsFor, type Tls } from "./tls.ts";

/** An HTTP request, a line to send over TCP, or a statement in SQL or Redis's protocol. */
export type ClientRequest =
  | TextRequest
  | { readonly line: string }
  | (FilledStatement & { readonly lease?: Lease | undefined });

/** The connections that a client keeps open between requests. */
export class Connections {
  readonly #agent: Agent;
  readonly #lines = new LineConnections();
  readonly #links: Links | undefined;
  readonly #tls: Tls | null;

  /** `tls` is null for unencrypted requests. */
  constructor(tls: Tls | null = null, settings?: ConnectionSettings) {
    this.#links = settings && new Links(settings, tls);
    this.#tls = tls;
    this.#agent = tls === null ? new Agent({ keepAlive: true }) : createTlsAgent(tls);
  }

  /** Sends a request to a node once. Resolves within `timeoutMs`, or soon after the connections close. Never rejects. */
  exchange(
    node: NodeName,
    address: Address,
    question: ClientRequest,
    timeoutMs: number,
  ): Promise<TextOutcome> {
    if (this.#links && "statement" in question)
      return this.#links.exchange(node, address, question, timeoutMs);
    if ("line" in question) return this.#lines.exchange(address, question.line, timeoutMs);
    const { method, path, headers, body } = question;
    const open = () => this.open(node, { ...address, method, path, headers });
    return exchangeText(open, body, timeoutMs);
  }

  /** Starts an HTTP request, whose body and response the caller handles. */
  open(node: NodeName, given: RequestOptions): ReturnType<typeof httpRequest> {
    const options = { agent: this.#agent, ...given };
    if (this.#tls === null) return httpRequest(options);
    return httpsRequest({ ...options, ...optionsFor(this.#tls, node) });
  }

  close(): void {
    this.#agent.destroy();
    this.#lines.close();
    this.#links?.close();
  }
}
