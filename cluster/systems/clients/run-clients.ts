import { randomUUID } from "node:crypto";
import type { Address, ClientEnv, NodeName } from "../../interfaces/node-env.ts";
import type { Client, StatusProbe } from "../../interfaces/subject.ts";
import { type PlaceValues, requestValues } from "../place-values.ts";
import type { System } from "../system.ts";
import { ClientPrograms, type ProgramUser } from "./client-programs.ts";
import { Connections } from "./connections.ts";
import { withKeyPrefix } from "./key-prefix.ts";
import { LogIn } from "./login.ts";
import { type HttpPlace, openHttpClient } from "./open-http-client.ts";
import { openProgramClient } from "./open-program-client.ts";
import { probePort } from "./probe-port.ts";
import { ProgramStatus } from "./program-status.ts";
import { queryLeader } from "./query-leader.ts";
import { VersionNumbers } from "./version-numbers.ts";

export type ClientPlace = ProgramUser &
  Pick<HttpPlace, "route" | "seed" | "timeoutMs" | "onAnswer">;

/** The clients of one run. They share version numbers, and are closed together. */
export class RunClients {
  readonly #system: System;
  readonly #addresses: Readonly<Record<NodeName, Address>>;
  readonly #nodes: readonly NodeName[];
  readonly #places: Readonly<Record<NodeName, PlaceValues>>;
  readonly #versions = new VersionNumbers();
  readonly #connections: Connections;
  readonly #logIn: LogIn | null;
  /** Null if the system uses HTTP or TCP requests instead of a program. */
  readonly programs: ClientPrograms | null;
  readonly #status: ProgramStatus | null;
  /** An existing cluster holds keys of other users and of earlier runs. */
  readonly #keyPrefix: string;

  constructor(system: System, { addresses, logFolder, clientLauncher, programEnv }: ClientEnv) {
    if (addresses === undefined) throw new RangeError("a system needs nodes that have addresses");
    const { client } = system;
    this.#system = system;
    this.#connections = new Connections(system.tls);
    this.#logIn = system.logIn && new LogIn(system.logIn);
    this.#addresses = addresses;
    this.#nodes = Object.keys(addresses);
    this.#places = requestValues(system, addresses);
    this.programs =
      client.kind === "http"
        ? null
        : new ClientPrograms(client, {
            addresses: clientLauncher?.addresses ?? addresses,
            nodes: this.#nodes,
            logFolder,
            launch: clientLauncher?.launch,
            programEnv,
            startMs: system.timeouts.startMs,
          });
    this.#keyPrefix = system.deployment.kind === "external" ? `whitewater-${randomUUID()}-` : "";
    this.#status = this.programs && new ProgramStatus(this.programs, this.#nodes);
  }

  /** A sentence describing a problem with the client program; null if none is known. */
  get problem(): string | null {
    return this.programs?.problem ?? null;
  }

  open(place: ClientPlace): Client {
    const client = this.#open(place);
    return this.#keyPrefix === "" ? client : withKeyPrefix(client, this.#keyPrefix);
  }

  #open({ name, number, ...place }: ClientPlace): Client {
    const { client, model } = this.#system;
    const versions = this.#versions;
    if (this.programs !== null) {
      const { home, timeoutMs } = place;
      const user = { name, number, home };
      return openProgramClient({ programs: this.programs, user, model, timeoutMs, versions });
    }
    if (client.kind !== "http") throw new RangeError("a client program has been started");
    const [addresses, nodes] = [this.#addresses, this.#nodes];
    const shared = { addresses, nodes, versions, logIn: this.#logIn };
    return openHttpClient(this.#system, client, { ...place, ...shared });
  }

  /** Resolves when the client programs of these users, those for `status` and the spares are ready. */
  async start(users: readonly ProgramUser[]): Promise<void> {
    const status = this.#system.leader === null ? this.#status : null;
    const respondsToStatus = await this.programs?.start([...users, ...(status?.users ?? [])]);
    if (respondsToStatus === true) status?.reset();
  }

  /** Whether a node is serving, and the status that the node or the client program reports. */
  async status(node: NodeName, timeoutMs: number): Promise<StatusProbe> {
    const address = this.#addresses[node];
    if (address === undefined) throw new RangeError(`no node ${node}`);
    if (this.#status === null || this.#system.leader !== null) {
      const [connections, values] = [this.#connections, this.#places[node] ?? {}];
      return queryLeader(this.#system, { connections, node, address, timeoutMs, values });
    }
    const untilMs = performance.now() + timeoutMs;
    const kind = await probePort(address, timeoutMs);
    if (kind !== "answers") return { kind };
    return { kind, status: await this.#status.of(node, untilMs - performance.now()) };
  }

  end(): void {
    this.programs?.end();
    this.#connections.close();
  }
}
