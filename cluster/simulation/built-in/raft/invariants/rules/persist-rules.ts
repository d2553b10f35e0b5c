import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Index, Term } from "../../core/persistent-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { NodeView } from "../node-view.ts";
import { onDurableVote, reportVoteTakenBack } from "./election-rules.ts";

/** Everything that is on a node's disk. */
type PersistedRecord = {
  readonly durableTerm: Term;
  readonly votedFor: NodeName | null;
  readonly index: Index;
};

/** Handles a `persisted` trace record. It notes what is now durable, and checks that no vote was changed or withdrawn. */
export function onPersisted(view: ClusterView, node: NodeView, record: PersistedRecord): void {
  const { durableTerm, votedFor, index } = record;
  // The disk preserves order, so a vote of an earlier term was written before or with this record.
  const { unsavedVotes: unsaved } = node;
  for (let vote = unsaved[0]; vote !== undefined && vote.term <= durableTerm; vote = unsaved[0]) {
    // This write began before the vote was cast. A later write holds the vote.
    if (vote.term === durableTerm && votedFor === null) break;
    if (vote.term < durableTerm) onDurableVote(view, node, vote.term, vote.votedFor);
    unsaved.shift();
  }
  if (votedFor !== null && (votedFor !== node.durableVote || durableTerm !== node.durableTerm)) {
    onDurableVote(view, node, durableTerm, votedFor);
  }
  if (votedFor === null && durableTerm === node.durableTerm && node.durableVote !== null) {
    reportVoteTakenBack(view, node, node.durableVote);
  }
  node.durableTerm = durableTerm;
  node.durableVote = votedFor;
  node.durableIndex = index;
  node.durableLastTerm = node.log.termAt(index);
}
