import { Agent, request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { exchangeText, type TextOutcome, type TextRequest } from "./exchange-text.ts";
import { LineConnections } from "./line-connections.ts";
import { createTlsAgent, optionsFor, type Tls } from "./tls.ts";

/** An HTTP request, or a line to send over TCP. */
export type ClientRequest = TextRequest | { readonly line: string };

/** The connections that a client keeps open between requests. */
export class Connections {
  readonly #agent: Agent;
  readonly #lines = new LineConnections();
  readonly #tls: Tls | null;

  /** `tls` is null for unencrypted requests. */
  constructor(tls: Tls | null = null) {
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
    if ("line" in question) return this.#lines.exchange(address, question.line, timeoutMs);
    const { method, path, headers, body } = question;
    const options = { agent: this.#agent, ...address, method, path, headers };
    const tls = this.#tls && optionsFor(this.#tls, node);
    const open = () => (tls === null ? httpRequest(options) : httpsRequest({ ...options, ...tls }));
    return exchangeText(open, body, timeoutMs);
  }

  close(): void {
    this.#agent.destroy();
    this.#lines.close();
  }
}
