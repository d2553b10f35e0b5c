import type { ClockSetting, MessageLoss } from "./control.ts";
import type { DiskShape, Unsynced } from "./disks.ts";
import type { LinkShape } from "./link-shape.ts";
import type { Json, NodeName } from "./node-env.ts";
import type { NodeOptions } from "./program.ts";
import type { Completion } from "./system.ts";

/** How a bug is detected: a violated Raft invariant, a history anomaly, a missed time limit, or a node exit. */
export type FindingKind = "invariant" | "anomaly" | "liveness" | "exit";

/** A reproduction: a script that exposes one planted bug in the simulator, and that the correct build passes. */
export type BugRepro = {
  /** The kind of finding that the repro must produce. It may also produce others. */
  readonly shows: FindingKind;
  readonly nodes: number;
  readonly options?: NodeOptions;
  /** Defaults to `append-list`: appends and reads on one key. */
  readonly model?: string;
  /** The checks for the history. Defaults to the checks that test the model for linearizability. */
  readonly checks?: readonly {
    readonly checker: string;
    readonly options: Readonly<Record<string, unknown>>;
  }[];
  /** Called at boot. For `append-list`, the remaining faults are then healed, and every node must recover. */
  script(stage: ReproHarness): void;
};

/** A started operation. `completion` is null until it ends. */
export type Call = {
  readonly f: string;
  readonly node: NodeName;
  readonly value: unknown;
  completion: Completion | null;
};

/** A frame is a message between two nodes. These are its fields, with its sender and receiver. */
export type SentFrame = {
  readonly from: NodeName;
  readonly to: NodeName;
  readonly [field: string]: unknown;
};

/** One client process, which runs one operation at a time. */
export type HarnessClient = { begin(f: string, value?: unknown, key?: string): Call };

/**
 * A simulated cluster that a repro controls. Time advances only in methods that wait, such as `run`, `until`, `must`,
 * `leader`, `leads`, `settle` and `ok`. All others act immediately. Except in `until`, a wait that times out ends the script,
 * and the repro proves nothing for this seed.
 */
export type ReproHarness = {
  readonly nodes: readonly NodeName[];
  /** Advances time by `ms`. */
  run(ms: number): void;
  /** Advances time until `holds` is true. Returns whether that happened within `withinMs`. */
  until(holds: () => boolean, withinMs: number): boolean;
  /** Waits up to a few seconds for `holds`. */
  must(holds: () => boolean, what: string): void;
  /** Waits for the calls to complete. */
  settle(...calls: readonly Call[]): void;
  /** Waits for the calls to complete. Each must be `ok`. */
  ok(...calls: readonly Call[]): void;
  /** Asserts a bound that is specific to the script. Missing the bound is a finding. */
  demand(isMet: boolean, otherwise: string): void;

  /** Returns the running leader with the highest term. Waits if there is no leader. */
  leader(): NodeName;
  /** Like `leader`, but returns null instead of waiting. */
  leaderNow(): NodeName | null;
  /** Waits until this node is the leader. */
  leads(node: NodeName): void;
  role(node: NodeName): string;
  term(node: NodeName): number;
  lastApplied(node: NodeName): number;
  /** Returns all other nodes, in order. */
  others(...nodes: readonly NodeName[]): readonly NodeName[];
  /**
   * From their next timer on, these nodes use the shortest election timeout and the others use the longest. Without arguments,
   * all nodes use random timeouts again.
   */
  favour(...nodes: readonly NodeName[]): void;

  kill(...nodes: readonly NodeName[]): void;
  start(...nodes: readonly NodeName[]): void;
  /** Kills nodes permanently. The remaining nodes must recover without them. */
  leaveOut(...nodes: readonly NodeName[]): void;
  /** Crashes the node at this protocol step, and waits for the crash. */
  crashAt(node: NodeName, step: string): void;
  losePower(survives: Unsynced, ...nodes: readonly NodeName[]): void;
  /** Sets the node's clock skew. */
  clock(node: NodeName, setting: ClockSetting): void;
  disk(node: NodeName, shape: Partial<DiskShape> | null): void;

  /** Partitions the network into these groups. A node that is in no group is isolated. */
  split(...groups: readonly (readonly NodeName[])[]): void;
  /** Drops all frames from `from` to `to`, in that direction only. */
  cut(from: readonly NodeName[], to: readonly NodeName[]): void;
  /** Restores all cut links. */
  join(): void;
  /** Holds frames in one direction and delivers them when the clog is removed. */
  clog(from: readonly NodeName[], to: readonly NodeName[]): void;
  unclog(from: readonly NodeName[], to: readonly NodeName[]): void;
  shape(from: readonly NodeName[], to: readonly NodeName[], shape: Partial<LinkShape>): void;
  /** Holds matching frames at their sender until the returned function is called. They are lost if the sender exits. */
  hold(fits: (frame: SentFrame) => boolean): () => void;
  /** Drops messages between clients and this node. */
  loseMessages(node: NodeName, loss: MessageLoss): void;

  /** Starts an append of a unique element from a client that knows only this node. */
  append(node: NodeName, timeoutMs?: number): Call;
  read(node: NodeName, timeoutMs?: number): Call;
  /** Opens a long-lived client that starts with the first of `nodes`. */
  client(nodes: readonly NodeName[], timeoutMs?: number): HarnessClient;
  /** Sends a GET request and waits for the response body. */
  look(node: NodeName, path: string): Json;
  /** Sends an admin command. `status` is null until a response arrives, and 0 if the request was lost. */
  order(node: NodeName, path: string, body: Json, timeoutMs?: number): { status: number | null };
};
