/**
 * Leadership transfer (thesis §3.10). The leader stops accepting proposals, brings the target up to date and sends it
 * TimeoutNow. After an election timeout, the leader aborts the transfer by starting a new heartbeat round. A node that has
 * seen that round ignores both the TimeoutNow and a candidate that acts on it.
 */
import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Refusal, Ticket } from "../inputs-and-effects.ts";
import type { Raft } from "../raft-state.ts";
import { voidLease } from "../reads/leader-lease.ts";
import { beginRound } from "../reads/read-index.ts";

export function onTransfer(raft: Raft, ticket: Ticket, to: NodeName): void {
  const refusal = refusalOf(raft, to);
  if (refusal !== null) {
    raft.effects.add({ kind: "refuse", ticket, refusal });
    return;
  }
  const deadlineMs = raft.nowMs + raft.options.electionTimeoutMinMs;
  voidLease(raft);
  raft.transfer = { ticket, to, deadlineMs, isTold: false };
}

function refusalOf(raft: Raft, to: NodeName): Refusal | null {
  if (raft.role !== "leader") return "not-leader";
  if (raft.transfer !== null) return "busy";
  return raft.progress.get(to)?.isVoter === true ? null : "invalid";
}

/** Sends TimeoutNow as soon as the target has the whole log, and again with every heartbeat. */
export function advanceTransfer(raft: Raft): void {
  const { transfer } = raft;
  if (transfer === null || transfer.isTold) return;
  const progress = raft.progress.get(transfer.to);
  if (progress === undefined || progress.matchIndex < raft.log.lastIndex) return;
  transfer.isTold = true;
  raft.outbox.add(transfer.to, { type: "timeoutNow", term: raft.currentTerm, round: raft.round });
}

/** Called when a heartbeat is due. Aborts the transfer if it has timed out, and otherwise resends TimeoutNow. */
export function beginRoundInTransfer(raft: Raft): void {
  const { transfer } = raft;
  if (transfer !== null && raft.nowMs >= transfer.deadlineMs) {
    raft.transfer = null;
    raft.effects.add({ kind: "refuse", ticket: transfer.ticket, refusal: "aborted" });
  } else if (transfer !== null) {
    transfer.isTold = false;
  }
  beginRound(raft);
}
