import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../../interfaces/node-env.ts";
import { reset } from "./relay.ts";

const probeEveryMs = 50;
const firstProbeMs = 200;
const probeTimeoutMs = 1000;
/** The kernel may offer the port of a listener that is closed for now. */
const assignedPorts = new Set<number>();

/** Makes a server start to listen, possibly in another network namespace. */
export type Listen = (server: Server, address: Address) => unknown;

/**
 * The loopback port of one destination. It is closed while the callee refuses connections, because start scripts and client
 * libraries take an accepted connection for a callee that is up.
 */
export class Listener {
  readonly #server: Server;
  readonly #connect: (isProbe: boolean) => Socket;
  readonly #sockets = new Set<Socket>();
  readonly #listen: Listen;
  #host = "127.0.0.1";
  #port = 0;
  #isClosed = false;

  constructor(
    connect: (isProbe: boolean) => Socket,
    join: (caller: Socket, callee: Socket) => void,
    listen: Listen = (server, { host, port }) => server.listen(port, host),
  ) {
    this.#listen = listen;
    this.#connect = (isProbe) => this.#track(connect(isProbe));
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (caller) => {
      this.#track(caller);
      const callee = this.#connect(false);
      const refuse = (error: Error) => {
        if (isRefusal(error)) void this.#refuseUntilUp();
        reset(caller);
      };
      callee.once("error", refuse).once("connect", () => join(caller, callee.off("error", refuse)));
    });
    // A failed accept loses one connection, and the server goes on.
    this.#server.on("error", () => {});
  }

  /** Listens at `fixed`, or else on a free port of 127.0.0.1. Returns the port. */
  async start(fixed?: Address): Promise<number> {
    const isDown = await this.#isRefused(firstProbeMs);
    if (fixed) {
      [this.#host, this.#port] = [fixed.host, fixed.port];
      await this.#bind();
    }
    while (this.#port === 0) {
      await this.#bind();
      const { port } = this.#server.address() as AddressInfo;
      if (assignedPorts.has(port)) this.#server.close();
      else this.#port = port;
    }
    assignedPorts.add(this.#port);
    if (this.#isClosed) this.close();
    if (isDown) void this.#refuseUntilUp();
    return this.#port;
  }

  /** Opens a connection to the callee that belongs to no caller. */
  probe(): Socket {
    return this.#connect(true);
  }

  close(): void {
    this.#isClosed = true;
    assignedPorts.delete(this.#port);
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #bind(): Promise<void> {
    const address = { host: this.#host, port: this.#port };
    await Promise.all([once(this.#server, "listening"), this.#listen(this.#server, address)]);
  }

  async #refuseUntilUp(): Promise<void> {
    if (!this.#server.listening) return;
    this.#server.close();
    while (!this.#isClosed && !this.#server.listening) {
      await sleep(probeEveryMs);
      if (this.#isClosed || (await this.#isRefused(probeTimeoutMs)) || this.#isClosed) continue;
      // Another socket may have the port for the moment.
      await this.#bind().catch(() => {});
    }
    if (this.#isClosed) this.#server.close();
  }

  /** A callee that is silent, as in a partition, does not refuse. */
  async #isRefused(timeoutMs: number): Promise<boolean> {
    const probe = this.probe();
    const connected = once(probe, "connect", { signal: AbortSignal.timeout(timeoutMs) });
    return await connected.then(() => false, isRefusal).finally(() => probe.destroy());
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on("error", () => {}).on("close", () => this.#sockets.delete(socket));
  }
}

function isRefusal({ code }: NodeJS.ErrnoException): boolean {
  return code === "ECONNREFUSED" || code === "EHOSTUNREACH" || code === "ENETUNREACH";
}
