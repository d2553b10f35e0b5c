// As in ZooKeeper, an xid numbers the calls of a client, and a zxid is a position in the order of all writes.
import type { Role } from "../raft/core/raft-state.ts";
import type { WatchEvent } from "./api.ts";

/** The replicated tree's rules. A planted bug replaces one of them. */
export type TreeRules = {
  /** Whether a write is executed, given whether its session still exists when the entry is applied. */
  mayWrite(hasSession: boolean): boolean;
  /** Whether a call was forwarded to the leader twice. */
  isCopy(xid: number, lastXid: number): boolean;
  /** The ephemeral znodes that are deleted with their session. */
  expiring(ephemerals: readonly string[]): readonly string[];
  /** What a snapshot keeps of a session's ephemeral znodes, and of the counter for sequential names. */
  savedEphemerals(ephemerals: readonly string[]): readonly string[];
  savedCounter(counter: number): number;
};

/** The rules of one server. */
export type ServerRules = {
  /** Whether a server that has applied zxid `applied` may serve a session that has seen zxid `seen`. */
  mayServe(applied: number, seen: number): boolean;
  /** Whether a sync goes through the log. */
  logsSync(role: Role): boolean;
  /** The events to send with a response. `older` were already due at the previous response, and `newer` came since. */
  sentEvents(older: readonly WatchEvent[], newer: readonly WatchEvent[]): readonly WatchEvent[];
  isOneShot(): boolean;
  /** Whether clients are notified that their watches have ended when a snapshot replaces the tree. */
  endsWatchesAtSnapshot(): boolean;
};

export const treeRules: TreeRules = {
  mayWrite: (hasSession) => hasSession,
  isCopy: (xid, lastXid) => xid <= lastXid,
  expiring: (ephemerals) => ephemerals,
  savedEphemerals: (ephemerals) => ephemerals,
  savedCounter: (counter) => counter,
};

export const serverRules: ServerRules = {
  mayServe: (applied, seen) => applied >= seen,
  logsSync: () => true,
  sentEvents: (older, newer) => [...older, ...newer],
  isOneShot: () => true,
  endsWatchesAtSnapshot: () => true,
};
