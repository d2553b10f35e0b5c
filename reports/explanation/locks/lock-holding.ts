import type { PairedOperation } from "../../operations/operation.ts";
import type { Lookup } from "../anomaly-analysis.ts";
import { tokenOf } from "./explain-lock.ts";
import { changedAt, grantOf, type LockChanges } from "./lock-changes.ts";

/**
 * How long a client held a lock through a core operation. `to` is the time of the release, or null if there was none. A
 * rejected release does not count.
 */
export type Holding = {
  readonly from: number;
  readonly to: number | null;
  /** The call time of a release that was rejected during this period. */
  readonly refusedAt: number | null;
  /** The operation of another client that ended the holding, if any. */
  readonly endedBy: PairedOperation | null;
  /** The client only believed that it held the lock. The requests show that it did not. */
  readonly isMistaken: boolean;
};

/**
 * Uses the period that the requests prove, if any. For a write, that is the lock whose token it presented. Otherwise the
 * period runs from the grant to the client's first release call. Returns null without a key or a grant.
 */
export function holdingOf(
  operation: PairedOperation,
  lookup: Lookup,
  changes: LockChanges,
): Holding | null {
  const { key, process, f, return: end, outcome } = operation;
  const grant = f === "write" ? changes.get(tokenOf(operation) ?? -1) : grantOf(operation, changes);
  const isGranted = f === "acquire" && outcome === "ok";
  if (key === null || end === null || (grant === undefined && !isGranted)) return null;
  const from = grant === undefined ? end : changedAt(grant);
  const releases = lookup
    .onKey(key)
    .filter((other) => other.f === "release" && other.process === process && other.call >= from)
    .sort((a, b) => a.call - b.call);
  const next = grant && changes.get(grant.version + 1);
  const asked = releases.find(({ outcome }) => outcome !== "fail")?.call ?? null;
  const to = next === undefined ? asked : changedAt(next);
  const refused = releases.find(({ outcome }) => outcome === "fail")?.call ?? null;
  const isToldRefused = refused !== null && f === "acquire";
  const isOthers = next !== undefined && next.operation.process !== process;
  return {
    from,
    to,
    refusedAt: isToldRefused && (isOthers || refused < (to ?? Infinity)) ? refused : null,
    endedBy: isOthers ? next.operation : null,
    isMistaken: grant === undefined && changes.size > 0,
  };
}
