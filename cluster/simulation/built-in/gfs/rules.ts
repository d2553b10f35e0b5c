import type { Clock } from "../../../interfaces/node-env.ts";
import { chunkSize, leaseMs, type Mutation } from "./messages.ts";

/** The rules of the master and the chunkservers. A planted bug replaces one of them. */
export type FileRules = {
  /** Whether a replica at `version` has everything that was acknowledged in version `wanted`. */
  isCurrent(version: number, wanted: number): boolean;
  /** Whether another primary may be appointed `sinceMs` after the last lease was granted. */
  isLeaseOver(sinceMs: number): boolean;
  /** Whether the response to a namespace change waits for the log. */
  waitsForLog(): boolean;
  /** Whether a chunk with a corrupt replica is re-replicated. */
  replacesCorrupt(): boolean;
  /** The clock that a primary measures its lease with, and whether the lease holds this long after its heartbeat. */
  leaseClockMs(clock: Clock): number;
  holdsLease(sinceMs: number): boolean;
  /** Whether a record fits into a chunk of this length. If not, it goes into the next chunk. */
  fits(length: number, record: number): boolean;
  mayAnswer(acknowledged: number, secondaries: number): boolean;
  /** Whether a secondary accepts mutation `serial` after `last`. It may have missed mutations in between. */
  isInOrder(serial: number, last: number): boolean;
  /** The offset at which a secondary writes the mutation, given the length of its replica. */
  offsetOf(mutation: Mutation, length: number): number;
  acknowledgesFromDisk(): boolean;
  /** Whether the checksum of a replica is verified before this use. */
  verifies(use: "read" | "mutate" | "copy" | "scrub"): boolean;
};

export const fileRules: FileRules = {
  isCurrent: (version, wanted) => version >= wanted,
  // Clocks may run at different rates.
  isLeaseOver: (sinceMs) => sinceMs > 1.3 * leaseMs,
  waitsForLog: () => true,
  replacesCorrupt: () => true,
  leaseClockMs: (clock) => clock.now() / 1e6,
  holdsLease: (sinceMs) => sinceMs < leaseMs,
  fits: (length, record) => length + record <= chunkSize,
  mayAnswer: (acknowledged, secondaries) => acknowledged === secondaries,
  isInOrder: (serial, last) => serial > last,
  offsetOf: ({ offset }) => offset,
  acknowledgesFromDisk: () => true,
  verifies: () => true,
};
