// A view names the primary and the backup, and the arbiter node decides it. A follower is the current or future backup. A stamp
// is the time and random tag that the primary chose for a write.
import type { Disk, Response } from "../../../interfaces/node-env.ts";
import type { Operation, Stamp, View } from "./view.ts";

/** The arbiter's rules. A planted bug replaces one of them. */
export type ArbiterRules = {
  /** The test of the test-and-set. */
  mayFollow(present: View, proposed: View): boolean;
  /** Persists the view, which must be durable before any node learns of it. */
  keep(disk: Disk, view: View, done: (error: Error | null) => void): void;
};

/** The replication progress of an operation. */
type Progress = {
  readonly index: number;
  /** The last operation that the primary has on disk. */
  readonly durable: number;
  /** The last operation that the backup has on disk, or null if the primary is alone. */
  readonly received: number | null;
};

/** The primary's knowledge of its follower. */
type Follower = {
  /** The last operation that the follower has on disk, or -1 until it has the state. */
  readonly received: number;
};

/** The rules of the primary and the backup. */
export type ReplicaRules = {
  /** The output rule: a response is sent only when no failover can contradict it. */
  mayAnswer(progress: Progress): boolean;
  /** Whether an operation is forwarded to the backup before the client gets a response. */
  isPassedOn(operation: Operation): boolean;
  /** Whether a follower may become backup, which lets it take over. `answered` is the last acknowledged operation. */
  mayBeBackup(follower: Follower, answered: number): boolean;
  /** Whether a proposed view takes effect only after the arbiter has accepted it. */
  waitsForArbiter(): boolean;
  /** Whether a restarted primary may continue in the view that names it. */
  mayResume(): boolean;
  /** Whether a failover is persisted before the first response. */
  recordsTakeOver(): boolean;
  /** Returns what is sent in place of a held response when the primary is deposed. */
  deposed(answer: Response): Response;
  /** Returns the operation to send to a follower, even while the state is in transit. */
  forwarded(operation: Operation, follower: Follower): Operation;
  /** Returns the operation that a follower executes. `draw` generates a local stamp. */
  replayed(operation: Operation, draw: () => Stamp): Operation;
  /** Returns the index that a follower acknowledges. */
  received(executed: number, durable: number): number;
  /** Returns the operations in a message that a follower should execute next, after `executed` operations. */
  next(first: number, operations: readonly Operation[], executed: number): readonly Operation[];
};

export const viewFile = "view";

export const arbiterRules: ArbiterRules = {
  mayFollow: (present, proposed) =>
    proposed.number === present.number + 1 &&
    (proposed.primary === present.primary || proposed.primary === present.backup),

  keep: (disk, view, done) => disk.replace(viewFile, [view], done),
};

export const replicaRules: ReplicaRules = {
  mayAnswer: ({ index, durable, received }) =>
    index <= durable && (received === null || index <= received),

  isPassedOn: () => true,

  mayBeBackup: ({ received }, answered) => received >= answered,

  waitsForArbiter: () => true,

  // The backup may have operations that the primary's own disk lost.
  mayResume: () => false,

  // A restarted node knows no view, and the first view that it receives may come from the primary that it replaced.
  recordsTakeOver: () => true,

  deposed: () => ({ status: 503, body: { error: "outcome-unknown" } }),

  forwarded: (operation) => operation,

  replayed: (operation) => operation,

  received: (_executed, durable) => durable,

  next: (first, operations, executed) =>
    first > executed + 1 ? [] : operations.slice(executed + 1 - first),
};
