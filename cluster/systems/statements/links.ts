import { Socket } from "node:net";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import type { TextOutcome } from "../clients/exchange-text.ts";
import { optionsFor, type Tls } from "../clients/tls.ts";
import type { ConnectionSettings, Reply, ReplyError, Send, Statement } from "./protocol.ts";
import { protocols } from "./protocols.ts";

/** Makes several statements use one connection, and never a new one: that would run them outside their transaction. */
export type Lease = { link?: Link };

/** Reusable connections for SQL and Redis's protocol. A link is one connection from a client to a node. */
export class Links {
  readonly #settings: ConnectionSettings;
  readonly #tls: Tls | null;
  #open: Link[] = [];

  constructor(settings: ConnectionSettings, tls: Tls | null) {
    this.#settings = settings;
    this.#tls = tls;
  }

  /** Sends a statement once. Resolves within `timeoutMs`, or when the connections close. Never rejects. */
  exchange(
    node: NodeName,
    address: Address,
    { statement, lease }: { readonly statement: Statement; readonly lease?: Lease | undefined },
    timeoutMs: number,
  ): Promise<TextOutcome> {
    const link = lease?.link ?? this.#linkTo(node, address);
    if (lease) lease.link = link;
    return link.ask(statement, timeoutMs);
  }

  #linkTo(node: NodeName, address: Address): Link {
    const idle = this.#open.find((one) => one.node === node && one.isIdle);
    if (idle !== undefined) return idle;
    const link = new Link(node, address, this.#settings, this.#tls);
    this.#open = [...this.#open.filter(({ isClosed }) => !isClosed), link];
    return link;
  }

  close(): void {
    for (const link of this.#open) link.end("closed");
  }
}

/** Carries one statement at a time. Closes after an unknown outcome, so that a late reply cannot be mistaken for the next one. */
class Link {
  readonly node: NodeName;
  cannotRollBack = false;
  readonly #settings: ConnectionSettings;
  readonly #socket = new Socket({ noDelay: true });
  readonly #ready: Promise<Send>;
  #closedBy: string | null = null;
  #isSent = false;
  #settle: ((outcome: TextOutcome) => void) | null = null;

  constructor(node: NodeName, address: Address, settings: ConnectionSettings, tls: Tls | null) {
    this.node = node;
    this.#settings = settings;
    // The library first gets its turn to deliver the server's last words, such as a refused login.
    const endSoon = (reason: string) => void setImmediate(() => this.end(reason));
    this.#socket.on("error", (error) => this.#fail(error));
    this.#socket.on("close", () => endSoon("closed"));
    // A socket that was destroyed while the library was loading can still connect.
    this.#socket.on("connect", () => this.isClosed && this.#socket.destroy());
    this.#ready = this.#connect(address, tls);
    this.#ready.catch((error) => this.#fail(error));
  }

  get isClosed(): boolean {
    return this.#closedBy !== null;
  }

  get isIdle(): boolean {
    return !this.isClosed && !this.#socket.destroyed && this.#settle === null;
  }

  async #connect({ host, port }: Address, tls: Tls | null): Promise<Send> {
    const { protocol, credentials, init } = this.#settings;
    const { ca, cert, key } = tls ?? {};
    const files = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
    const send = await protocols[protocol].open({
      ...credentials(),
      socket: this.#socket,
      address: { host, port },
      tls: tls && { ...files, ...optionsFor(tls, this.node) },
      onLost: (error) => this.#fail(error),
    });
    for (const statement of init()) {
      const { error } = await send(statement);
      const isMistake = error?.kind === "mistake";
      if (error) throw Object.assign(new Error(`init: ${textOf(error)}`), { isMistake });
    }
    return send;
  }

  ask(statement: Statement, timeoutMs: number): Promise<TextOutcome> {
    if (timeoutMs <= 0) this.end("timeout");
    if (this.#closedBy !== null)
      return Promise.resolve({ kind: "not-sent", error: this.#closedBy });
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.end("timeout"), timeoutMs);
      this.#settle = (outcome) => {
        clearTimeout(timer);
        [this.#settle, this.#isSent] = [null, false];
        resolve(outcome);
      };
      this.#send(statement).catch((error) => this.#fail(error));
    });
  }

  async #send(statement: Statement): Promise<void> {
    const send = await this.#ready;
    if (this.isClosed) return;
    this.#isSent = true;
    const reply = await send(statement);
    this.cannotRollBack = reply.cannotRollBack === true;
    const error = reply.error && this.#weigh(reply.error, statement);
    this.#settle?.(answerOf(error ? { ...reply, error } : reply));
    if (error && error.kind !== "refused" && error.kind !== "mistake") this.end(textOf(error));
  }

  /** What is known about an error does not hold after a partial write. The system file may know more. */
  #weigh(error: ReplyError, { mayBePartial }: Statement): ReplyError {
    const text = textOf(error);
    const isSure = !(mayBePartial || this.cannotRollBack) || beforeScripts.test(text);
    if (isSure && error.kind !== "unknown") return error;
    const isDeclared = this.#settings.noEffect.some((pattern) => pattern.test(text));
    const isMistake = error.kind === "mistake";
    return { ...error, kind: isDeclared ? "refused" : "unknown", isMistake };
  }

  #fail({ code, message, syscall, isMistake }: NodeJS.ErrnoException & { isMistake?: boolean }) {
    this.end((syscall && code) || message, isMistake);
  }

  end(error: string, isMistake = false): void {
    this.#closedBy ??= error;
    this.#socket.destroy();
    this.#settle?.({ kind: this.#isSent ? "lost" : "not-sent", error, isMistake });
  }
}

/** Redis reports these errors before a script starts. */
const beforeScripts = /^(MOVED|NOSCRIPT|LOADING|BUSY|MASTERDOWN|NOAUTH|READONLY) /;

function textOf({ code, message }: ReplyError): string {
  return `${code} ${message}`.trim();
}

/** The text is what reports show, and what the patterns of the system file match in an error. */
export function answerOf(reply: Reply): Extract<TextOutcome, { readonly kind: "answer" }> {
  const { body, count, error } = reply;
  const hasNoRows = count !== undefined && Object(body).length === 0;
  const summary = count === null ? "OK" : `OK, count ${count}`;
  const shown = hasNoRows ? summary : JSON.stringify(body);
  return { kind: "answer", status: null, headers: {}, text: error ? textOf(error) : shown, reply };
}
