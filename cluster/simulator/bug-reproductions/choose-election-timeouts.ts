import type { NodeName } from "../../interfaces/node-env.ts";
import type { RaftRules } from "../../raft/core/raft-state.ts";

/**
 * Returns the rules with the election timeouts that the stage chooses. Favoured nodes get the shortest timeout that the
 * options allow, and the others get the longest. For null, the original rule applies.
 */
export function chooseElectionTimeouts<Rules extends { readonly raft: RaftRules }>(
  rules: Rules,
  isFavoured: (node: NodeName) => boolean | null,
): Rules {
  const electionTimeoutUs: RaftRules["electionTimeoutUs"] = (raft) => {
    const favoured = isFavoured(raft.id);
    if (favoured === null) return rules.raft.electionTimeoutUs(raft);
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = raft.options;
    return (favoured ? electionTimeoutMinMs : electionTimeoutMaxMs) * 1000;
  };
  return { ...rules, raft: { ...rules.raft, electionTimeoutUs } };
}
