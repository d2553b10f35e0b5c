import type { PairedOperation } from "../../operations/operation.ts";
import { type Copy, versionStated } from "../../operations/request-copies.ts";
import {
  asVersioned,
  formatValue,
  isAbsent,
  isRead,
  plural,
  writtenVersion,
} from "../../wording/describe.ts";
import type { LockMistake } from "../finding.ts";
import { endOf, type Finding, isBefore } from "../finding.ts";

type Part = "culprit" | "related" | "context";

/** A short label for an operation's part in an anomaly. */
export function coreLabel(
  operation: PairedOperation,
  part: Part,
  finding: Finding,
  copies: readonly Copy[],
): string {
  if (part === "context") return "at the same time";
  if (operation.f === "txn") return `T${operation.index}`;
  if (finding.isByChecker) return part === "culprit" ? "cannot be right" : "contradicts it";
  const { culprit, rival, source, mistake } = finding;
  if (part === "culprit" && mistake !== undefined) return mistakes[mistake.kind];
  if (part === "culprit") return culpritLabel(operation, finding, copies);
  if (operation.index === rival?.index) return rivalLabel(operation, finding, copies);
  if (finding.class === "stuck") return "the first that was acknowledged again";
  const seen = asVersioned(culprit?.output)?.version;
  const isSource =
    (operation.index === source?.index && mistake === undefined) ||
    (seen !== undefined && writtenVersion(operation) === seen);
  if (isSource && operation.outcome === "fail") return "recorded as failed";
  return isSource ? "wrote what was read" : did(operation, copies);
}

function culpritLabel(
  operation: PairedOperation,
  { class: kind, rival }: Finding,
  copies: readonly Copy[],
): string {
  const own = did(operation, copies);
  switch (kind) {
    case "stale-write":
      return isRead(operation) || versionStated(copies) !== null ? own : "accepted too late";
    case "stale-read":
      return isRead(operation) ? `${own}, already replaced` : own;
    case "non-monotonic-read":
      return `${own}: went back in time`;
    case "duplicate-version":
      return isRead(operation) ? "read the other value" : `${own} as well`;
    case "split-brain":
      return isRead(operation) ? `${own}, with another value` : `${own} as well`;
    case "duplicate":
      return "holds it twice";
    case "lost-write":
      return isRead(operation) ? `${own}, lacks the write` : "accepted too late";
    case "wrong-error":
      return rival === null || isRead(rival)
        ? "its copies do not bear it out"
        : "was refused a version that was there";
    case "torn-read":
      return `${own}, of another write`;
    case "dirty-read":
      return "read the failed write";
    case "phantom":
      return phantomLabel(operation, rival);
    case "broken-lock":
      return lockLabel(operation);
    case "stuck":
      return "the first asked after that";
    default:
      return `${own}, which fits in no order`;
  }
}

/** Labels a read of a value that was written as another version, or that had not been written yet. */
function phantomLabel(operation: PairedOperation, rival: PairedOperation | null): string {
  const seen = asVersioned(operation.output);
  const put = rival === null ? null : asVersioned(rival.input);
  const isWritten = rival !== null && rival.call <= endOf(operation);
  return isWritten && seen !== null && put !== null && seen.version !== put.version + 1
    ? `read it as version ${seen.version}`
    : "read what nobody had written";
}

const mistakes: Readonly<Record<LockMistake["kind"], string>> = {
  "took-refusal": "took a refusal for a grant",
  "freed-others": "freed another client's lock",
  "denied-own": "took effect, and was told it had failed",
  "ignored-token": "came with an older token",
};

function lockLabel({ f, outcome }: PairedOperation): string {
  if (f === "release") return "gave up what it did not hold";
  if (f !== "acquire") return "came with an older token";
  return outcome === "ok" ? "was granted it as well" : "was refused what nobody held";
}

function rivalLabel(
  rival: PairedOperation,
  { class: kind, culprit }: Finding,
  copies: readonly Copy[],
): string {
  const own = did(rival, copies);
  switch (kind) {
    case "duplicate":
      return "the one request for it";
    case "dirty-read":
      return "recorded as failed";
    case "stuck":
      return "the last that was acknowledged";
    case "lost-write":
      return isRead(rival) ? own : `${own}, and is lost`;
    case "wrong-error":
      return isRead(rival) ? "read what it had written" : own;
    default: {
      const isTold = kind === "stale-write" && culprit !== null && isRead(culprit);
      return rival.outcome === "ok" && culprit !== null && isBefore(rival, culprit) && !isTold
        ? `${own} before`
        : own;
    }
  }
}

/** What an operation did, or what its response shows. */
function did(operation: PairedOperation, copies: readonly Copy[]): string {
  const { f, input, outcome } = operation;
  if (isRead(operation)) return saw(operation);
  const version = asVersioned(input)?.version;
  if (f === "put" && version !== undefined)
    return putDid(operation, version, versionStated(copies));
  if (f === "acquire")
    return outcomeWords(outcome, "was granted it", "was refused it", "may hold it");
  if (f === "release")
    return outcomeWords(outcome, "gave it up", "did not hold it", "may have given it up");
  const what = input === undefined || input === null ? "" : ` ${formatValue(input)}`;
  const made = f === "append" ? `appended${what}` : f === "write" ? `wrote${what}` : "took effect";
  return outcomeWords(
    outcome,
    made,
    "was refused, did nothing",
    `may have ${f === "write" ? `written${what}` : made.replace("took", "taken")}`,
  );
}

/** `stated` comes from the response to one of the put's attempts. */
function putDid(
  { outcome, error }: PairedOperation,
  version: number,
  stated: number | null,
): string {
  if (outcome === "ok") {
    const isOther = stated !== null && stated !== version + 1;
    return isOther ? `made version ${stated}, not ${version + 1}` : `made version ${version + 1}`;
  }
  if (outcome === "info") return `may have made version ${version + 1}`;
  if (error === "ErrNoKey") return "refused: there was nothing yet";
  if (error !== "ErrVersion") return "was refused, did nothing";
  return version === 0 ? "refused: it was there already" : `refused: version ${version} was gone`;
}

function saw({ outcome, output }: PairedOperation): string {
  if (outcome === "info") return "was never answered";
  if (Array.isArray(output)) return `read ${plural(output.length, "element")}`;
  const versioned = asVersioned(output);
  if (outcome === "fail" || (versioned !== null && isAbsent(versioned))) return "saw nothing there";
  return versioned === null ? `saw ${formatValue(output)}` : `saw version ${versioned.version}`;
}

function outcomeWords(
  outcome: PairedOperation["outcome"],
  ok: string,
  fail: string,
  info: string,
): string {
  return { ok, fail, info }[outcome];
}
