import type { PairedOperation } from "../../operations/operation.ts";
import type { Attempts, LockCopy } from "../../operations/request-attempts.ts";
import { formatKey, formatMoment } from "../../wording/describe.ts";
import {
  type AnomalyAnalysis,
  type LockMistake,
  type Lookup,
  momentOf,
  who,
} from "../anomaly-analysis.ts";
import { tokenOf } from "./explain-lock.ts";
import {
  changedAt,
  grantOf,
  isFree,
  type LockChange,
  type LockChanges,
  lockChanges,
  requestsOf,
} from "./lock-changes.ts";

// Clients build a lock from gets and conditional puts on a versioned key. A `copy` is one such request, and `changes` says which
// put created each version. They can prove that a client, and not the store, broke the lock.

/** The mistaken client, the real holder of the lock, and who was granted or refused the lock afterwards. */
type Mistaken = Pick<AnomalyAnalysis, "text" | "culprit" | "rival" | "source"> & {
  readonly mistake: LockMistake;
};

/** What the requests to one lock prove. */
type Proof = {
  readonly changes: LockChanges;
  readonly sent: (operation: PairedOperation) => readonly LockCopy[];
  /** All operations on the lock, in call order. */
  readonly operations: readonly PairedOperation[];
};

/**
 * Explains a broken lock from its clients' requests. The culprit is the mistaken client's operation, and the rival is the real
 * holder's. Other findings, and those that the requests do not explain, are returned unchanged.
 */
export function withMistake(
  finding: AnomalyAnalysis,
  lookup: Lookup,
  copies: Attempts | undefined,
): AnomalyAnalysis {
  const { class: kind, culprit, rival } = finding;
  if (kind !== "broken-lock" || culprit?.key == null) return finding;
  const proof: Proof = {
    changes: lockChanges(culprit.key, lookup, copies),
    sent: (operation) => requestsOf(operation, copies),
    operations: lookup.onKey(culprit.key),
  };
  const found =
    ignoredToken(finding, proof) ??
    tookRefusal(culprit, rival, proof) ??
    tookRefusal(rival, culprit, proof) ??
    wrongRelease(finding, proof) ??
    deniedAcquire(culprit, proof);
  return found === null ? finding : { ...finding, ...found };
}

/** Detects a false grant: the client reported success although its last request was rejected. */
function tookRefusal(
  acquire: PairedOperation | null,
  other: PairedOperation | null,
  { changes, sent }: Proof,
): Mistaken | null {
  if (acquire?.f !== "acquire" || acquire.outcome !== "ok") return null;
  const copy = sent(acquire).at(-1);
  if (copy?.request.f !== "put" || copy.outcome !== "refused") return null;
  // Find who created the requested version. There is no mistake if that is unknown or was this client's own put.
  const faster = changes.get((copy.request.version ?? 0) + 1)?.operation;
  if (faster === undefined || faster.index === acquire.index) return null;
  const claim = `${who(acquire)} treated the response ${copy.answer} from ${copy.to} at ${formatMoment(copy.back)} as a grant of the lock ${formatKey(acquire.key ?? "")}`;
  const holder = changes.get(copy.request.versionAfter ?? -1);
  const found = {
    culprit: acquire,
    mistake: { kind: "took-refusal", copy, heldSince: null },
  } as const;
  if (holder === undefined || holder.isFree) {
    const next = other === null ? "" : `; ${who(other)} was granted it at ${momentOf(other)}`;
    return { ...found, text: `${claim}, but its put had no effect${next}`, rival: other };
  }
  return {
    ...found,
    text: `${claim}, but ${heldBy(holder, copy.back)}`,
    rival: holder.operation,
    mistake: { ...found.mistake, heldSince: changedAt(holder) },
  };
}

/**
 * Finds the last release that freed another client's lock, or that freed its own but was reported as failed. It is either
 * between the two grants or the culprit itself.
 */
function wrongRelease({ culprit, rival }: AnomalyAnalysis, proof: Proof): Mistaken | null {
  const { changes, sent, operations } = proof;
  const versions = [...changes.values()]
    .filter(({ operation: { index } }) => index === culprit?.index || index === rival?.index)
    .map(({ version }) => version);
  const wrong = [...changes.values()]
    .filter(({ version }) => version >= Math.min(...versions) && version <= Math.max(...versions))
    .sort((a, b) => b.version - a.version)
    .flatMap((release) => {
      const holder = changes.get(release.version - 1);
      const isRelease = release.isFree && holder?.isFree === false;
      return isRelease && (isOthers(release, holder) || release.operation.outcome === "fail")
        ? [{ release, holder }]
        : [];
    })[0];
  if (wrong === undefined) return null;
  const { release, holder } = wrong;
  const { operation, copy } = release;
  const next = [culprit, rival].find(
    (one) => one !== null && (grantOf(one, changes)?.version ?? 0) > release.version,
  );
  const then =
    next == null ? "" : `; ${who(next)} was then granted it at ${momentOf(next, operation)}`;
  const found = {
    culprit: operation,
    rival: holder.operation,
    ...(next == null ? {} : { source: next }),
  };
  if (!isOthers(release, holder)) {
    return {
      ...found,
      text: `${failed(operation)}, but its put, sent at ${formatMoment(copy.sent)}, had freed the lock${then}`,
      mistake: { kind: "denied-own", copy, heldSince: null },
    };
  }
  const at = changedAt(release);
  const taken = operations.findLast(
    ({ f, process, call }) =>
      f === "acquire" && process === operation.process && call < operation.call,
  );
  const mistaken = tookRefusal(taken ?? null, null, proof);
  if (mistaken !== null) {
    return {
      ...mistaken,
      text: `${mistaken.text}; its release freed the lock at ${formatMoment(at)}`,
    };
  }
  const seen = sent(operation).find(({ request }) => request.value === holder.copy.request.value);
  return {
    ...found,
    text: `${who(operation)}'s release freed the lock ${formatKey(operation.key ?? "")} at ${formatMoment(at)}, but ${heldBy(holder, at)}${then}`,
    mistake: { kind: "freed-others", copy: seen ?? copy, heldSince: changedAt(holder) },
  };
}

function isOthers(release: LockChange, holder: LockChange): boolean {
  return holder.operation.process !== release.operation.process;
}

/** For a rejected acquire, finds the acquire that held the lock at the time but was itself reported as failed. */
function deniedAcquire(refused: PairedOperation, { changes, sent }: Proof): Mistaken | null {
  if (refused.f !== "acquire" || refused.outcome !== "fail") return null;
  const read = sent(refused).findLast(({ request }) => request.f === "get" && !isFree(request));
  const holder = changes.get(read?.request.versionAfter ?? -1);
  if (holder === undefined || holder.isFree || holder.operation.outcome !== "fail") return null;
  const { operation, copy } = holder;
  const isItself = operation.index === refused.index;
  const then = isItself ? "" : `; ${who(refused)} was denied it at ${momentOf(refused, operation)}`;
  return {
    text: `${failed(operation)}, but its put, sent at ${formatMoment(copy.sent)}, had taken the lock${then}`,
    culprit: operation,
    rival: isItself ? null : refused,
    mistake: { kind: "denied-own", copy, heldSince: changedAt(holder) },
  };
}

/** For a write that was accepted with an older token, detects that its client had read the newer token. */
function ignoredToken({ text, culprit, rival }: AnomalyAnalysis, { sent }: Proof): Mistaken | null {
  if (culprit?.f !== "write") return null;
  const own = tokenOf(culprit);
  const copy = sent(culprit).findLast(
    ({ request }) => request.f === "get" && request.value !== null,
  );
  const [, seen] = /"token":(\d+)/.exec(copy?.request.value ?? "") ?? [];
  if (copy === undefined || own === null || !(Number(seen) > own)) return null;
  return {
    text: `${text}; ${who(culprit)} had read the newer token ${seen} from ${copy.to} at ${formatMoment(copy.back)} and wrote anyway`,
    culprit,
    rival,
    mistake: { kind: "ignored-token", copy, heldSince: null },
  };
}

/** `client 7's acquire of the lock k1 was reported as failed at 2.30 s`. */
function failed(operation: PairedOperation): string {
  return `${who(operation)}'s ${operation.f} of the lock ${formatKey(operation.key ?? "")} was reported as failed at ${momentOf(operation)}`;
}

/** `client 7 had held it since 2.97 s`, with a third decimal where `until` would look the same. */
function heldBy(holder: LockChange, until: number): string {
  const since = changedAt(holder);
  const decimals = formatMoment(since) === formatMoment(until) ? 3 : 2;
  return `${who(holder.operation)} had held it since ${formatMoment(since, decimals)}`;
}
