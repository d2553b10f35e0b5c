import type { Response } from "../../../interfaces/node-env.ts";
import type { RaftNode } from "../raft/raft-node.ts";
import { outcomeUnknown } from "../responses.ts";
import type { EndedTransactions } from "./ended-transactions.ts";
import type { Step } from "./messages.ts";

/** The coordinator's rules. A planted bug replaces one of them. */
export type CoordinatorRules = {
  /** Whether COMMIT waits until the decision is in the log of a majority. */
  waitsForLog(): boolean;
  /** The response to a client whose decision may or may not have been logged. */
  unlogged(): Response;
  /** Calls back once this node is confirmed as the leader and has every decision that was ever logged. */
  confirm(raft: Pick<RaftNode<null>, "read">, then: () => void): void;
  /** The outcome of an undecided transaction, or null if it has none yet. `isOpen`: this node is still running it. */
  presume(isOpen: boolean): "commit" | "abort" | null;
  /** Whether no site will ask for a decision again. */
  mayForget(acknowledged: number, sites: number): boolean;
  /** The decisions that a snapshot holds. */
  saved<Decision>(decisions: readonly Decision[]): readonly Decision[];
};

/** The rules of a site. */
export type SiteRules = {
  /** Whether step `wanted` must wait for the end of a transaction that contains step `held`. */
  conflicts(held: Step, wanted: Step): boolean;
  /** What a site does when it has voted yes and received no decision for this long. */
  inDoubt(forMs: number): "wait" | "ask" | "abort";
  /** The open transactions that a snapshot contains. */
  saved<Open>(open: readonly Open[]): readonly Open[];
  /** Whether a PREPARE belongs to a transaction that has ended, or may have ended, at this site. */
  isLate(id: number, ended: EndedTransactions): boolean;
};

export const coordinatorRules: CoordinatorRules = {
  waitsForLog: () => true,
  unlogged: () => outcomeUnknown,
  confirm: (raft, then) => raft.read((refusal) => refusal === null && then()),
  presume: (isOpen) => (isOpen ? null : "abort"),
  mayForget: (acknowledged, sites) => acknowledged === sites,
  saved: (decisions) => decisions,
};

export const siteRules: SiteRules = {
  conflicts: (held, wanted) => held[1] === wanted[1] && (held[0] !== "r" || wanted[0] !== "r"),
  // A site must never decide unilaterally, because the other sites may have committed.
  inDoubt: (forMs) => (forMs < 100 ? "wait" : "ask"),
  saved: (open) => open,
  isLate: (id, ended) => ended.has(id) || id <= ended.forgottenUpTo,
};
