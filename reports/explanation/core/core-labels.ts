import type { PairedOperation } from "../../operations/operation.ts";
import { type RecordedAttempt, versionStated } from "../../operations/request-attempts.ts";
import {
  asVersioned,
  formatValue,
  isAbsent,
  isRead,
  plural,
  writtenVersion,
} from "../../wording/describe.ts";
import { type AnomalyAnalysis, endOf, isBefore, type LockMistake } from "../anomaly-analysis.ts";

// Labels the operations in the drawing of an anomaly. The culprit cannot be ordered, the rival contradicts it most directly, and
// the source wrote the value that was read. `copies` are the attempts of a retried request.

type Part = "culprit" | "related" | "context";

/** A short label for an operation's part in an anomaly. */
export function coreLabel(
  operation: PairedOperation,
  part: Part,
  finding: AnomalyAnalysis,
  copies: readonly RecordedAttempt[],
): string {
  if (part === "context") return "concurrent";
  if (operation.f === "txn") return `T${operation.index}`;
  if (finding.isByChecker) return part === "culprit" ? "impossible result" : "contradicts it";
  const { culprit, rival, source, mistake } = finding;
  if (part === "culprit" && mistake !== undefined) return mistakes[mistake.kind];
  if (part === "culprit") return culpritLabel(operation, finding, copies);
  if (operation.index === rival?.index) return rivalLabel(operation, finding, copies);
  if (operation.index === finding.firstMiss?.index) return "first read that lacks it";
  if (finding.class === "stuck") return "success next to the outage";
  const seen = asVersioned(culprit?.output)?.version;
  const isSource =
    (operation.index === source?.index && mistake === undefined) ||
    (seen !== undefined && writtenVersion(operation) === seen);
  if (isSource && operation.outcome === "fail") return "recorded as failed";
  return isSource ? "wrote the value that was read" : did(operation, copies);
}

function culpritLabel(
  operation: PairedOperation,
  { class: kind, rival }: AnomalyAnalysis,
  copies: readonly RecordedAttempt[],
): string {
  const own = did(operation, copies);
  switch (kind) {
    case "stale-write":
      return isRead(operation) || versionStated(copies) !== null
        ? own
        : "accepted on an old version";
    case "stale-read":
      return isRead(operation) ? `${own}, overwritten` : own;
    case "non-monotonic-read":
      return `${own}, went backward`;
    case "duplicate-version":
      return isRead(operation) ? "read the other value" : `${own} as well`;
    case "split-brain":
      return isRead(operation) ? `${own}, different value` : `${own} as well`;
    case "duplicate":
      return "contains the duplicate";
    case "lost-write":
      return isRead(operation) ? `${own}, write missing` : "accepted on an old version";
    case "wrong-error":
      return rival === null || isRead(rival)
        ? "contradicts its responses"
        : "rejected at the current version";
    case "torn-read":
      return `${own}, mismatched value`;
    case "dirty-read":
      return "read the failed write";
    case "phantom":
      return phantomLabel(operation, rival);
    case "broken-lock":
      return lockLabel(operation);
    case "stuck":
      return "first request of the stall";
    default:
      return `${own}, impossible`;
  }
}

/** Labels a read of a value that was written as another version, or that had not been written yet. */
function phantomLabel(operation: PairedOperation, rival: PairedOperation | null): string {
  const seen = asVersioned(operation.output);
  const put = rival === null ? null : asVersioned(rival.input);
  const isWritten = rival !== null && rival.call <= endOf(operation);
  return isWritten && seen !== null && put !== null && seen.version !== put.version + 1
    ? `read it as version ${seen.version}`
    : "read an unwritten value";
}

const mistakes: Readonly<Record<LockMistake["kind"], string>> = {
  "took-refusal": "treated a rejection as a grant",
  "freed-others": "released another client's lock",
  "denied-own": "took effect, but reported failure",
  "ignored-token": "used an outdated token",
};

function lockLabel({ f, outcome }: PairedOperation): string {
  if (f === "release") return "released a lock it did not hold";
  if (f !== "acquire") return "used an outdated token";
  return outcome === "ok" ? "also acquired the lock" : "was denied a free lock";
}

function rivalLabel(
  rival: PairedOperation,
  { class: kind, culprit }: AnomalyAnalysis,
  copies: readonly RecordedAttempt[],
): string {
  const own = did(rival, copies);
  switch (kind) {
    case "duplicate":
      return "the only write of the element";
    case "dirty-read":
      return "recorded as failed";
    case "stuck":
      return "last success before the stall";
    case "lost-write":
      return isRead(rival) ? own : `${own}, later lost`;
    case "wrong-error":
      return isRead(rival) ? "read the written value" : own;
    default: {
      const isRevealedByRead = kind === "stale-write" && culprit !== null && isRead(culprit);
      const isEarlier = rival.outcome === "ok" && culprit !== null && isBefore(rival, culprit);
      return isEarlier && !isRevealedByRead ? `${own} earlier` : own;
    }
  }
}

const lockOutcomes = {
  acquire: { ok: "acquired the lock", fail: "was denied the lock", info: "may hold the lock" },
  release: {
    ok: "released the lock",
    fail: "did not hold the lock",
    info: "may have released the lock",
  },
};

/** What an operation did, or what its response shows. */
function did(operation: PairedOperation, copies: readonly RecordedAttempt[]): string {
  const { f, input, outcome } = operation;
  if (isRead(operation)) return saw(operation);
  const version = asVersioned(input)?.version;
  if (f === "put" && version !== undefined)
    return putDid(operation, version, versionStated(copies));
  if (f === "acquire" || f === "release") return lockOutcomes[f][outcome];
  const what = input === undefined || input === null ? "" : ` ${formatValue(input)}`;
  const [made, possibly] =
    f === "write"
      ? [`wrote${what}`, `written${what}`]
      : f === "append"
        ? [`appended${what}`]
        : ["took effect", "taken effect"];
  return { ok: made, fail: "rejected, no effect", info: `may have ${possibly ?? made}` }[outcome];
}

/** `stated` comes from the response to one of the put's attempts. */
function putDid(
  { outcome, error }: PairedOperation,
  version: number,
  stated: number | null,
): string {
  if (outcome === "ok") {
    const isOther = stated !== null && stated !== version + 1;
    return isOther
      ? `created version ${stated}, not ${version + 1}`
      : `created version ${version + 1}`;
  }
  if (outcome === "info") return `may have created version ${version + 1}`;
  if (error === "ErrNoKey") return "rejected: no such key";
  if (error !== "ErrVersion") return "rejected, no effect";
  return version === 0 ? "rejected: the key exists" : `rejected: version ${version} is outdated`;
}

function saw({ outcome, output }: PairedOperation): string {
  if (outcome === "info") return "got no response";
  if (Array.isArray(output)) return `read ${plural(output.length, "element")}`;
  const versioned = asVersioned(output);
  if (outcome === "fail" || (versioned !== null && isAbsent(versioned))) return "found no value";
  return versioned === null ? `saw ${formatValue(output)}` : `saw version ${versioned.version}`;
}
