import type { NodeEnv, NodeName, Response } from "../../interfaces/node-env.ts";
import type { Raft } from "./raft/core/raft-state.ts";

/** The response to `GET /status` on a node with fixed membership. `raft` is null while the node reads its disk. */
export function raftStatus({ clock }: NodeEnv, raft: Raft | null): Response {
  if (raft === null) return starting;
  const { role, currentTerm: term, leader, commitIndex, lastApplied } = raft;
  return {
    status: 200,
    body: { role, term, leader, commitIndex, lastApplied, wallMs: clock.wallMs() },
  };
}

/** The response for a request that had no effect, and that the leader may accept. */
export function notLeader(leader: NodeName | null = null): Response {
  return { status: 421, body: { error: "not-leader", leader } };
}

export function badRequest(expected: string): Response {
  return { status: 400, body: { error: "bad-request", expected } };
}

export const starting: Response = { status: 503, body: { error: "starting" } };

export const outcomeUnknown: Response = { status: 503, body: { error: "outcome-unknown" } };
