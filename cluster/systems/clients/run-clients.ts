import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { Address, ClientEnv, NodeName } from "../../interfaces/node-env.ts";
import type { Client, StatusProbe } from "../../interfaces/system.ts";
import { durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { type PlaceValues, requestValues } from "../place-values.ts";
import { requireLibrary } from "../statements/connection.ts";
import type { SystemFile } from "../system-file.ts";
import { ClientPrograms, type ProgramUser } from "./client-programs.ts";
import { Connections } from "./connections.ts";
import { withKeyPrefix } from "./key-prefix.ts";
import { LoginError } from "./login.ts";
import { watchMistakes } from "./mistakes.ts";
import { type HttpPlace, openHttpClient } from "./open-http-client.ts";
import { openProgramClient } from "./open-program-client.ts";
import { probePort } from "./probe-port.ts";
import { ProgramStatus } from "./program-status.ts";
import { queryLeader } from "./query-leader.ts";
import { Sessions } from "./sessions.ts";
import { VersionNumbers } from "./version-numbers.ts";

export type ClientPlace = ProgramUser &
  Pick<
    HttpPlace,
    "route" | "seed" | "timeoutMs" | "onAnswer" | "onMistake" | "onExchange" | "user"
  > &
  Partial<Pick<HttpPlace, "nodes">>;

/** A login hashes a password, so it may take much longer than an operation. */
const loginLimitMs = 10_000;
const loginPauseMs = 500;

/** The clients of one run. They share version numbers and sessions, and are closed together. */
export class RunClients {
  readonly #system: SystemFile;
  readonly #addresses: Readonly<Record<NodeName, Address>>;
  readonly #entry: readonly NodeName[];
  /** The nodes that start outside the cluster. */
  readonly #spares: readonly NodeName[];
  readonly #probeProcess: ClientEnv["probeProcess"];
  readonly #hasLeaderLabels: ClientEnv["hasLeaderLabels"];
  readonly #runCheck: ClientEnv["runCheck"];
  readonly #services: readonly string[];
  readonly #places: Readonly<Record<NodeName, PlaceValues>>;
  readonly #versions = new VersionNumbers();
  readonly #connections: Connections;
  readonly #sessions: Sessions | null;
  #isEnded = false;
  /** Null if the system has requests instead of a program. */
  readonly programs: ClientPrograms | null;
  readonly #status: ProgramStatus | null;
  /** An existing cluster holds keys of other users and of earlier runs. */
  readonly #keyPrefix: string;

  constructor(system: SystemFile, env: ClientEnv) {
    const { addresses, logFolder, clientLauncher, programEnv } = env;
    if (addresses === undefined) throw new RangeError("a system needs nodes that have addresses");
    const { client } = system;
    this.#system = system;
    requireLibrary(system);
    this.#connections = new Connections(system.tls, system.connection);
    this.#sessions = system.logIn && new Sessions(system.logIn);
    this.#addresses = addresses;
    const nodes = Object.keys(addresses);
    const { entry = nodes, spares = [], roles, services = {} } = system.topology(nodes);
    this.#entry = entry;
    this.#spares = spares;
    this.#probeProcess = env.probeProcess;
    this.#hasLeaderLabels = env.hasLeaderLabels;
    this.#runCheck = env.runCheck;
    this.#services = Object.keys(services);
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
    const { client, model, customOperations } = this.#system;
    const versions = this.#versions;
    if (this.programs !== null) {
      const { home, timeoutMs } = place;
      const user = { name, number, home };
      return openProgramClient({
        programs: this.programs,
        user,
        model,
        timeoutMs,
        versions,
        customOperations,
      });
    }
    if (client.kind !== "http") throw new RangeError("a client program has been started");
    const [addresses, nodes] = [this.#addresses, place.nodes ?? this.#entry];
    const shared = {
      addresses,
      nodes,
      versions,
      sessions: this.#sessions,
      runCheck: this.#runCheck,
    };
    return openHttpClient(this.#system, client, { ...place, ...shared });
  }

  /** Resolves when the client programs of these users, those for `status` and their replacement processes are ready. */
  async start(users: readonly ProgramUser[]): Promise<void> {
    const status = this.#status;
    // A program may wait for its node before it responds, and a spare node may not be running.
    const asked = status?.users.filter(({ home }) => !this.#spares.includes(home)) ?? [];
    const respondsToStatus = await this.programs?.start([...users, ...asked]);
    if (respondsToStatus === true) status?.reset();
  }

  /** Logs the first `count` users and their named users in, one after the other. Throws an `InputError` as soon as the system refuses one. */
  async logIn(count: number, onError?: (text: string) => void): Promise<void> {
    const [system, nodes] = [this.#system, this.#entry];
    if (!system.logIn?.hasUsers) return;
    const { startMs, operationMs = 0 } = system.timeouts;
    const way = { system, nodes, connections: this.#connections, addresses: this.#addresses };
    const noteErrors = watchMistakes();
    const reported = new Set<string>();
    let servedMs = performance.now();
    for (let [user, failures] = [0, 0]; user < count && !this.#isEnded;) {
      const node = nodes[(user + failures) % nodes.length] ?? "";
      const channel = { ...way, untilMs: performance.now() + Math.max(loginLimitMs, operationMs) };
      try {
        for (const one of [user, ...Object.values(this.#sessions?.namedBy({ user }) ?? {})])
          await this.#sessions?.of(one, { channel, node, values: this.#places[node] ?? {} });
        [user, failures, servedMs] = [user + 1, 0, performance.now()];
        noteErrors([], "");
      } catch (error) {
        if (!(error instanceof LoginError)) throw error;
        if (error.code === "refused") throw new InputError(error.message);
        if (!reported.has(error.message)) onError?.(error.message);
        reported.add(error.message);
        noteErrors(
          [{ isMisrouted: error.code === "misrouted" }],
          `${system.placeOf(["users"])}: ${error.message}`,
        );
        if (performance.now() > servedMs + startMs) {
          const problem = `${system.placeOf(["users"])}: user ${user} could not log in within ${durationText(startMs)}: ${error.message}`;
          throw new ClusterError(
            "E_NODE_UNHEALTHY",
            `${problem}\n  Check the logs. If the system needs longer to start, ${raiseTimeout("start", startMs)}.`,
          );
        }
        failures += 1;
        await sleep(loginPauseMs);
      }
    }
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
    if (leader && "isLabel" in leader) {
      // A pod keeps its labels while its program is down.
      const kind = await probePort(address, timeoutMs);
      const { isLabel: _, ...group } = leader;
      const role = this.#hasLeaderLabels?.(node) ? "leader" : "follower";
      return kind === "answers" ? { kind, status: { role, ...group } } : { kind };
    }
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

  #leaderOf(node: NodeName): NonNullable<SystemFile["leaders"]>[NodeName] {
    if (this.#services.includes(node)) return false;
    return this.#system.leaders?.[node] ?? this.#system.leader;
  }

  end(): void {
    this.#isEnded = true;
    this.programs?.end();
    this.#connections.close();
  }
}
