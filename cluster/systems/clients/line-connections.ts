import { connect, type Socket } from "node:net";
import type { Address } from "../../interfaces/node-env.ts";
import { answerBytesMax, type TextOutcome } from "./exchange-text.ts";

/** Reusable connections for a protocol with one request line and one response line. */
export class LineConnections {
  #open: LineConnection[] = [];

  /** Sends a line once. Resolves within `timeoutMs`, or when the connections close. Never rejects. */
  exchange(address: Address, line: string, timeoutMs: number): Promise<TextOutcome> {
    this.#open = this.#open.filter(({ isClosed }) => !isClosed);
    let connection = this.#open.find((one) => one.isIdle && one.leadsTo(address));
    if (connection === undefined) {
      connection = new LineConnection(address);
      this.#open.push(connection);
    }
    return connection.ask(line, timeoutMs);
  }

  close(): void {
    for (const connection of this.#open) connection.end("closed");
  }
}

/** Carries one request at a time. Closes on timeout, so that a late response cannot be mistaken for the next one. */
class LineConnection {
  readonly #address: Address;
  readonly #socket: Socket;
  #isConnected = false;
  #chunks: string[] = [];
  #length = 0;
  #settle: ((outcome: TextOutcome) => void) | null = null;

  constructor(address: Address) {
    this.#address = address;
    this.#socket = connect({ ...address, noDelay: true }).setEncoding("utf8");
    this.#socket.on("connect", () => (this.#isConnected = true));
    this.#socket.on("data", (text: string) => this.#read(text));
    this.#socket.on("end", () => this.end("closed"));
    this.#socket.on("error", (error: NodeJS.ErrnoException) =>
      this.end(error.code ?? error.message),
    );
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  get isIdle(): boolean {
    return !this.isClosed && this.#settle === null;
  }

  leadsTo({ host, port }: Address): boolean {
    return this.#address.host === host && this.#address.port === port;
  }

  ask(line: string, timeoutMs: number): Promise<TextOutcome> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.end("timeout"), timeoutMs);
      this.#settle = (outcome) => {
        clearTimeout(timer);
        this.#settle = null;
        resolve(outcome);
      };
      this.#socket.write(`${line}\n`);
    });
  }

  end(error: string): void {
    this.#socket.destroy();
    this.#settle?.({ kind: this.#isConnected ? "lost" : "not-sent", error });
  }

  #read(text: string): void {
    this.#chunks.push(text);
    this.#length += text.length;
    if (this.#length > answerBytesMax) this.end(`the response exceeds ${answerBytesMax} bytes`);
    if (!text.includes("\n")) return;
    const [line = "", ...more] = this.#chunks.join("").split("\n");
    // An extra line cannot be matched to a request.
    if (this.#settle === null || more.join("") !== "")
      this.end("the node sent more than one line per request");
    this.#chunks = [];
    this.#length = 0;
    this.#settle?.({ kind: "answer", status: null, headers: {}, text: line.replace(/\r$/, "") });
  }
}
