import type { PairedOperation } from "../../operations/operation.ts";
import {
  type Attempts,
  attemptsKey,
  type RecordedAttempt,
} from "../../operations/request-attempts.ts";
import { formatMoment, isRead, plural } from "../../wording/describe.ts";
import type { AnomalyAnalysis } from "../anomaly-analysis.ts";

// Explains anomalies that involve retries. A "copy" is one attempt of a request. The culprit is the operation that cannot be
// ordered, and the rival contradicts it. For a duplicate, the rival is the write that took effect twice.

const copiesMax = 3;

/** The attempts of an operation's request, or an empty list if it was sent once. */
export function attemptsOf(
  operation: PairedOperation | null,
  copies: Attempts | undefined,
): readonly RecordedAttempt[] {
  if (operation === null || operation.return === null) return [];
  return copies?.get(attemptsKey(operation.process, operation.return)) ?? [];
}

/** If the anomaly involves retries, describes where each attempt went and its response. */
export function attemptsClause(
  { class: kind, culprit, rival }: AnomalyAnalysis,
  copies: Attempts | undefined,
): string {
  if (kind === "duplicate") return copiesOfOne(attemptsOf(rival, copies));
  if (kind === "wrong-error") return decisive(culprit, attemptsOf(culprit, copies));
  if (kind !== "stale-write") return "";
  // The culprit may be a read that revealed the stale write.
  const put = culprit !== null && isRead(culprit) ? rival : culprit;
  return refusedFirst(attemptsOf(put, copies));
}

/** Describes the version rejections that a put received before one of its attempts was accepted anyway. */
function refusedFirst(copies: readonly RecordedAttempt[]): string {
  const refused = copies.filter(({ error }) => error === "ErrVersion");
  const last = refused.at(-1);
  if (last === undefined) return "";
  const which = refused.length === 1 ? "" : "the last ";
  const at = last.version === undefined ? "" : `, ${which}at version ${last.version}`;
  return `${plural(refused.length, "earlier attempt")} of the put had been rejected (ErrVersion${at})`;
}

/** Describes the attempts that may have been executed. A long list keeps its start and its last attempt. */
function copiesOfOne(copies: readonly RecordedAttempt[]): string {
  const possible = copies.filter(({ outcome }) => outcome !== "refused");
  if (possible.length < 2) return "";
  const shown = [...possible.slice(0, copiesMax - 1), ...possible.slice(copiesMax - 1).slice(-1)];
  const attempts = shown.map(
    ({ to, sent, outcome }) =>
      `to ${to} at ${formatMoment(sent)} (${outcome === "done" ? "acknowledged" : "no response"})`,
  );
  const left = possible.length - shown.length;
  const more = left === 0 ? "" : ` and ${left} more`;
  return `the request had been sent ${attempts.join(", ")}${more}`;
}

/** A retried operation, represented by its first attempt that may have been executed. */
export function executable(
  operation: PairedOperation | null,
  copies: Attempts | undefined,
): PairedOperation | null {
  const first = attemptsOf(operation, copies).find(({ outcome }) => outcome !== "refused");
  return operation === null || first === undefined ? null : asAttempt(operation, first);
}

/** An acknowledged operation, starting from when its acknowledged attempt was sent. */
export function asAcknowledged(
  operation: PairedOperation,
  copies: Attempts | undefined,
): PairedOperation {
  const copy = attemptsOf(operation, copies).find(({ outcome }) => outcome === "done");
  return copy === undefined ? operation : asAttempt(operation, copy);
}

/** An operation with the node and the times of one of its attempts. */
export function asAttempt(
  operation: PairedOperation,
  { to, sent, back }: RecordedAttempt,
): PairedOperation {
  return { ...operation, node: to, call: sent, return: back };
}

/** The first attempt that contradicts the client's report. Undefined for an operation of several requests. */
export function decisiveCopy(
  operation: Pick<PairedOperation, "outcome"> | null,
  copies: readonly RecordedAttempt[],
): RecordedAttempt | undefined {
  return copies.find(
    ({ outcome, request }) =>
      request === undefined &&
      (operation?.outcome === "fail" ? outcome !== "refused" : outcome === "done"),
  );
}

function decisive(operation: PairedOperation | null, copies: readonly RecordedAttempt[]): string {
  const copy = decisiveCopy(operation, copies);
  if (copy === undefined) return "";
  const { to, sent, back, answer, isLost } = copy;
  return `the attempt sent to ${to} at ${formatMoment(sent)} ${isLost ? "ended without a response" : `returned ${answer}`} at ${formatMoment(back)}`;
}
