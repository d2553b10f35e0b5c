import type { NodeName } from "../../../../interfaces/node-env.ts";
import type { Index, Term } from "../core/persistent-state.ts";
import type { Role } from "../core/raft-state.ts";
import type { Membership } from "./memberships.ts";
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
  /** The members that the node says it uses. The default is all nodes. */
  claimed: Membership;
  /** Caches `votersOf`. */
  voters: readonly NodeView[] | null = null;
  areMembersChecked = true;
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
  /** The hash of the snapshot that its log follows. */
  snapshotHash: number | undefined;

  durableTerm: Term = 0;
  durableVote: NodeName | null = null;
  durableIndex: Index = 0;
  /** The term of the entry at `durableIndex`. */
  durableLastTerm: Term = 0;

  constructor(name: NodeName, id: number, nodes: readonly NodeName[]) {
    this.name = name;
    this.id = id;
    this.claimed = { index: 0, voters: nodes, learners: [] };
  }

  /** Call it when `claimed` changes, or the log may have gained or lost a membership entry. */
  recheckMembers(): void {
    this.voters = null;
    this.areMembersChecked = false;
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
