import type { Op } from "porcupine-ts";
import { parseJsonLine } from "../nodes/byte-lines.ts";
import { eachLine } from "../nodes/file-lines.ts";
import { fieldsOf, isRecord } from "../schema/shapes.ts";

// Reads the `wire` field of history lines, which lists each attempt ("copy") of an operation's request. Reports use the attempts
// to explain anomalies that involve retries or locks.

/** One attempt of a request: its target, its times and its response. */
export type RecordedAttempt = {
  readonly to: string;
  /** Nanoseconds since the run began. `back` is when the outcome was known. */
  readonly sent: number;
  readonly back: number;
  /** For people: `409 ErrVersion`, `not sent`. */
  readonly answer: string;
  /** The error that the response names. */
  readonly error?: string;
  /** No response came. */
  readonly isLost?: true;
  readonly outcome: "done" | "refused" | "unknown";
  /** The request that was sent, if an operation consists of several requests, as lock operations do. */
  readonly request?: LockRequest;
  /** The key's version, if the response states it: the version that a put created or that caused its rejection. */
  readonly version?: number;
};

/** A read of a key, or a put that is conditional on a version. */
export type LockRequest = {
  readonly f: "get" | "put";
  /** The value that a put stores or a read saw. Null if the key was absent or nothing was seen. */
  readonly value: string | null;
  /** The version that a put expects. */
  readonly version: number | null;
  /** The key's version according to the response. */
  readonly versionAfter: number | null;
};

export type LockCopy = RecordedAttempt & { readonly request: LockRequest };

/** The attempts of retried operations and of lock operations, keyed by `attemptsKey`. */
export type Attempts = ReadonlyMap<string, readonly RecordedAttempt[]>;

const mark = '"wire":[';

/** A node that redirects the client has not processed the request. */
export function isRedirect({ outcome, error = "" }: RecordedAttempt): boolean {
  return outcome === "refused" && /not.?leader|wrong.?leader/i.test(error);
}

/** The version that a put created according to its acknowledged attempt, or null if no attempt states it. */
export function versionStated(copies: readonly RecordedAttempt[]): number | null {
  return copies.find(({ outcome }) => outcome === "done")?.version ?? null;
}

/** Identifies an operation by its client and its return time. */
export function attemptsKey(process: number, returned: number): string {
  return `${process} ${returned}`;
}

/** Collects the attempts of the operations on these keys from an in-memory history. */
export function attemptsIn(ops: Iterable<Op>, keys: ReadonlySet<string>): Attempts {
  const calls = new Map<Op["process"], number>();
  const found = new Map<string, readonly RecordedAttempt[]>();
  for (const op of ops) {
    if (op.type === "invoke") calls.set(op.process, op.time);
    else note(found, op, calls.get(op.process), keys);
  }
  return found;
}

/** Like `attemptsIn`, for a history file. Lines that are not operations are skipped. */
export async function readAttempts(file: string, keys: ReadonlySet<string>): Promise<Attempts> {
  const found = new Map<string, readonly RecordedAttempt[]>();
  if (keys.size === 0) return found;
  /** Tracks only the clients with a call on those keys. Other lines are not parsed. */
  const calls = new Map<Op["process"], number>();
  const needles = [...keys].map((key) => `"key":${JSON.stringify(key)}`);
  const take = (line: string): void => {
    const isCall = line.includes('"type":"invoke"');
    if (!isCall && !line.includes(mark)) return;
    if (!needles.some((needle) => line.includes(needle))) return;
    const op = parseJsonLine<Op>(line);
    if (op === null) return;
    if (isCall) calls.set(op.process, op.time);
    else note(found, op, calls.get(op.process), keys);
  };
  await eachLine(file, (bytes, from, end) => take(bytes.toString("utf8", from, end)), Infinity);
  return found;
}

function note(
  found: Map<string, readonly RecordedAttempt[]>,
  op: Op,
  call: number | undefined,
  keys: ReadonlySet<string>,
): void {
  const { wire } = op as { readonly wire?: unknown };
  if (call === undefined || !Array.isArray(wire) || typeof op.process !== "number") return;
  if (op.key === undefined || !keys.has(op.key)) return;
  const copies = wire.flatMap((copy: unknown) => copyOf(copy, call) ?? []);
  if (copies.length > 1 || copies[0]?.request !== undefined)
    found.set(attemptsKey(op.process, op.time), copies);
}

type Fields = Readonly<Record<string, unknown>>;

/** Returns null if the history does not record the attempt's target and times. */
function copyOf(value: unknown, call: number): RecordedAttempt | null {
  if (!isRecord(value)) return null;
  const { to, sent, back } = value;
  if (typeof to !== "string" || typeof sent !== "number" || typeof back !== "number") return null;
  const request = requestOf(value);
  const copy = { to, sent: call + sent, back: call + back, ...answerOf(value) };
  if (request === null) return copy;
  // For a read, an absent key is a result and not a rejection.
  const hasSeen = request.f === "get" && request.versionAfter !== null;
  return { ...copy, request, outcome: hasSeen ? "done" : copy.outcome };
}

type Answer = Pick<RecordedAttempt, "answer" | "error" | "isLost" | "outcome" | "version">;

function answerOf({ status, error, lost, notSent, ...answer }: Fields): Answer {
  if (lost !== undefined)
    return { answer: `no response (${lost})`, isLost: true, outcome: "unknown" };
  if (notSent !== undefined) return { answer: "not sent", outcome: "refused" };
  const named = typeof error === "string" && { answer: `${status} ${error}`, error };
  const outcome = status === 200 ? "done" : Number(status) >= 500 ? "unknown" : "refused";
  const version = numberOf(answer["version"]);
  return { answer: `${status}`, ...named, outcome, ...(version !== null && { version }) };
}

function requestOf({ request, error, ...answer }: Fields): LockRequest | null {
  if (!isRecord(request)) return null;
  const versionAfter = error === "ErrNoKey" ? 0 : numberOf(answer["version"]);
  if (request["method"] === "GET") {
    return { f: "get", value: textOf(answer["value"]), version: null, versionAfter };
  }
  const body = fieldsOf(request["body"]);
  return {
    f: "put",
    value: textOf(body["value"]),
    version: numberOf(body["version"]),
    versionAfter,
  };
}

function textOf(value: unknown): string | null {
  return typeof value === "string" ? value : null;
}

function numberOf(value: unknown): number | null {
  return typeof value === "number" ? value : null;
}
