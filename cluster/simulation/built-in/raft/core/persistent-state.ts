/**
 * A node's persistent state (fig. 2, fig. 13). Names here and in the other files follow figure 2 of the extended Raft paper.
 * "fig." and "§" refer to that paper, and "thesis" refers to Ongaro's dissertation.
 */
import type { Json, NodeName } from "../../../../interfaces/node-env.ts";

export type Term = number;

/** A position in the log. The first entry has index 1, and 0 is the position before it. */
export type Index = number;

/** Learners replicate the log, but only voters count towards a majority (thesis §4.2.1). */
export type Members = {
  readonly voters: readonly NodeName[];
  readonly learners: readonly NodeName[];
};

/** The members, and the index of the entry that lists them. The initial configuration has index 0. */
export type Configuration = { readonly index: Index; readonly members: Members };

/** An immutable log entry. `command` is opaque to Raft. It is null in a new leader's no-op (§8) and in a membership change. */
export type Entry = {
  readonly term: Term;
  readonly command: Json;
  readonly members?: Members;
};

export type HardState = { readonly currentTerm: Term; readonly votedFor: NodeName | null };

/** The state machine after entry `lastIncludedIndex`. It replaces the log up to that entry (§7). */
export type Snapshot = {
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  /** The members in effect at that entry. */
  readonly members: Members;
  readonly data: string;
};
