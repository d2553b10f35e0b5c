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
  Pick<HttpPlace, "route" | "seed" | "timeoutMs" | "onAnswer"> &
  Partial<Pick<HttpPlace, "nodes">>;

/** The clients of one run. They share version numbers, and are closed together. */
export class RunClients {
  readonly #system: System;
  readonly #addresses: Readonly<Record<NodeName, Address>>;
  readonly #entry: readonly NodeName[];
  readonly #spares: readonly NodeName[];
  readonly #probeProcess: ClientEnv["probeProcess"];
  readonly #places: Readonly<Record<NodeName, PlaceValues>>;
  readonly #versions = new VersionNumbers();
  readonly #connections: Connections;
  readonly #logIn: LogIn | null;
  /** Null if the system uses HTTP or TCP requests instead of a program. */
  readonly programs: ClientPrograms | null;
  readonly #status: ProgramStatus | null;
  /** An existing cluster holds keys of other users and of earlier runs. */
  readonly #keyPrefix: string;

  constructor(system: System, env: ClientEnv) {
    const { addresses, logFolder, clientLauncher, programEnv } = env;
    if (addresses === undefined) throw new RangeError("a system needs nodes that have addresses");
    const { client } = system;
    this.#system = system;
    this.#connections = new Connections(system.tls);
    this.#logIn = system.logIn && new LogIn(system.logIn);
    this.#addresses = addresses;
    const nodes = Object.keys(addresses);
    const { entry = nodes, spares = [], roles } = system.topology(nodes);
    this.#entry = entry;
    this.#spares = spares;
    this.#probeProcess = env.probeProcess;
    this.#places = requestValues(system, addresses);
    this.programs =
      client.kind === "http"
        ? null
        : new ClientPrograms(client, {
            addresses: clientLauncher?.addresses ?? addresses,
            nodes,
            entry,
            roles,
            logFolder,
            launch: clientLauncher?.launch,
            programEnv,
            startMs: system.timeouts.startMs,
          });
    this.#keyPrefix = system.deployment.kind === "external" ? `whitewater-${randomUUID()}-` : "";
    const asked = nodes.filter((node) => this.#leaderOf(node) === null);
    this.#status = this.programs && new ProgramStatus(this.programs, asked);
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
    const [addresses, nodes] = [this.#addresses, place.nodes ?? this.#entry];
    const shared = { addresses, nodes, versions, logIn: this.#logIn };
    return openHttpClient(this.#system, client, { ...place, ...shared });
  }

  /** Resolves when the client programs of these users, those for `status` and the spares are ready. */
  async start(users: readonly ProgramUser[]): Promise<void> {
    const status = this.#status;
    // A program may wait for its node before it responds, and a spare node may not be running.
    const asked = status?.users.filter(({ home }) => !this.#spares.includes(home)) ?? [];
    const respondsToStatus = await this.programs?.start([...users, ...asked]);
    if (respondsToStatus === true) status?.reset();
  }

  /** Whether a node is serving, and the status that the node or the client program reports. */
  async status(node: NodeName, timeoutMs: number): Promise<StatusProbe> {
    const address = this.#addresses[node];
    if (address === undefined) {
      if (this.#probeProcess === undefined) throw new RangeError(`no node ${node}`);
      const kind = await this.#probeProcess(node, timeoutMs);
      return kind === "answers" ? { kind, status: {} } : { kind };
    }
    const leader = this.#leaderOf(node);
    // Only an entry node understands the read that replaces a `leader` request.
    if (leader || (this.#status === null && this.#entry.includes(node))) {
      const system = { ...this.#system, leader: leader || null };
      const [connections, values] = [this.#connections, this.#places[node] ?? {}];
      return queryLeader(system, { connections, node, address, timeoutMs, values });
    }
    const untilMs = performance.now() + timeoutMs;
    const kind = await probePort(address, timeoutMs);
    if (kind !== "answers") return { kind };
    if (this.#status === null || leader === false) return { kind, status: {} };
    return { kind, status: await this.#status.of(node, untilMs - performance.now()) };
  }

  #leaderOf(node: NodeName): System["leader"] | false {
    return this.#system.leaders?.[node] ?? this.#system.leader;
  }

  end(): void {
    this.programs?.end();
    this.#connections.close();
  }
}
