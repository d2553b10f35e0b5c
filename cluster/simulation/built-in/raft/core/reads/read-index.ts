/**
 * Linearizable reads without a log entry (§8; ReadIndex in §6.4 of Ongaro's thesis). A read records the commit index, and
 * waits until a majority confirms the leader in a heartbeat round that started later. It then sees the state machine at that
 * index or beyond. One round serves all earlier reads. Under a lease (option `leaseReads`), a read needs no round.
 */
import type { Ticket } from "../inputs-and-effects.ts";
import type { Raft } from "../raft-state.ts";
import { broadcastHeartbeat } from "../replication/replicate-log.ts";
import { measureLease } from "./leader-lease.ts";

export function onRead(raft: Raft, ticket: Ticket): void {
  if (raft.role !== "leader") {
    raft.effects.add({ kind: "refuse", ticket, refusal: "not-leader" });
    return;
  }
  const readIndex = raft.rules.readIndex(raft);
  if (readIndex === null) {
    raft.earlyReads.push(ticket);
  } else if (raft.lastApplied >= readIndex && raft.rules.hasLease(raft)) {
    raft.effects.add({ kind: "serveRead", ticket });
  } else {
    raft.reads.push({ ticket, readIndex, round: raft.round + 1 });
  }
}

/** Serves the confirmed reads, and starts a round for the rest if no round is in flight. */
export function advanceReads(raft: Raft): void {
  if (raft.earlyReads.length > 0 && raft.rules.readIndex(raft) !== null) {
    const tickets = raft.earlyReads;
    raft.earlyReads = [];
    for (const ticket of tickets) onRead(raft, ticket);
  }
  if (raft.reads.length === 0) return;
  serveReads(raft);
  const oldest = raft.reads[0];
  if (oldest === undefined || oldest.round <= raft.round || raft.transfer !== null) return;
  beginRound(raft);
  serveReads(raft);
}

/** Sends a round of heartbeats. During a transfer, the round number does not increase. */
export function beginRound(raft: Raft): void {
  if (raft.transfer === null) {
    raft.round += 1;
    measureLease(raft);
  }
  broadcastHeartbeat(raft);
}

/** Rounds and indexes never decrease along the queue, so if one read must wait, all later reads must wait too. */
function serveReads(raft: Raft): void {
  const { reads, rules } = raft;
  for (let read = reads[0]; read !== undefined; read = reads[0]) {
    if (raft.lastApplied < read.readIndex || !rules.isReadConfirmed(raft, read)) return;
    raft.effects.add({ kind: "serveRead", ticket: read.ticket });
    reads.shift();
  }
}
