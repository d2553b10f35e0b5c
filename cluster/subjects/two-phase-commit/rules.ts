import type { Response } from "../../interfaces/node-env.ts";
import type { RaftNode } from "../../raft/raft-node.ts";
import { outcomeUnknown } from "../raft-status.ts";
import type { EndedTransactions } from "./ended-transactions.ts";
import type { Step } from "./messages.ts";

/** The decisions of the coordinator; a planted bug replaces one. */
export type CoordinatorRules = {
  /** Whether COMMIT waits until the decision is in the log of a majority. */
  waitsForLog(): boolean;
  /** What a client is told whose decision may or may not have been logged. */
  unlogged(): Response;
  /** Calls back once this node is known to lead, and to have every decision that was ever logged. */
  confirm(raft: Pick<RaftNode<null>, "read">, then: () => void): void;
  /** The outcome of a transaction without a decision; null: there is none yet. `isOpen`: this node is still at it. */
  presume(isOpen: boolean): "commit" | "abort" | null;
  /** Whether nobody will ask for a decision any more. */
  mayForget(acknowledged: number, sites: number): boolean;
  /** The decisions that a snapshot holds. */
  saved<Decision>(decisions: readonly Decision[]): readonly Decision[];
};

/** The decisions of a site. */
export type SiteRules = {
  /** Whether a step must wait for the end of a transaction that has done, or is to do, the other. */
  conflicts(held: Step, wanted: Step): boolean;
  /** What a site does that has voted yes and heard nothing for so long. */
  inDoubt(forMs: number): "wait" | "ask" | "abort";
  /** The transactions under way that a snapshot holds. */
  saved<Open>(open: readonly Open[]): readonly Open[];
  /** Whether a PREPARE is of a transaction that has ended here, or may have. */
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
  // It may never decide alone: the others may have committed.
  inDoubt: (forMs) => (forMs < 100 ? "wait" : "ask"),
  saved: (open) => open,
  isLate: (id, ended) => ended.has(id) || id <= ended.forgottenUpTo,
};
