import type { NodeName, TraceRecord } from "../../../../interfaces/node-env.ts";
import type { Index, Term } from "../core/persistent-state.ts";

/** The invariants of a correct Raft implementation, with references to the paper. */
export const invariants = {
  "election-safety": "each term has at most one leader (Raft paper, figure 3, §5.2)",
  "election-majority":
    "a leader needs votes from a majority, and those votes must be on disk (Raft paper, figure 2, Candidates, §5.2)",
  "one-vote":
    "a node votes at most once per term, even across restarts (Raft paper, figure 2, RequestVote, §5.2)",
  "vote-up-to-date":
    "a node votes only for a candidate whose log is at least as up to date as its own (Raft paper, figure 2, RequestVote, §5.4.1)",
  "term-monotone":
    "a node's term never decreases, even across restarts (Raft paper, figure 2, currentTerm, §5.1)",
  "leader-append-only":
    "a leader never overwrites or deletes entries in its log (Raft paper, figure 3, §5.3)",
  "log-matching":
    "if two logs have an entry with the same index and term, they are identical up to that entry (Raft paper, figure 3, §5.3)",
  "leader-creates":
    "only the leader of a term creates entries of that term (Raft paper, figure 2, Leaders, §5.3)",
  "leader-completeness":
    "a committed entry is in the logs of all later leaders (Raft paper, figure 3, §5.4)",
  "commit-majority":
    "a leader commits an entry only after a majority has it on disk (Raft paper, figure 2, Leaders, §5.3)",
  "commit-own-term":
    "a leader counts replicas only to commit entries of its own term (Raft paper, figure 2, Leaders, §5.4.2)",
  "members-one-by-one":
    "a leader changes one voter at a time, and only after the previous change and an entry of its own term are committed (Ongaro's thesis §4.1, and his 2015 correction)",
  "members-from-log":
    "a node uses the latest membership in its log, whether or not it is committed (Ongaro's thesis §4.1)",
  "commit-monotone":
    "a commit index never decreases while a node is up (Raft paper, figure 2, commitIndex)",
  "committed-kept": "no log loses a committed entry (Raft paper §5.4)",
  "state-machine-safety":
    "no two nodes commit or apply different entries at the same index (Raft paper, figure 3, §5.4.3)",
  "equal-state":
    "nodes that applied the same entries are in the same state (replicated state machines, Raft paper §2)",
  "apply-order":
    "a node applies only committed entries, once each and in log order (Raft paper, figure 2, All Servers, §5.3)",
  durability:
    "state that a node wrote to disk survives a restart (Raft paper, figure 2, persistent state)",
} as const;

export type Invariant = keyof typeof invariants;

/** A trace record as it was observed. */
export type Observed = {
  readonly node: NodeName;
  readonly inc: number;
  readonly record: TraceRecord;
  readonly timeNs: number;
};

export type Violation = {
  readonly invariant: Invariant;
  readonly timeNs: number;
  /** The node whose record revealed the violation, followed by the nodes that it contradicts. */
  readonly nodes: readonly NodeName[];
  readonly term?: Term;
  readonly index?: Index;
  /** One plain sentence that names all of those nodes and ends with a period. */
  readonly sentence: string;
  /** The records up to and including the violating record. Every violation after the first has only its own record. */
  readonly context: readonly Observed[];
};
