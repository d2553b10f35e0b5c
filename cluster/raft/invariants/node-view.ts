import type { NodeName } from "../../interfaces/node-env.ts";
import type { Index, Term } from "../core/persistent-state.ts";
import type { Role } from "../core/raft-state.ts";
import { TermLog } from "./term-log.ts";

/** A digest of the state machine after entry `index`, as it was written to disk. */
export type SavedState = { readonly index: Index; readonly hash: number };

export type Vote = { readonly term: Term; readonly votedFor: NodeName };

/** The state of one node according to its trace. Nodes are numbered from 0 here. */
export class NodeView {
  readonly name: NodeName;
  readonly id: number;
  incarnation = 0;
  /** Whether its trace has a gap, during which its actions are unknown. */
  isPartial = false;
  /** Whether a fault destroyed durable data on its disk, which voids its earlier promises. */
  isForgiven = false;

  term: Term = 0;
  role: Role = "follower";
  /** The voters according to this node. The default is all nodes. */
  voters: readonly NodeView[] = [];
  /** The index of the entry that lists the voters, or 0 for the initial configuration. */
  configIndex: Index = 0;
  /** The latest vote of this incarnation, and the term it is for. */
  votedIn: Term = 0;
  votedFor: NodeName | null = null;
  /** Votes of this incarnation that are not known to be on disk, oldest first. */
  unsavedVotes: Vote[] = [];
  readonly log: TermLog = new TermLog();
  commitIndex: Index = 0;
  lastApplied: Index = 0;
  /** Its latest snapshots, the newest first. */
  snapshots: readonly SavedState[] = [];

  durableTerm: Term = 0;
  durableVote: NodeName | null = null;
  durableIndex: Index = 0;
  /** The term of the entry at `durableIndex`. */
  durableLastTerm: Term = 0;

  constructor(name: NodeName, id: number) {
    this.name = name;
    this.id = id;
  }

  /** Whether the entry is definitely not in the log. Compacted and untraced entries count as present. */
  lacks(index: Index, term: Term): boolean {
    if (index <= this.log.base) return false;
    return this.log.termAt(index) !== term;
  }

  /** Like `lacks`, but for the log on disk. */
  lacksOnDisk(index: Index, term: Term): boolean {
    return index > this.durableIndex || this.lacks(index, term);
  }
}
