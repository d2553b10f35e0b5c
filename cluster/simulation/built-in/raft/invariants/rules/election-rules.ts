// Checks Raft's invariants on terms, roles and votes in the traces. `isPartial` means that a trace has a gap, and `isForgiven`
// that a fault destroyed data on the node's disk. Both suspend the checks that could then blame a correct node.
import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Term } from "../../core/persistent-state.ts";
import type { Role } from "../../core/raft-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { NodeView, Vote } from "../node-view.ts";
import { unknownTerm } from "../term-log.ts";
import { votersOf } from "./member-rules.ts";

export type RoleRecord = {
  readonly term: Term;
  readonly role: Role;
  readonly leader: NodeName | null;
};

/** Handles a node's current term, which most records contain. */
export function onTerm(view: ClusterView, node: NodeView, { term }: { readonly term: Term }): void {
  if (term === node.term) return;
  if (term < node.term) {
    const sentence = `${node.name} went back from term ${node.term} to term ${term}.`;
    view.book.report("term-monotone", [node.name], { term }, sentence);
  }
  node.term = term;
}

export function onRole(view: ClusterView, node: NodeView, record: RoleRecord): void {
  const { role, leader } = record;
  onTerm(view, node, record);
  node.role = role;
  if (role === "leader") onElected(view, node);
  else if (leader !== null) checkLeader(view, node, leader);
}

/** Checks that a node follows the elected leader of the term, if that leader is known. */
function checkLeader(view: ClusterView, node: NodeView, leader: NodeName): void {
  const known = view.elections.leaderOf(node.term);
  if (known === null || view.nameOf(known) === leader) return;
  const { name, term } = node;
  const sentence = `${name} followed ${leader} in term ${term}, but the leader of that term was ${view.nameOf(known)}.`;
  view.book.report("election-safety", [name, leader, view.nameOf(known)], { term }, sentence);
}

function onElected(view: ClusterView, node: NodeView): void {
  const { name, term, log } = node;
  const other = view.elections.leaderOf(term);
  if (other === node.id) return;
  if (other !== null) {
    const rival = view.nameOf(other);
    const sentence = `${name} became leader of term ${term}, but ${rival} had already won that term.`;
    view.book.report("election-safety", [name, rival], { term }, sentence);
  }
  checkMajority(view, node);
  checkCompleteness(view, node);
  const lastTerm = log.termAt(log.last);
  view.elections.elect({ term, leader: node.id, lastIndex: log.last, lastTerm });
  view.forget();
}

/** A vote counts only once it is on disk. Otherwise, a crash would let the node vote twice. */
function checkMajority(view: ClusterView, node: NodeView): void {
  if (view.isPartial) return;
  const { name, term } = node;
  const voters = votersOf(view, node);
  const granted = voters.filter(
    (voter) => voter.isForgiven || view.elections.voteOf(term, voter.id) === node.id,
  );
  if (granted.length * 2 > voters.length) return;
  const names = granted.map((voter) => voter.name);
  const from = names.length === 0 ? "nobody" : names.join(" and ");
  const sentence = `${name} became leader of term ${term} while only ${from} of ${voters.length} voters had a vote for it on disk.`;
  view.book.report("election-majority", [name, ...names], { term }, sentence);
}

function checkCompleteness(view: ClusterView, node: NodeView): void {
  const { name, term } = node;
  const committed = view.elections.committedBefore(term);
  if (committed === null || node.isPartial) return;
  const { index, entryTerm } = committed;
  if (!node.lacks(index, entryTerm)) return;
  const has =
    node.log.last < index ? `ends at index ${node.log.last}` : "has a different entry there";
  const sentence = `${name} became leader of term ${term}, but index ${index} was committed in term ${committed.term} and ${name}'s log ${has}.`;
  view.book.report("leader-completeness", [name], { term, index }, sentence);
}

/** Handles a vote, whether or not it is on disk. */
export function onVote(view: ClusterView, node: NodeView, vote: Vote): void {
  onTerm(view, node, vote);
  const { term, votedFor } = vote;
  const before = node.votedIn === term ? node.votedFor : null;
  if (before !== null && before !== votedFor) reportSecondVote(view, node, term, votedFor, before);
  node.votedIn = term;
  node.votedFor = votedFor;
  node.unsavedVotes.push(vote);
  checkUpToDate(view, node, vote);
}

/** A wrong vote breaks `leader-completeness` only if it decides an election and the missing entry is committed. */
function checkUpToDate(view: ClusterView, node: NodeView, { term, votedFor }: Vote): void {
  const { name, log } = node;
  const own = { index: log.last, term: log.termAt(log.last) };
  const candidate = view.node(votedFor);
  if (candidate === node) view.elections.run(term, node.id, own);
  if (candidate === undefined || view.isPartial || candidate.isForgiven || node.isForgiven) return;
  const other = view.elections.logEndOf(term, candidate.id);
  if (other === undefined || other.term === unknownTerm) return;
  if (other.term === own.term ? other.index >= own.index : other.term > own.term) return;
  const sentence = `${name} voted for ${votedFor} in term ${term}, although ${votedFor}'s log ended with index ${other.index} of term ${other.term} and its own with index ${own.index} of term ${own.term}.`;
  view.book.report("vote-up-to-date", [name, votedFor], { term }, sentence);
}

/** Handles a vote that is on disk. No later incarnation may cast a different vote in that term. */
export function onDurableVote(
  view: ClusterView,
  node: NodeView,
  term: Term,
  votedFor: NodeName,
): void {
  const candidate = view.node(votedFor);
  if (candidate === undefined) return;
  const before = view.elections.vote(term, node.id, candidate.id);
  if (before === null || before === candidate.id || node.isForgiven) return;
  reportSecondVote(view, node, term, votedFor, view.nameOf(before));
}

/** Reports a durable vote that was removed within its term, which would allow a second vote. */
export function reportVoteTakenBack(
  view: ClusterView,
  { name, durableTerm: term, isForgiven }: NodeView,
  before: NodeName,
): void {
  if (isForgiven) return;
  const sentence = `${name} withdrew its vote for ${before} in term ${term}.`;
  view.book.report("one-vote", [name, before], { term }, sentence);
}

function reportSecondVote(
  view: ClusterView,
  { name }: NodeView,
  term: Term,
  votedFor: NodeName,
  before: NodeName,
): void {
  const sentence = `${name} voted for ${votedFor} in term ${term}, but had already voted for ${before} in that term.`;
  view.book.report("one-vote", [name, votedFor, before], { term }, sentence);
}
