import { Agent } from "node:http";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { exchangeText, type TextOutcome, type TextRequest } from "./exchange-text.ts";
import { LineConnections } from "./line-connections.ts";
import { createTlsAgent, optionsFor, type Tls } from "./tls.ts";

/** An HTTP request, or a line to send over TCP. */
export type Question = TextRequest | { readonly line: string };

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
    question: Question,
    timeoutMs: number,
  ): Promise<TextOutcome> {
    if ("line" in question) return this.#lines.exchange(address, question.line, timeoutMs);
    const tls = this.#tls === null ? null : optionsFor(this.#tls, node);
    return exchangeText({ agent: this.#agent, tls, address, request: question, timeoutMs });
  }

  close(): void {
    this.#agent.destroy();
    this.#lines.close();
  }
}
