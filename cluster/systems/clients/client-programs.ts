import { join } from "node:path";
import { clientNotReady } from "porcupine-ts/internal";
import type { LaunchProgram } from "../../interfaces/client-launcher.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import type { Address, ClientEnv, NodeName } from "../../interfaces/node-env.ts";
import { durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { labelOf, type Topology } from "../../interfaces/topology.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import type { SystemClient } from "../system-file.ts";
import { boundedLog } from "./bounded-log.ts";
import { type ProgramAnswer, ProgramProcess } from "./program-process.ts";
import { ProgramSpares } from "./program-spares.ts";

export type ProgramClient = Extract<SystemClient, { readonly kind: "program" }>;

export type ProgramPlace = {
  readonly addresses: Readonly<Record<NodeName, Address>>;
  readonly nodes: readonly NodeName[];
  /** The nodes in `ADDRESSES`. Default: all. */
  readonly entry?: readonly NodeName[];
  readonly roles?: Topology["roles"];
  /** Runs programs in a container. Absent: they run on this machine. */
  readonly launch?: LaunchProgram | undefined;
  readonly programEnv?: ClientEnv["programEnv"];
  /** The folder for their standard error, one file each. Undefined: it is discarded. */
  readonly logFolder: string | undefined;
  /** How long a process may take to start. */
  readonly startMs: number;
};

/** A caller of a client program, such as a client thread or the status poll of a node. It is not an account of the system. */
export type ProgramUser = {
  /** Unless the program is shared, each name has its own process and log. */
  readonly name: string;
  /** Identifies the user within a shared process. Negative for a user that sends only `status`. */
  readonly number: number;
  /** The node that it contacts first. */
  readonly home: NodeName;
};

/** A process that is known to run gets this long to respond to `status`. A shared one that stays silent is hung. */
const silenceMaxMs = scaled(10_000);
/** A process is mute if it exits without any response. This many in a row indicate a broken program. */
const muteMax = 10;
/** Far above the number of any client of the load, and still a 32-bit integer. */
const firstReservedNumber = 1_000_000_000;
const startSlackMs = scaled(5_000);
const hung = "did not respond in time";

const notSent: ProgramAnswer = {
  type: "fail",
  error: clientNotReady,
};

/** Since when a shared process has not responded, and how many responses it had written by then. */
type Silence = {
  readonly program: ProgramProcess;
  readonly responses: number;
  readonly sinceMs: number;
};

/**
 * The client programs of one run: a process for each user, or one for all if the program is shared. A process that
 * exits or hangs is replaced, if possible by a spare: a process that was started in advance.
 *
 * After `start`, operations go only to processes that have responded to `status`. Before that, and for a program that
 * never responds to `status`, nothing shows that a process is ready, so operations go to it at once.
 */
export class ClientPrograms {
  readonly #client: ProgramClient;
  readonly #place: ProgramPlace;
  readonly #running = new Map<string, ProgramProcess>();
  /** By home node, which is in the environment of a process. A shared program has one entry. */
  readonly #spares = new Map<string, ProgramSpares>();
  readonly #logs = new Map<string, (text: string) => void>();
  /** How many responses a process had written when an operation timed out. It is blocked until it writes another. */
  readonly #blockedAt = new WeakMap<ProgramProcess, number>();
  /** How many responses the user's process had written when its latest request was sent. */
  readonly #askedAt = new WeakMap<ProgramUser, number>();
  /** Null until `start` has found out. */
  #respondsToStatus: boolean | null = null;
  #slowestStartMs = 0;
  #silence: Silence | null = null;
  #reservedNumber = firstReservedNumber;
  /** The first problem that a process reported: a missing library, or output that is not a response. */
  #stray: string | null = null;
  #muteCount = 0;
  #hasUnknownNode = false;
  #hasEnded = false;

  constructor(client: ProgramClient, place: ProgramPlace) {
    this.#client = client;
    this.#place = place;
  }

  /** A sentence describing a problem with the program itself; null if none is known. */
  get problem(): string | null {
    if (this.#stray !== null) return this.#stray;
    if (this.#muteCount < muteMax) return null;
    const fate = [...this.#running.values()].find(({ fate }) => fate !== null)?.fate;
    return `${fate ?? "it exited"}; ${muteMax} other processes also exited before their first response`;
  }

  /** A client number that is unique in this run. */
  reserveNumber(): number {
    return this.#reservedNumber++;
  }

  /** Starts the processes of these users, and does not wait for them. */
  launch(users: readonly ProgramUser[]): void {
    for (const user of users) this.#processOf(user);
  }

  /**
   * Resolves when the processes of these users and the spares are ready, and rejects after `startMs`. The result is
   * false for a program that does not respond to `status`.
   */
  async start(users: readonly ProgramUser[]): Promise<boolean> {
    const homes = new Map<ProgramProcess, NodeName>();
    for (const user of users) {
      const program = this.#processOf(user);
      if (program !== null && !homes.has(program)) homes.set(program, user.home);
    }
    // Only a process that has responded before can show that the program ignores `status`, or exits on it.
    const known = [...homes].filter(([program]) => program.responses > 0);
    const fresh = [...homes].filter(([program]) => program.responses === 0);
    const responded = known.map(([program, home]) => this.#probe(program, home, silenceMaxMs));
    this.#respondsToStatus = (await Promise.all(responded)).every(Boolean);
    if (!this.#respondsToStatus) {
      this.launch(users);
      return false;
    }
    await Promise.all([
      ...fresh.map(async ([program, home]) => {
        if (await this.#probe(program, home, this.#place.startMs)) this.#noteStart(program);
      }),
      ...[...new Set(homes.values())].map((home) => this.#sparesOf(home).fill()),
    ]);
    const { startMs } = this.#place;
    const late = fresh.filter(([{ responses, fate }]) => responses === 0 && fate === null);
    if (late.length === 0) return true;
    throw new ClusterError(
      "E_NODE_UNHEALTHY",
      `${late.length} of ${homes.size} client processes did not respond within ` +
        `${durationText(startMs)} of their start. Use fewer clients, or ${raiseTimeout("start", startMs)}.`,
    );
  }

  isStarting(user: ProgramUser): boolean {
    const program = this.#running.get(this.#slotOf(user));
    return program?.fate !== null || program.responses === 0;
  }

  /** Waits until the user has a process that is ready, for at most `waitMs`. Null if there is nothing to wait for. */
  untilReady(user: ProgramUser, waitMs: number = this.#startLimitMs()): Promise<void> | null {
    if (this.#processOf(user) !== null || this.#hasEnded) return null;
    return this.#sparesOf(user.home).wait(
      this.#slotOf(user),
      waitMs,
      () => this.#processOf(user) !== null,
    );
  }

  /** Calls `done` once, and never before this method returns. */
  ask(
    user: ProgramUser,
    call: Readonly<Record<string, unknown>>,
    timeoutMs: number,
    done: (answer: ProgramAnswer) => void,
  ): void {
    const program = this.#processOf(user);
    if (program === null) {
      queueMicrotask(() => done(notSent));
      return;
    }
    const before = program.responses;
    this.#askedAt.set(user, before);
    const limit = this.#client.getsTimeout && { timeoutMs: Math.floor(timeoutMs) };
    program.ask({ ...this.#senderOf(user), ...call, ...limit }, timeoutMs, (answer) => {
      if (program.responses > before) {
        this.#muteCount = 0;
        if (before === 0) this.#noteStart(program);
      } else if (program.fate === null) this.#onSilence(program, user);
      done(this.#withKnownNode(answer, program));
    });
  }

  /** The user no longer waits for its request, which may still block a dedicated process. */
  abandon(user: ProgramUser): void {
    const program = this.#running.get(this.#slotOf(user));
    const isSilent = program?.fate === null && program.responses === this.#askedAt.get(user);
    if (isSilent && !this.#client.isShared) this.#onSilence(program, user);
  }

  /** The user has finished. Its dedicated process passes to the next user with the same name. */
  leave({ number }: ProgramUser): void {
    if (this.#client.isShared) this.#running.get("")?.close(number);
  }

  end(): void {
    this.#hasEnded = true;
    for (const spares of this.#spares.values()) spares.end();
    for (const program of this.#running.values()) program.end("was closed");
  }

  #noteStart({ ageMs }: ProgramProcess): void {
    this.#slowestStartMs = Math.max(this.#slowestStartMs, ageMs);
  }

  /** A request has timed out, and the process has not responded to anything since that request was sent. */
  #onSilence(program: ProgramProcess, user: ProgramUser): void {
    const { isShared } = this.#client;
    if (program.responses === 0 && program.ageMs < this.#place.startMs) return;
    if (!isShared && this.#respondsToStatus) void this.#replaceBlocked(program, user);
    else if (!isShared || this.#isHung(program, user.home)) program.end(hung);
  }

  /**
   * A blocked process gets no more operations, but lives until a replacement is ready. If it responds before that, it
   * stays in use. Otherwise a pause would leave a slow program without any process when the node resumes.
   */
  async #replaceBlocked(program: ProgramProcess, user: ProgramUser): Promise<void> {
    this.#blockedAt.set(program, program.responses);
    const { responses } = program;
    await this.untilReady(user);
    if (program.responses === responses) program.end(hung);
  }

  /** A generous estimate of how long a replacement needs to start. */
  #startLimitMs(): number {
    return 2 * this.#slowestStartMs + startSlackMs;
  }

  /** One blocked operation says nothing about a shared process. It is hung only if it also ignores later requests. */
  #isHung(program: ProgramProcess, home: NodeName): boolean {
    const { responses } = program;
    const silence = this.#silence;
    if (silence?.program === program && silence.responses === responses) {
      return performance.now() - silence.sinceMs >= silenceMaxMs;
    }
    this.#silence = { program, responses, sinceMs: performance.now() };
    if (this.#respondsToStatus !== false) void this.#probe(program, home, silenceMaxMs);
    return false;
  }

  /** Any response counts, including an error that says that the program does not know `status`. */
  async #probe(program: ProgramProcess, home: NodeName, timeoutMs: number): Promise<boolean> {
    const number = this.reserveNumber();
    const call = { ...this.#senderOf({ number, home }), f: "status" };
    const hasResponded = await program.probe(call, timeoutMs);
    if (this.#client.isShared) program.close(number);
    return hasResponded;
  }

  #senderOf({ number, home }: Omit<ProgramUser, "name">): Readonly<Record<string, unknown>> {
    if (!this.#client.isShared) return {};
    return {
      client: number,
      address: this.#addressOf(home),
      role: labelOf(this.#place.roles, home),
    };
  }

  #slotOf({ name }: ProgramUser): string {
    return this.#client.isShared ? "" : name;
  }

  /** Null if the user needs a new process and none is ready. */
  #processOf(user: ProgramUser): ProgramProcess | null {
    const slot = this.#slotOf(user);
    const running = this.#running.get(slot);
    if (running?.fate === null && this.#blockedAt.get(running) !== running.responses)
      return running;
    if (this.#hasEnded) return null;
    const log = this.#logOf(slot || "clients");
    const next = this.#respondsToStatus
      ? this.#sparesOf(user.home).take()
      : this.#spawn(user.home, log, user.number >= 0 || this.#client.isShared);
    if (next === null) return null;
    if (running?.responses === 0 && user.number >= 0) this.#muteCount += 1;
    if (running?.fate === null) running.end(hung);
    next.log = log;
    this.#running.set(slot, next);
    return next;
  }

  #sparesOf(home: NodeName): ProgramSpares {
    const { isShared } = this.#client;
    const getsOnlyStatus = this.#place.entry?.includes(home) === false;
    const key = isShared ? "" : home;
    const spares =
      this.#spares.get(key) ??
      new ProgramSpares({
        // A second copy of a shared program might compete with the first for a port or a file.
        count: isShared || getsOnlyStatus ? 0 : 1,
        expectedMs: () => this.#startLimitMs(),
        startMs: this.#place.startMs,
        spawn: () => this.#spawn(home, this.#logOf(isShared ? "clients" : `spare-${home}`), true),
        probe: (program, timeoutMs) => this.#probe(program, home, timeoutMs),
      });
    this.#spares.set(key, spares);
    return spares;
  }

  /** `status` is optional, so a process that gets nothing else cannot show a problem with the program. */
  #spawn(home: NodeName, log: (text: string) => void, getsOperations: boolean): ProgramProcess {
    const { isShared, command, folder } = this.#client;
    const { nodes, entry = nodes, roles, launch, programEnv } = this.#place;
    const role = labelOf(roles, home);
    // A program may look up its `ADDRESS` in `ADDRESSES`, so on a node outside the cluster it gets all nodes of that role.
    const peers = roles?.[role ?? ""] ?? nodes;
    const isOnSpare = !entry.includes(home) && peers.some((node) => entry.includes(node));
    const listed = isOnSpare && !isShared ? [...new Set([...entry, ...peers])] : entry;
    const own = isShared
      ? {}
      : { NODE: home, ADDRESS: this.#addressOf(home), ...(role && { ROLE: role }) };
    return new ProgramProcess({
      command,
      launch,
      folder,
      env: {
        ...programEnv?.(),
        ...own,
        ADDRESSES: listed.map((node) => this.#addressOf(node)).join(","),
        NODE_ADDRESSES: Object.keys(this.#place.addresses)
          .map((node) => `${node}=${this.#addressOf(node)}`)
          .join(","),
      },
      log,
      onProblem: (sentence) => {
        if (getsOperations) this.#stray ??= sentence;
      },
    });
  }

  /** A program may name a node, or give its address. Anything else is dropped, because the report draws each node. */
  #withKnownNode(answer: ProgramAnswer, program: ProgramProcess): ProgramAnswer {
    const { nodes } = this.#place;
    if (answer.node === undefined || nodes.includes(answer.node)) return answer;
    const { node: named, ...rest } = answer;
    const node = nodes.find(
      (name) => named === this.#addressOf(name) || named.replace(/:\d+$/, "") === name,
    );
    if (node !== undefined) return { ...rest, node };
    if (!this.#hasUnknownNode) {
      program.log(
        `Whitewater ignores the unknown node ${JSON.stringify(named.slice(0, 80))} in a response. ` +
          `Use one of ${nodes.join(", ")}, or an address from ADDRESSES.\n`,
      );
    }
    this.#hasUnknownNode = true;
    return rest;
  }

  #addressOf(node: NodeName): string {
    const address = this.#place.addresses[node];
    if (address === undefined) throw new RangeError(`no node ${node}`);
    return `${address.host}:${address.port}`;
  }

  /** Successive processes share one log. */
  #logOf(name: string): (text: string) => void {
    const { logFolder } = this.#place;
    if (logFolder === undefined) return () => undefined;
    const log = this.#logs.get(name) ?? boundedLog(join(logFolder, `${name}.log`));
    this.#logs.set(name, log);
    return log;
  }
}
