import type { Execution, Ticket } from "../inputs-and-effects.ts";
import type { Index } from "../persistent-state.ts";
import type { Raft } from "../raft-state.ts";

/** On a leader, commits the entries that a majority has (§5.3, §5.4.2). Followers learn of it through AppendEntries. */
export function advanceCommitIndex(raft: Raft): void {
  raft.commitIndex = raft.rules.leaderCommit(raft);
}

/** Emits the entries that may be applied, once each and in order. */
export function applyEntries(raft: Raft): void {
  const last = raft.rules.executable(raft);
  if (raft.lastApplied >= last) return;
  const executions = [takeExecution(raft)];
  while (raft.lastApplied < last) executions.push(takeExecution(raft));
  raft.effects.add({ kind: "apply", executions });
}

function takeExecution(raft: Raft): Execution {
  const index = raft.lastApplied + 1;
  raft.lastApplied = index;
  return { index, entry: raft.log.entryAt(index), ticket: takeProposal(raft, index) };
}

/** Removes the client's call that waits for an entry, and returns the ticket that identifies it, or null. */
function takeProposal({ proposals }: Raft, index: Index): Ticket {
  // Entries are applied in order, so a matching proposal is first in the list.
  if (proposals[0]?.index === index) return proposals.shift()?.ticket ?? null;
  const at = proposals.findIndex((proposal) => proposal.index === index);
  return at < 0 ? null : (proposals.splice(at, 1)[0]?.ticket ?? null);
}
