// The sockets of one proxied connection. Its `Conversation` parses the bytes and applies faults. Patience is how long that may
// withhold an incomplete message before it must pass the bytes on.
import type { Socket } from "node:net";
import { type Context, Conversation, type Transport } from "./conversation.ts";
import type { Decryptor, Sockets } from "./decryptor.ts";
import type { Sink } from "./pipe.ts";
import type { TlsRequest } from "./protocol.ts";

const ways = [
  { side: "requests", from: "caller", to: "callee" },
  { side: "responses", from: "callee", to: "caller" },
] as const;

/** Joins two connected sockets through a conversation. Back-pressure, half-closes and resets reach the other side. */
export class Relay implements Transport {
  readonly requests: Sink = this.#sink("callee");
  readonly responses: Sink = this.#sink("caller");
  readonly #tcp: Sockets;
  readonly #decryptor: Decryptor;
  readonly #conversation: Conversation;
  /** The TCP sockets, or the TLS sockets on top of them. */
  #sockets: Sockets;
  #awaitsDecryptor = false;
  #runningMs: number | undefined;
  #patience: NodeJS.Timeout | undefined;

  constructor(tcp: Sockets, context: Context, decryptor: Decryptor) {
    this.#tcp = this.#sockets = tcp;
    this.#decryptor = decryptor;
    this.#conversation = new Conversation(context, this);
  }

  start(): void {
    const [conversation, sockets] = [this.#conversation, this.#sockets];
    for (const { side, from, to } of ways) {
      const socket = sockets[from].setNoDelay(true);
      socket.allowHalfOpen = true;
      socket.on("data", (bytes: Buffer) => {
        // A TLS socket starts by reading what its TCP socket has buffered.
        if (this.#awaitsDecryptor || sockets !== this.#sockets) return;
        conversation.receive(side, bytes);
        this.resume();
      });
      socket.on("drain", () => this.resume());
      socket.on("end", () => conversation.end(side));
      socket.on("error", () => {
        conversation.tls.settle(from === "caller" ? "refused" : "unknown");
        conversation.close();
        reset(this.#sockets[to], this.#tcp[to]);
      });
      socket.on("close", () => {
        if (sockets[to].destroyed) conversation.close();
      });
    }
    this.resume();
  }

  cut(how: "reset" | "close"): void {
    for (const { to } of ways) {
      if (how === "reset") reset(this.#sockets[to], this.#tcp[to]);
      // The socket goes on reading, because the kernel answers unread bytes with a reset.
      else this.#sockets[to].end();
    }
  }

  resume(): void {
    for (const { side, from, to } of ways) {
      const mustWait = this.#sockets[to].writableNeedDrain || this.#conversation[side].isHeld;
      if (mustWait || this.#awaitsDecryptor) this.#sockets[from].pause();
      else this.#sockets[from].resume();
    }
    const { patienceMs } = this.#conversation;
    if (patienceMs === this.#runningMs) return;
    this.#runningMs = patienceMs;
    clearTimeout(this.#patience);
    if (patienceMs !== undefined)
      this.#patience = setTimeout(() => this.#losePatience(), patienceMs).unref();
  }

  decrypt(request: TlsRequest, unread: Buffer, done: (isPlain: boolean) => void): void {
    this.#awaitsDecryptor = true;
    this.#tcp.caller.pause().unshift(unread);
    const opening = this.#decryptor.open(this.#tcp, request).catch(() => undefined);
    void opening.then((plain) => {
      this.#sockets = plain ?? this.#tcp;
      this.#awaitsDecryptor = false;
      done(plain !== undefined);
      if (plain) this.start();
      else this.resume();
    });
  }

  #losePatience(): void {
    this.#runningMs = undefined;
    this.#conversation.losePatience();
    this.resume();
  }

  #sink(to: keyof Sockets): Sink {
    return { write: (bytes) => this.#sockets[to].write(bytes), end: () => this.#sockets[to].end() };
  }
}

/** Only the TCP socket under a TLS socket can send a reset. */
export function reset(socket: Socket, tcp: Socket = socket): void {
  // libuv refuses to reset a socket during its shutdown.
  if (socket.destroyed || socket.connecting || socket.writableEnded) socket.destroy();
  else tcp.resetAndDestroy();
}
