/**
 * Single-server membership changes (thesis, chapter 4). Each change is a log entry. It takes effect as soon as a node has it,
 * committed or not, and is reverted if it is truncated. A server joins as a learner, which replicates the log but does not
 * count towards a majority. It is promoted to voter once it has caught up.
 *
 * The leader makes one change at a time, and none before it has committed an entry of its own term. Otherwise, two changes
 * from different terms could have disjoint majorities (Ongaro, raft-dev, 2015).
 */
import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { becomeFollower } from "../elections/follow-leader.ts";
import type { MemberChange, Refusal, Ticket } from "../inputs-and-effects.ts";
import type { Members } from "../persistent-state.ts";
import type { Raft } from "../raft-state.ts";
import { appendEntry, broadcastHeartbeat } from "../replication/replicate-log.ts";

export function onChangeMembers(raft: Raft, ticket: Ticket, change: MemberChange): void {
  const members = changedMembers(raft, change);
  if (typeof members === "string") {
    raft.effects.add({ kind: "refuse", ticket, refusal: members });
    return;
  }
  raft.proposals.push({ index: appendEntry(raft, null, members), ticket });
}

function changedMembers(raft: Raft, { change, node }: MemberChange): Members | Refusal {
  const { rules, known } = raft;
  const { voters, learners } = raft.configuration.members;
  if (raft.role !== "leader" || raft.transfer !== null) return "not-leader";
  if (!rules.mayChangeMembers(raft)) return "busy";
  const otherVoters = voters.filter((voter) => voter !== node);
  const otherLearners = learners.filter((learner) => learner !== node);
  const isVoter = otherVoters.length < voters.length;
  const isLearner = otherLearners.length < learners.length;
  switch (change) {
    case "add":
      if (isVoter || isLearner || !known.includes(node)) return "invalid";
      return { voters, learners: [...learners, node] };
    case "promote":
      if (!isLearner) return "invalid";
      if (!rules.hasCaughtUp(raft, node)) return "lagging";
      return { voters: [...voters, node], learners: otherLearners };
    case "remove":
      if (otherVoters.length === 0 || !(isVoter || isLearner)) return "invalid";
      return { voters: otherVoters, learners: otherLearners };
  }
}

/**
 * In the step after its latest configuration commits, the leader drops all non-members, including itself. It first notifies
 * them of the commit, because a node that knows that it was removed starts no elections.
 */
export function settleMembers(raft: Raft): void {
  if (raft.isSettled || raft.role !== "leader") return;
  const { index, members } = raft.configuration;
  if (index > raft.commitIndex) return;
  raft.isSettled = true;
  broadcastHeartbeat(raft);
  for (const peer of raft.progress.keys()) {
    if (!isMember(members, peer)) raft.progress.delete(peer);
  }
  raft.followers = [...raft.progress.values()];
  if (members.voters.includes(raft.id)) return;
  handOver(raft);
  raft.leader = null;
  becomeFollower(raft);
}

/** Asks the most up-to-date voter to start an election immediately, so that no node waits for an election timeout. */
function handOver(raft: Raft): void {
  let best: NodeName | null = null;
  let bestIndex = 0;
  for (const { peer, isVoter, matchIndex } of raft.followers) {
    if (isVoter && matchIndex > bestIndex) [best, bestIndex] = [peer, matchIndex];
  }
  const { currentTerm: term, round } = raft;
  if (best !== null) raft.outbox.add(best, { type: "timeoutNow", term, round });
}

function isMember({ voters, learners }: Members, node: NodeName): boolean {
  return voters.includes(node) || learners.includes(node);
}
