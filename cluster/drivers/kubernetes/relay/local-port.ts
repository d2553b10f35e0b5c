import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { type Dialed, reset, type Tunnel } from "./tunnel.ts";

const host = "127.0.0.1";
const retryEveryMs = 100;
const checkWithinMs = scaled(1000);
/** The address of a deleted pod never responds. A client that has given up looks like one that has only finished sending. */
const connectWithinMs = scaled(10_000);

/**
 * A port on this machine that leads through the relay to a pod or a Service. It refuses connections while its target does, so
 * any client knows that it has sent nothing. Only a connection that reveals the refusal has an unknown outcome.
 */
export class LocalPort {
  readonly #tunnel: Tunnel;
  readonly #target: () => Address | null;
  readonly #server: Server = createServer({ noDelay: true, allowHalfOpen: true });
  readonly #sockets = new Set<Socket>();
  #port = 0;
  #state: "open" | "refusing" | "closed" = "open";

  constructor(tunnel: Tunnel, target: () => Address | null) {
    this.#tunnel = tunnel;
    this.#target = target;
  }

  async open(): Promise<Address> {
    const server = this.#server.on("connection", (socket) => this.#track(socket));
    await once(server.listen(0, host), "listening");
    this.#port = (server.address() as AddressInfo).port;
    // While this connection exists, the kernel gives the port to no other run.
    this.#track(connect(this.#port, host));
    await once(server, "connection");
    server.on("connection", (socket) => void this.#forward(socket));
    server.on("error", () => void this.#refuse());
    void this.#refuse();
    return { host, port: this.#port };
  }

  /** Tries the target, so that no client has to reveal that it refuses connections. */
  async check(): Promise<void> {
    if (this.#state === "open" && (await this.#dial(checkWithinMs)) === "refused")
      void this.#refuse();
  }

  close(): void {
    this.#state = "closed";
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => socket.destroy()).on("close", () => this.#sockets.delete(socket));
  }

  async #forward(socket: Socket): Promise<void> {
    const outcome = await this.#dial(connectWithinMs, socket);
    if (outcome === "accepted") return;
    if (outcome === "refused") void this.#refuse();
    // After the client's own close, an orderly close would look like the response of a live server.
    if (outcome === "refused" && !socket.readableEnded) socket.resume().end();
    else reset(socket);
  }

  async #refuse(): Promise<void> {
    if (this.#state !== "open") return;
    this.#state = "refusing";
    this.#server.close();
    while (this.#state === "refusing" && (await this.#dial(checkWithinMs)) !== "accepted")
      await sleep(retryEveryMs);
    if (this.#state !== "refusing") return;
    this.#state = "open";
    this.#server.listen(this.#port, host);
  }

  async #dial(withinMs: number, socket?: Socket): Promise<Dialed> {
    const target = this.#target();
    return target === null ? "refused" : this.#tunnel.dial({ ...target, withinMs }, socket);
  }
}
