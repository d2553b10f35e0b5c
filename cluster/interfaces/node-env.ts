/**
 * The ports (I/O interfaces) used by everything inside a run: nodes, clerks, the interpreter, the nemesis and the recorder.
 * They use callbacks instead of promises because the simulator must control the order of events. A port belongs to one
 * incarnation of a node, which lasts from a start to the next exit: after a kill, its callbacks never fire.
 * A clerk is the client of a built-in system, and a frame is a message between two nodes.
 */

import type { Stalls } from "porcupine-ts/internal";
import type { LaunchProgram } from "./client-launcher.ts";
import type { RunCheck } from "./command-checks.ts";

/** Name of a member of the cluster: `n1`, `n2`, ... */
export type NodeName = string;

export type Address = {
  readonly host: string;
  readonly port: number;
  /** Set if a forwarder accepts the node's connections: how long it takes to propagate a close by the node. */
  readonly forwarderMs?: number;
};

/** A JSON value. Frames and bodies are never mutated after they are passed to a port. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json | undefined };

export type Timer = { cancel(): void };

export type Clock = {
  /** Monotonic nanoseconds, never affected by faults. The driver chooses the origin. */
  now(): number;
  /** The node's wall clock in milliseconds since 1970. Clock faults affect only this value. */
  wallMs(): number;
  /** Calls back once, not before `delayMs` milliseconds (>= 0, fractions allowed) have passed. */
  setTimer(delayMs: number, onTimer: () => void): Timer;
  /** The factor for Whitewater's own time limits. Absent in virtual time. */
  readonly timeoutScale?: number;
  /** The periods so far in which the test machine froze or had no CPU for a node. Only the clock of a real load has them. */
  readonly stalls?: Stalls;
};

/** Carries frames between nodes. Delivery is unordered, lossy and at most once. */
export type Network = {
  /** Fire and forget. Never calls back, never throws for an unreachable peer. */
  send(to: NodeName, frame: Json): void;
  /** Called once, at start. */
  onFrame(handler: (from: NodeName, frame: Json) => void): void;
};

export type Method = "GET" | "PUT" | "POST";

export type Request = {
  readonly method: Method;
  /** Path with percent-encoded parts, e.g. `/kv/k1`. No query. */
  readonly path: string;
  readonly body?: Json;
};

export type Response = { readonly status: number; readonly body: Json };

/** Serves client requests. Real environments use HTTP and JSON. */
export type Server = {
  /** Called once, at start. `respond` may be called later, at most once, or never. */
  serve(handler: (request: Request, respond: (response: Response) => void) => void): void;
};

/** The result of reading a file. */
export type FileContent =
  | {
      readonly kind: "records";
      readonly records: readonly Json[];
      /** The size in bytes of a torn last write after the records, or 0 if the file is intact. */
      readonly tornBytes: number;
    }
  | { readonly kind: "absent" }
  /** The file is damaged before its end. Data acknowledged as durable is lost, so none of it can be trusted. */
  | { readonly kind: "corrupt"; readonly reason: string }
  | { readonly kind: "error"; readonly error: Error };

/**
 * A node's files, each a sequence of records. A disk runs operations in the order in which they were requested. A record is
 * never mutated after it is passed in.
 *
 * After a torn write, the file must be replaced before anything is appended to it.
 */
export type Disk = {
  /** The returned content is durable, including records that a killed incarnation wrote but never saw synced. */
  read(file: string, done: (content: FileContent) => void): void;
  /**
   * Appends a record, creating the file if needed, and calls `onDurable` after fdatasync. An earlier crash leaves the whole
   * record, nothing, or a torn write.
   */
  append(file: string, record: Json, onDurable: (error: Error | null) => void): void;
  /** Like `append`, but without fdatasync, so the record survives only a kill. For planted bugs; absent in the simulator. */
  readonly appendUnsynced?: Disk["append"];
  /** Replaces the file atomically: a crash leaves the old or the new one, whole and durable. */
  replace(file: string, records: readonly Json[], onDurable: (error: Error | null) => void): void;
};

/** One line of a node's trace, without the fields that the environment adds (`mono wall node inc seq`). */
export type TraceRecord = { readonly kind: string; readonly [field: string]: Json | undefined };

/** A stored trace record, with the run time in nanoseconds, the node, its incarnation (from 1) and a sequence number. */
export type TraceLine = TraceRecord & {
  readonly mono: number;
  readonly wall: number;
  readonly node: NodeName;
  readonly inc: number;
  readonly seq: number;
};

export type Signal = "kill" | "pause" | "resume";

/** Everything a node may use. */
export type NodeEnv = {
  readonly node: NodeName;
  readonly clock: Clock;
  readonly network: Network;
  readonly server: Server;
  readonly disk: Disk;
  /** Returns a new unsigned 32-bit seed for the node's random number generator. */
  randomSeed(): number;
  /** The record is written before any later effect becomes visible outside the node. */
  trace(record: TraceRecord): void;
  /** Simulator only: for a node that owns something outside the simulation, such as a process. */
  onSignal?(handler: (signal: Signal) => void): void;
  /** Marks a protocol step. If a fault crashes the node here, nothing that the program does next has any effect. */
  reach(step: string): void;
  /** Writes a human-readable line to the node's log. */
  log(line: string): void;
  /** Terminates this incarnation with a reason that an operator must see. Never returns. */
  fatal(message: string): never;
};

/**
 * The outcome of one request attempt, as the client sees it. `not-sent`: no byte was sent (the connection was refused).
 * `lost`: the request may have arrived and may still be executed.
 */
export type Outcome =
  | { readonly kind: "response"; readonly status: number; readonly body: Json }
  | { readonly kind: "not-sent"; readonly error: string }
  | { readonly kind: "lost"; readonly error: string };

/** The client side of `Server`. It sends each request exactly once. Only a clerk retries. */
export type Requester = {
  /** Calls `done` exactly once, within `timeoutMs`. A timeout gives the outcome `lost` with the reason `timeout`. */
  request(
    to: NodeName,
    request: Request,
    timeoutMs: number,
    done: (outcome: Outcome) => void,
  ): void;
};

/** Runs client programs in a container. */
export type ClientLauncher = {
  readonly launch: LaunchProgram;
  /** Where programs in that container reach the nodes. */
  readonly addresses: Readonly<Record<NodeName, Address>>;
};

/** What a status request would find if the node had a port. Resolves within `timeoutMs`. */
export type ProbeProcess = (
  node: NodeName,
  timeoutMs: number,
) => Promise<"answers" | "silent" | "refused">;

/** Everything a clerk may use. */
export type ClientEnv = {
  readonly clock: Clock;
  readonly requester: Requester;
  /** Node addresses for clients that do not use `requester`. Absent in a simulation. */
  readonly addresses?: Readonly<Record<NodeName, Address>>;
  readonly probeProcess?: ProbeProcess | undefined;
  /** Whether the node's pod is the last of its role to have received the labels of a leader. */
  readonly hasLeaderLabels?: ((node: NodeName) => boolean) | undefined;
  /** Runs the command steps. Absent without containers. */
  readonly runCheck?: RunCheck | undefined;
  /** Absent: client programs run on this machine. */
  readonly clientLauncher?: ClientLauncher | undefined;
  /** Returns more environment variables for a new process of a client program. */
  readonly programEnv?: (() => Readonly<Record<string, string>>) | undefined;
  /** The folder in which client programs log any output other than their responses. */
  readonly logFolder?: string;
  /** Receives each response to an operation of a system file. */
  readonly onResponse?: (response: RawResponse) => void;
};

/** A response as a client received it, with its secrets. */
export type RawResponse = {
  readonly process: number;
  /** When the request was sent, in nanoseconds on the client's clock. */
  readonly at: number;
  /** The operation of the system file that made the request. */
  readonly f: string;
  /** Absent for a command. */
  readonly request?: RawRequest | undefined;
  /** Null for a line over TCP, and without a response. */
  readonly status: number | null;
  readonly text: string;
};

/** `origin` is the node's own address, with the scheme for HTTP. */
export type RawRequest = { readonly origin: string } & (
  | { readonly line: string }
  | {
      readonly method: string;
      readonly path: string;
      readonly headers: Readonly<Record<string, string>>;
      readonly body: string | null;
    }
);
