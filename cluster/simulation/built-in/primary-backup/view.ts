import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Command } from "../versioned-store/state-machine.ts";

/** The primary, and the backup that can replace it immediately. The arbiter changes the view with a test-and-set. */
export type View = {
  readonly number: number;
  readonly primary: NodeName;
  /** Has every acknowledged operation. Null if the primary is alone. */
  readonly backup: NodeName | null;
  /** The view in which this primary took over. Any state that it sent since then can be continued. */
  readonly since: number;
};

/** The messages between nodes. */
export type Frame =
  /** To the arbiter: requests the current view. */
  | { readonly type: "look" }
  /** To the arbiter: adopt this view if it follows the current view. */
  | { readonly type: "propose"; readonly view: View }
  /** The view that the sender knows. This is the arbiter's response to both `look` and `propose`. */
  | { readonly type: "view"; readonly view: View }
  /** To the primary: requests its state. */
  | { readonly type: "join" }
  /** From the primary: its complete state after `index` operations. */
  | { readonly type: "state"; readonly view: View; readonly index: number; readonly state: string }
  /** From the primary: consecutive operations, and the index of the first. An empty list is a heartbeat. */
  | {
      readonly type: "operations";
      readonly view: View;
      readonly first: number;
      readonly operations: readonly Operation[];
      /** The `sentMs` of the latest `received`, which shows whether the follower's messages reach the primary. */
      readonly heardMs: number;
    }
  /** To the primary: everything sent since view `since` is on disk, up to this index. */
  | {
      readonly type: "received";
      readonly since: number;
      readonly index: number;
      /** On the sender's monotonic clock. */
      readonly sentMs: number;
    };

/** A forwarded operation. Reads are forwarded too, because their acknowledgement proves that no failover happened. */
export type Operation = (Command & { readonly stamp: Stamp }) | null;

/** The part of a write that no other node could compute: the wall clock time and a random tag. */
export type Stamp = { readonly writtenAtMs: number; readonly tag: number };

/** The steps at which the `crash` fault can kill the primary, followed by those for its follower. */
export const steps = [
  "after-log-sent",
  "before-answer",
  "after-answer",
  "before-acknowledge",
  "during-transfer",
] as const;
