import { isReadOnly, messageOf } from "porcupine-ts/internal";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import type { Completion } from "../../interfaces/system.ts";
import type { ReplyError } from "../statements/protocol.ts";
import type { RequestOperation, SystemFile } from "../system-file.ts";
import type { TextOutcome } from "./exchange-text.ts";
import {
  type Answer,
  isSuccess,
  isTransient,
  reportsError,
  responseValues,
  summaryOf,
  type Values,
} from "./http-messages.ts";
import { readShard } from "./read-shards.ts";
import { mayBeLoggedOut, type Sender, type Sent, valuesIn } from "./send-in-session.ts";
import { mustGuessLoss } from "./sessions.ts";

export type Failure = {
  /** `tryNextNode`: the request had no effect here, but another node may accept it. */
  readonly type: "fail" | "info" | "tryNextNode";
  readonly error: string;
  readonly rejected?: true;
  readonly malformed?: true;
  readonly unparsed?: true;
  /** The address in a redirect of Redis. */
  readonly movedTo?: string;
  /** The location in the system file that is probably to blame. */
  readonly mistakeAt?: string | undefined;
};

/** What one node's response, or lack of one, means for the operation. */
export type Reading =
  | {
      readonly type: "ok";
      readonly value: unknown;
      readonly shard?: string;
      readonly movedTo?: never;
      readonly mistakeAt?: never;
    }
  | Failure;

/** An operation through one node, with its last request. */
export type Attempt = {
  readonly reading: Reading & Pick<Completion, "session">;
  readonly sent: Sent;
};

/** For a template that threw. */
export function notSent(cause: unknown, mistakeAt?: string): Failure {
  return { type: "fail", error: `not sent: ${hideSecrets(messageOf(cause))}`, mistakeAt };
}

/** A session is replaced after this many responses in a row that its loss could explain. One is ordinary, and a login is costly. */
const missesMax = 3;

export function lacksResult({ customOperations }: SystemFile, f: string, result: unknown): boolean {
  const { lacks } = customOperations.get(f)?.eventually || {};
  return lacks?.({ result }) !== undefined;
}

/** Reads the outcome, and adds what the history needs to know about the session. */
export function readInSession(
  f: string,
  operation: RequestOperation,
  sender: Sender,
  sent: Sent,
): Reading & Pick<Completion, "session"> {
  const { system } = sender.channel;
  const { outcome, session, problem, hint } = sent;
  const hasUsers = system.logIn?.hasUsers;
  const status = outcome.kind === "answer" ? Number(outcome.status) : Number.NaN;
  let reading = readOutcome(system, f, operation, valuesIn(session, sender), outcome);
  // This status promises no object yet.
  if (status === 202 && reading.type === "ok" && lacksResult(system, f, reading.value))
    reading = { type: "info", error: "202 without a result" };
  if (hint && reading.type === "info")
    reading = { ...reading, error: `${reading.error} (${hint})` };
  // All clients share the token of `auth`, and must keep reading while an outage prevents a login.
  const mayBeToken =
    outcome.kind === "answer" &&
    reading.type !== "tryNextNode" &&
    (!isTransient(outcome) || (hasUsers && status === 500));
  const mayBeLost = mustGuessLoss(system.logIn) && (status === 404 || status < 400);
  if (session && (reading.type === "ok" || "rejected" in reading)) {
    session.misses.delete(operation);
    session.hasWorked ||= !(system.customOperations.get(f)?.isReadOnly ?? isReadOnly({ f }));
  } else if (hasUsers && mayBeLoggedOut(sent)) session?.retire();
  else if (session && (mayBeLost || (!session.hasWorked && mayBeToken))) {
    const count = (session.misses.get(operation) ?? 0) + 1;
    session.misses.set(operation, count);
    if (count >= missesMax) session.retire();
  }
  if (hasUsers) return { ...reading, session: problem ?? session?.number };
  return problem === "refused" ? { ...reading, session: problem } : reading;
}

/** The `accessError` of an operation that has failed with this last request. */
export function accessErrorOf({ accessError, outcome }: Sent): Pick<Completion, "accessError"> {
  if (accessError) return { accessError };
  const status = outcome.kind === "answer" ? Number(outcome.status) : 0;
  return status >= 400 && status < 500 && status !== 408 ? { accessError: "client-error" } : {};
}

/** Decides by the system file's rules whether a request was `ok`, had no effect (`fail`), or may have had one (`info`). */
export function readOutcome(
  system: SystemFile,
  f: string,
  operation: RequestOperation,
  values: Values,
  outcome: TextOutcome,
): Reading {
  if (outcome.kind !== "answer") {
    if (outcome.kind === "lost") return { type: "info", error: outcome.error };
    const error = outcome.error === "timeout" ? "not connected in time" : outcome.error;
    const mistake = outcome.isMistake && { mistakeAt: system.placeOf(["connection"]) };
    return { type: "fail", error, ...mistake };
  }
  try {
    if (outcome.reply?.error)
      return readError(system, operation, values, outcome, outcome.reply.error);
    return readAnswer(system, operation, values, outcome, lacksResult(system, f, null));
  } catch (error) {
    const { reply, status } = outcome;
    const hasSucceeded = reply ? !reply.error : status !== null && status >= 200 && status < 300;
    return unreadable(operation, outcome, error, hasSucceeded);
  }
}

/** For a template that threw on a response. After a success, the cause may be corrupt data. */
function unreadable(
  operation: RequestOperation,
  answer: Answer,
  cause: unknown,
  hasSucceeded: boolean,
): Failure {
  return {
    type: "info",
    error: `cannot parse the response ${summaryOf(answer)}: ${hideSecrets(messageOf(cause))}`,
    ...(!isTransient(answer) && blame(operation)),
    ...(hasSucceeded && { unparsed: true }),
  };
}

/** Blames the system file for a statement, or for one of several requests. The preflight check has rules for other requests. */
export function blame(operation: RequestOperation): Pick<Failure, "mistakeAt"> {
  return "statement" in operation || "isRead" in operation ? { mistakeAt: operation.place } : {};
}

/** An error of SQL or Redis. An expression such as `!count` is also true for it, so only one that asks for `error` applies. */
function readError(
  { tryNextNode }: SystemFile,
  operation: RequestOperation,
  values: Values,
  answer: Answer,
  { code, message, kind, isMistake = kind === "mistake" }: ReplyError,
): Failure {
  const { seeErrors = [], impossible, refused } = operation;
  if (seeErrors.includes("impossible") && impossible?.(responseValues(values, answer)))
    return { type: "info", error: summaryOf(answer), malformed: true };
  const known = { error: summaryOf(answer), ...(isMistake && blame(operation)) };
  if (kind === "unknown") return { type: "info", ...known };
  if (code === "MOVED") return { type: "fail", ...known, movedTo: message.replace(/.* /, "") };
  const word = seeErrors.includes("rejected") ? refused?.(responseValues(values, answer)) : null;
  if (word) return { type: "fail", error: String(word), rejected: true };
  const isElsewhere = tryNextNode.some((pattern) => pattern.test(answer.text));
  return { type: isElsewhere ? "tryNextNode" : "fail", ...known };
}

function readAnswer(
  { fail, tryNextNode, errorIf }: SystemFile,
  operation: RequestOperation,
  values: Values,
  answer: Answer,
  returnsId: boolean,
): Reading {
  const { status, text } = answer;
  const seen = responseValues(values, answer);
  if (operation.impossible?.(seen))
    return { type: "info", error: summaryOf(answer), malformed: true };
  // An expression such as `body.error` also matches a server error, after which the call may be half done.
  const mayBeHalfDone = operation.lookup !== undefined && (status ?? 0) >= 500;
  const word = mayBeHalfDone ? null : operation.refused?.(seen);
  if (word) return { type: "fail", error: String(word), rejected: true };
  const whole = status === null ? text : `${status} ${text}`;
  const means = (type: "fail" | "tryNextNode" | "info") => ({ type, error: summaryOf(answer) });
  // In SQL and Redis's protocol, the patterns are for errors. They must not match the data of a success.
  const matches = (pattern: RegExp) => answer.reply === undefined && pattern.test(whole);
  if (fail.some(matches)) return means("fail");
  if (tryNextNode.some(matches)) return means("tryNextNode");
  if (reportsError(errorIf, seen) || !isSuccess(operation, seen))
    return { ...means("info"), ...(answer.reply && blame(operation)) };
  let value: unknown;
  try {
    // If the template yields nothing, the value read is null. Without a template, no value was read.
    if (operation.value !== null) value = operation.value(seen) ?? null;
  } catch (error) {
    // An acknowledgement without an id is a finding, even if `body.data.id` throws on it.
    if (!returnsId) return unreadable(operation, answer, error, true);
    value = null;
  }
  return { type: "ok", value, ...readShard(operation.shard?.(seen)) };
}
