import type { Json, NodeName } from "../../../../interfaces/node-env.ts";
import type { Message } from "./messages.ts";
import type { Entry, HardState, Index, Members, Snapshot, Term } from "./persistent-state.ts";

/** Identifies a client's call at this node. The core returns it without inspecting it. */
export type Ticket = unknown;

/** An input to a node. `nowMs` is monotonic. */
export type Input = { readonly nowMs: number } & (
  | { readonly kind: "time" }
  | { readonly kind: "receive"; readonly from: NodeName; readonly message: Message }
  | { readonly kind: "propose"; readonly ticket: Ticket; readonly command: Json }
  | { readonly kind: "read"; readonly ticket: Ticket }
  | { readonly kind: "transfer"; readonly ticket: Ticket; readonly to: NodeName }
  | { readonly kind: "changeMembers"; readonly ticket: Ticket; readonly change: MemberChange }
  /** Everything up to this persist is on disk. */
  | { readonly kind: "persisted"; readonly sequence: number }
  /** The serialized state machine that `takeSnapshot` requested. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot }
);

/** A new server is added as a learner, and later promoted to voter. */
export type MemberChange = {
  readonly change: "add" | "promote" | "remove";
  readonly node: NodeName;
};

/** A snapshot, and all other state that remains on disk with it. */
export type Compaction = {
  readonly snapshot: Snapshot;
  readonly hardState: HardState;
  /** The complete log after the snapshot. */
  readonly entries: readonly Entry[];
};

/** Applied in this order: the hard state, the truncation, and then the entries from index `first` onwards. */
export type Persist = {
  readonly sequence: number;
  readonly hardState: HardState | null;
  readonly truncateFrom: Index | null;
  readonly first: Index;
  readonly entries: readonly Entry[];
  /** A new snapshot. The compaction replaces everything that was written before. */
  readonly compaction: Compaction | null;
};

/** An entry to apply, with the call that waits for it at this node, or null. */
export type Execution = {
  readonly index: Index;
  readonly entry: Entry;
  readonly ticket: Ticket;
};

/** The next step reuses this object, so copy it to send it later. */
export type Send = {
  to: NodeName;
  message: Message;
  /** The persist that must be on disk before the message is sent, or 0 for none. Set at the end of a step. */
  after: number;
};

/**
 * `not-leader`: the command was definitely not appended. `outcome-unknown`: it was appended, and then leadership was lost. The
 * rest apply to admin commands. `invalid`: impossible in the current state. `busy`: a similar command is in progress.
 * `lagging`: the learner has not caught up. `aborted`: the target of a transfer did not take over in time.
 */
export type Refusal = "not-leader" | "outcome-unknown" | "invalid" | "busy" | "lagging" | "aborted";

/** An action for the caller, in addition to persisting and sending. */
export type Effect =
  | { readonly kind: "apply"; readonly executions: readonly Execution[] }
  /** Requests the serialized state machine, which the caller passes back in a `snapshot` input. */
  | {
      readonly kind: "takeSnapshot";
      readonly lastIncludedIndex: Index;
      readonly lastIncludedTerm: Term;
      readonly members: Members;
    }
  /** The caller must restore the state machine from this snapshot. */
  | { readonly kind: "restore"; readonly snapshot: Snapshot }
  | { readonly kind: "serveRead"; readonly ticket: Ticket }
  /** The transfer is complete, because this node is no longer the leader. */
  | { readonly kind: "transferred"; readonly ticket: Ticket }
  | { readonly kind: "refuse"; readonly ticket: Ticket; readonly refusal: Refusal };
