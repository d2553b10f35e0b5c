// The call proxy reads the calls from one service to others, and fails or holds chosen ones. An aim is a fault that waits for one
// call. A gate holds every matching call. Each callee has at most one of each.
import { connect, type Socket } from "node:net";
import type { Aim, CallLog } from "../../interfaces/named-calls.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { ArmedAim } from "./armed-aim.ts";
import { CallBuffer } from "./call-buffer.ts";
import { Decryptor } from "./decryptor.ts";
import { type Listen, Listener } from "./listener.ts";
import type { Transaction } from "./protocol.ts";
import { Relay } from "./relay.ts";

export type Destination = {
  readonly callee: string;
  readonly host: string;
  readonly port: number;
  /** TLS passes untouched, so no connection has to fail to show that it is required. */
  readonly requiresTls?: boolean;
};

type Options = {
  readonly caller: string;
  readonly node: NodeName;
  /** Opens a connection to the callee. A probe belongs to no caller. */
  readonly connect?: (destination: Destination, isProbe: boolean) => Socket;
  /** Absent: the caller is in the network of this process. */
  readonly listen?: Listen | undefined;
  /** Called when a connection has failed because the proxy declined or decrypted its TLS. */
  readonly onTlsFailure?: (() => void) | undefined;
};

/** The proxy of one replica. It knows nothing of how connections are redirected to it. */
export class ProxyCore {
  readonly #options: Options;
  readonly #log = new CallBuffer();
  readonly #aims = new Map<string, ArmedAim>();
  readonly #gates = new Map<string, ArmedAim>();
  readonly #hosts = new Map<Listener, string>();
  readonly #sessions = new Map<string, Transaction>();
  #connections = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns the port on 127.0.0.1 that leads to the destination. */
  listen(destination: Destination): Promise<number> {
    const { caller, node } = this.#options;
    const { callee, host, port, requiresTls = false } = destination;
    const tls = {
      isRequired: requiresTls,
      toleratedFailures: 0,
      onRefused: this.#options.onTlsFailure,
    };
    const decryptor = new Decryptor(() => listener.probe());
    const listener: Listener = new Listener(
      (isProbe) => this.#options.connect?.(destination, isProbe) ?? connect(port, host),
      (from, to) => {
        const context = {
          origin: { caller, callee, node, connection: ++this.#connections },
          log: this.#log,
          tls,
          sessions: this.#sessions,
          aim: () => this.#aims.get(callee),
          gate: () => this.#gates.get(callee),
          nowMs: () => performance.timeOrigin + performance.now(),
        };
        new Relay({ caller: from, callee: to }, context, decryptor).start();
      },
      this.#options.listen,
    );
    this.#hosts.set(listener, host);
    return listener.start();
  }

  takeLog(): CallLog {
    return this.#log.take();
  }

  /** Either way, the edge's previous aim or gate ends, unless only one call is to pass the gate. */
  setAim(aim: Aim, isArmed: boolean): void {
    const armed = aim.isGate ? this.#gates : this.#aims;
    const previous = armed.get(aim.callee);
    if (aim.isGate && !isArmed && aim.connection !== undefined) {
      previous?.release(aim.connection);
      return;
    }
    if (isArmed) armed.set(aim.callee, new ArmedAim(aim));
    else armed.delete(aim.callee);
    previous?.disarm();
  }

  /** Ends the listeners, connections and probes of a host, whose address may go to a stranger. */
  forget(host: string): void {
    for (const [listener, its] of this.#hosts) {
      if (its !== host) continue;
      listener.close();
      this.#hosts.delete(listener);
    }
  }

  close(): void {
    for (const listener of this.#hosts.keys()) listener.close();
  }
}
