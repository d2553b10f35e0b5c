import type { PairedOperation } from "../../operations/operation.ts";
import type { Attempts, LockCopy, LockRequest } from "../../operations/request-attempts.ts";
import type { Lookup } from "../anomaly-analysis.ts";
import { attemptsOf } from "../values/resends.ts";

// Clients build a lock from gets and conditional puts on a versioned key, whose value is the holder's id. This file derives from
// those requests (`copies`) who really held the lock, whatever the clients reported.

/** A version of a lock's key, and the put that created it. */
export type LockChange = {
  readonly version: number;
  readonly operation: PairedOperation;
  readonly copy: LockCopy;
  /** Nobody holds the lock at this version. */
  readonly isFree: boolean;
};

/** By version. */
export type LockChanges = ReadonlyMap<number, LockChange>;

/** An operation's requests in order, or an empty list if the history does not record them. */
export function requestsOf(operation: PairedOperation, copies: Attempts | undefined): LockCopy[] {
  return attemptsOf(operation, copies).filter(
    (copy): copy is LockCopy => copy.request !== undefined,
  );
}

/**
 * Finds who created each version of a lock, as far as the requests prove it. A put counts if it was acknowledged, or if its
 * outcome is unknown but its value was read at the next version and no other put wrote that value there. Returns an empty map
 * if two puts created one version, because such a store proves nothing.
 */
export function lockChanges(
  key: string | null,
  lookup: Lookup,
  copies: Attempts | undefined,
): LockChanges {
  const operations = key === null ? [] : lookup.onKey(key);
  const sent = operations
    .filter(({ f }) => f === "acquire" || f === "release")
    .flatMap((operation) => requestsOf(operation, copies).map((copy) => ({ operation, copy })));
  const seen = new Set(
    sent.flatMap(({ copy: { request } }) =>
      request.f === "get" ? nameOf(request.value, request.versionAfter) : [],
    ),
  );
  const changes = new Map<number, LockChange>();
  const inDoubt = new Map<string, Set<PairedOperation>>();
  const puts = sent.filter(({ copy: { request } }) => request.f === "put");
  for (const { operation, copy } of puts) {
    const name = nameOf(copy.request.value, made(copy));
    if (copy.outcome !== "refused")
      inDoubt.set(name, (inDoubt.get(name) ?? new Set()).add(operation));
  }
  for (const { operation, copy } of puts) {
    const version = made(copy);
    const name = nameOf(copy.request.value, version);
    const isProven =
      copy.outcome === "done" ||
      (copy.outcome === "unknown" && seen.has(name) && inDoubt.get(name)?.size === 1);
    if (!isProven) continue;
    const known = changes.get(version);
    if (known !== undefined && known.operation !== operation) return new Map();
    if (known === undefined) {
      changes.set(version, { version, operation, copy, isFree: isFree(copy.request) });
    }
  }
  return changes;
}

/** The grant of an acquire, regardless of what its client reported. */
export function grantOf(acquire: PairedOperation, changes: LockChanges): LockChange | undefined {
  return [...changes.values()].find(
    ({ operation, isFree }) => !isFree && operation.index === acquire.index,
  );
}

/** When the put was acknowledged, or when it was sent if it never was. */
export function changedAt({ copy }: LockChange): number {
  return copy.outcome === "done" ? copy.back : copy.sent;
}

/** A free lock is absent or holds the empty string. */
export function isFree({ value }: LockRequest): boolean {
  return value === null || value === "";
}

function made({ request }: LockCopy): number {
  return (request.version ?? 0) + 1;
}

function nameOf(value: string | null, version: number | null): string {
  return `${version} ${value}`;
}
