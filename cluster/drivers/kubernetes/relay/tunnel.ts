import { connect, type Socket } from "node:net";
import type { Readable, Writable } from "node:stream";
import type { Address } from "../../../interfaces/node-env.ts";

// HTTP/2 CONNECT would do the same, but its servers end a session that resets many streams, as clients do during faults.

const kinds = [
  "dial",
  "accepted",
  "refused",
  "silent",
  "data",
  "end",
  "reset",
  "pause",
  "resume",
] as const;
type Kind = (typeof kinds)[number];

/** Unless a connection was `accepted`, nothing has been sent on it. */
export type Dialed = Extract<Kind, "accepted" | "refused" | "silent">;

type Dial = Address & { readonly withinMs: number };

/** The kind, the connection's number and the length of the payload. */
const headerBytes = 9;

/**
 * Carries many TCP connections over one pair of streams. An orderly close stays one, and so does a reset, so that a truncated
 * response never looks complete.
 */
export class Tunnel {
  readonly #output: Writable;
  readonly #isRelay: boolean;
  readonly #sockets = new Map<number, Socket>();
  readonly #dialing = new Map<number, (outcome: Dialed) => void>();
  #lastId = 0;

  /** Only the relay opens connections for the other end. A pod must not reach the network of this machine. */
  constructor(input: Readable, output: Writable, end: "host" | "relay") {
    this.#output = output;
    this.#isRelay = end === "relay";
    let unread: Buffer = Buffer.alloc(0);
    input.on("data", (chunk: Buffer) => {
      unread = Buffer.concat([unread, chunk]);
      while (unread.length >= headerBytes) {
        const size = headerBytes + unread.readUInt32BE(5);
        if (unread.length < size) break;
        this.#receive(
          kinds[unread.readUInt8(0)],
          unread.readUInt32BE(1),
          unread.subarray(headerBytes, size),
        );
        unread = unread.subarray(size);
      }
    });
    input.on("close", () => {
      for (const settle of this.#dialing.values()) settle("silent");
      for (const socket of this.#sockets.values()) reset(socket);
    });
  }

  /** Connects `socket` to an address in the cluster. Without a socket, it closes the connection at once. */
  dial(target: Dial, socket?: Socket): Promise<Dialed> {
    const id = ++this.#lastId;
    return new Promise((resolve) => {
      if (!this.#output.writable) return resolve("silent");
      this.#dialing.set(id, (outcome) => {
        this.#dialing.delete(id);
        resolve(outcome);
        if (outcome !== "accepted") return;
        if (socket === undefined || socket.destroyed) this.#send(socket ? "reset" : "end", id);
        else this.#attach(id, socket);
      });
      this.#send("dial", id, Buffer.from(JSON.stringify(target)));
    });
  }

  #receive(kind: Kind | undefined, id: number, payload: Buffer): void {
    const socket = this.#sockets.get(id);
    if (kind === "accepted" || kind === "refused" || kind === "silent")
      this.#dialing.get(id)?.(kind);
    else if (kind === "dial" && this.#isRelay) this.#connect(id, JSON.parse(String(payload)));
    else if (kind === "data" && socket?.write(payload) === false) this.#send("pause", id);
    else if (kind === "end" || kind === "pause" || kind === "resume") socket?.[kind]();
    else if (kind === "reset" && socket !== undefined) reset(socket);
  }

  #connect(id: number, { host, port, withinMs }: Dial): void {
    const socket = connect({ host, port, noDelay: true, allowHalfOpen: true });
    const giveUp = (outcome: Dialed): void => {
      clearTimeout(timer);
      socket.destroy();
      this.#send(outcome, id);
    };
    const refuse = (): void => giveUp("refused");
    const timer = setTimeout(giveUp, withinMs, "silent");
    socket.once("error", refuse).once("connect", () => {
      clearTimeout(timer);
      this.#attach(id, socket.off("error", refuse));
      this.#send("accepted", id);
    });
  }

  #attach(id: number, socket: Socket): void {
    this.#sockets.set(id, socket);
    if (socket.readableEnded) this.#send("end", id);
    socket.on("data", (bytes: Buffer) => this.#send("data", id, bytes));
    socket.on("end", () => this.#send("end", id));
    socket.on("drain", () => this.#send("resume", id));
    socket.on("error", () => this.#send("reset", id));
    socket.on("close", () => this.#sockets.delete(id));
  }

  #send(kind: Kind, id: number, payload: Buffer = Buffer.alloc(0)): void {
    const header = Buffer.alloc(headerBytes, kinds.indexOf(kind));
    header.writeUInt32BE(id, 1);
    header.writeUInt32BE(payload.length, 5);
    if (this.#output.writable) this.#output.write(Buffer.concat([header, payload]));
  }
}

/** The kernel cannot reset a socket that is already shutting down. */
export function reset(socket: Socket): void {
  if (socket.destroyed || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}
