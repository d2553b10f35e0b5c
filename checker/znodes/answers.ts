import { isObject } from "../base/json.ts";
import { countWhile } from "../base/numbers.ts";
import type { Exchange } from "../history/exchanges.ts";
import type { Op } from "../history/history.ts";

// Parses a history for the `znodes` checker. A znode is a key of ZooKeeper, and a zxid is a position in the order of all writes.

export const reads: readonly string[] = ["get", "sync-get", "watch"];
export const writes: readonly string[] = [
  "create",
  "create-ephemeral",
  "create-sequential",
  "set",
  "delete",
];
/** These functions change nothing in the service. */
export const sessionFunctions: readonly string[] = ["move-session", "drop-session"];

const refusals: ReadonlySet<string | undefined> = new Set(["ErrVersion", "ErrNoKey", "exists"]);

/** The value of a completion, including a rejection. */
type Completion = {
  readonly session?: string | number;
  readonly zxid?: number;
  /** For a read (see `isAbsent`). */
  readonly value?: unknown;
  readonly version?: number;
  /** The zxid of the write that a read saw. */
  readonly mzxid?: number;
  /** The session that owns an ephemeral znode; null if the znode is not ephemeral. */
  readonly owner?: string | number | null;
  /** The number in a sequential name. */
  readonly number?: number;
};

/** A server's response to an operation, at a position in the order of all writes. */
export type Answer = {
  readonly call: Op;
  readonly end: Op;
  readonly key: string;
  readonly given: { readonly value?: unknown; readonly ifVersion?: number };
  readonly told: Completion;
  readonly session: string;
  /** For a write, its own zxid. Otherwise the last zxid that the server had applied or, if that is missing, `mzxid`. */
  readonly zxid: number;
  readonly kind: "read" | "write" | "refusal";
};

/** A notification that a client received. `disconnected` ends the watches of its session. */
export type SessionEvent = {
  readonly type: "changed" | "deleted" | "disconnected" | "expired";
  readonly session: string | number;
  readonly key?: string;
};

export type ZnodeHistory = {
  /** In the order of calls. */
  readonly answers: readonly Answer[];
  /** The acknowledged writes, by zxid. */
  readonly written: readonly Answer[];
  /** By key: invocations that may have taken effect at an unknown position. */
  readonly unplaced: ReadonlyMap<string, readonly Op[]>;
  /** How many of those had a response without a zxid or a session. */
  readonly incomplete: number;
};

export function readAnswers(exchanges: readonly Exchange[]): ZnodeHistory {
  const answers: Answer[] = [];
  const unplaced: Op[] = [];
  let incomplete = 0;
  for (const { call, end } of exchanges) {
    if (sessionFunctions.includes(call.f) || (end?.type === "fail" && !refusals.has(end.error)))
      continue;
    const isAnswered = end !== null && end.type !== "info";
    const answer = isAnswered ? answerOf(call, end) : null;
    if (answer !== null) answers.push(answer);
    else if (end?.type !== "fail") unplaced.push(call);
    if (isAnswered && answer === null) incomplete += 1;
  }
  const written = answers.filter(({ kind }) => kind === "write").sort((a, b) => a.zxid - b.zxid);
  return { answers, written, unplaced: Map.groupBy(unplaced, ({ key = "" }) => key), incomplete };
}

function answerOf(call: Op, end: Op): Answer | null {
  const told = observationsOf(end);
  const { session, mzxid, zxid = mzxid } = told;
  if (zxid === undefined || !Number.isSafeInteger(zxid) || zxid < 0 || session === undefined)
    return null;
  const kind = end.type === "fail" ? "refusal" : reads.includes(call.f) ? "read" : "write";
  const { key = "" } = call;
  return { call, end, key, given: givenBy(call), told, session: String(session), zxid, kind };
}

/** A bare value means `{ value }`. Version -1 matches any version, as in ZooKeeper. */
export function givenBy({ value }: Op): Answer["given"] {
  if (!isObject(value)) return { value };
  return (value["ifVersion"] ?? -1) === -1 ? { value: value["value"] } : value;
}

/** Whether a read found no znode. A znode without data still has a version and the zxid of a write. */
export function isAbsent({ value, version = -1, mzxid = 0 }: Completion): boolean {
  return (value ?? null) === null && !(version >= 0 && mzxid > 0);
}

export function observationsOf({ value }: Op): Completion {
  return isObject(value) ? value : {};
}

export function eventsOf({ events }: Op): readonly SessionEvent[] {
  return Array.isArray(events) ? (events.filter(isObject) as SessionEvent[]) : [];
}

/** The upper half of a zxid counts leaders. */
export function epochOf(zxid: number): number {
  return Math.floor(zxid / 2 ** 32);
}

/** The last of the ordered writes that is not after this zxid. */
export function lastUpTo(written: readonly Answer[], zxid: number): Answer | undefined {
  return written[countUpTo(written, zxid) - 1];
}

export function countUpTo(written: readonly Answer[], zxid: number): number {
  return countWhile(written.length, (at) => (written[at] as Answer).zxid <= zxid);
}
