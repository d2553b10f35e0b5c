// The contract between the proxy and the parser of a wire protocol. Marks are the numbers of a trial's unique values that a
// message contains. They tell the trial's calls from others, and are the only part of a parameter that leaves the proxy.
import {
  type Access,
  type CallFailure,
  markPattern,
  type NamedCall,
} from "../../interfaces/named-calls.ts";
import type { Pipe, Reading } from "./pipe.ts";
import type { TlsAttempt } from "./tls-policy.ts";

export type Side = "requests" | "responses";

export type Protocol = {
  readonly name: string;
  /** The side that sends first. */
  readonly opensWith: Side;
  /** Matches within the first 16 bytes of that side, read as Latin-1. */
  readonly opening: RegExp;
  /** Matches fewer bytes if they could still become the opening. Any others pass without waiting for more. */
  readonly partialOpening: RegExp;
  /** If either parser throws, the rest of the connection passes unread. */
  read(wire: Wire): Record<Side, () => Reading>;
};

/** What the calls of one transaction share. */
export type Transaction = {
  /** Only for a transaction whose calls may use several connections. */
  readonly id?: string;
  readonly marks: string[];
  /** Its writes, by labels such as `UPDATE user`. */
  readonly writes: Map<string, Access>;
  hasChangedData: boolean;
};

export type Call = {
  readonly named: NamedCall;
  readonly marks: string[];
  readonly location?: string | undefined;
  readonly transaction?: Transaction | undefined;
};

export type Outcome = {
  readonly marks: string[];
  isEmpty: boolean;
  failure?: CallFailure | undefined;
  /** Whether a failed batch has kept some of its writes. */
  isPartial?: boolean;
};

/** A client's request for TLS, after the greeting of its server. */
export type TlsRequest = {
  readonly bytes: Buffer;
  /** Whether a client takes a certificate from this issuer without verifying it. */
  isUnverified(issuer: string): boolean;
};

/** One connection, as its protocol sees it. After a message that belongs to no call, the protocol releases the pipe. */
export type Wire = Readonly<Record<Side, Pipe>> & {
  readonly tls: TlsAttempt;
  /** The latest transaction of each session that is not bound to a connection. */
  readonly sessions: Map<string, Transaction>;
  /** Waits for the first byte of a request, and withholds the request if a fault may hit it. */
  awaitRequest(): Reading;
  /** The same for a response. */
  awaitResponse(): Reading;
  /** From now on, the call awaits its response. */
  open(call: Call): void;
  /** The request is complete. If this returns true, it is still withheld, and the protocol must cause the call's `error`. */
  send(call: Call): Reading<boolean>;
  /** The response is complete. If this returns true, it is still withheld, and the protocol must replace it by a server error. */
  complete(call: Call, outcome: Outcome): Reading<boolean>;
  /** The callee asked for the call in another form, so this attempt is neither listed nor counted. */
  forget(call: Call): void;
  /** The rest of the connection is TLS. If this returns true, the pipes carry its plain text. */
  decrypt(request: TlsRequest): Reading<boolean>;
  /** Ends the connection on both sides. */
  cut(how: "reset" | "close"): void;
};

/** A parser throws this to let the rest of a connection pass unread. Users see its message as the reason. */
export class Unreadable extends Error {}

export const usesTls = "it uses TLS";

const marksMax = 16;
const entriesMax = 50_000;

export function addMarks(marks: string[], added: readonly string[]): string[] {
  for (const mark of added) {
    if (marks.includes(mark)) marks.splice(marks.indexOf(mark), 1);
    if (marks.push(mark) > marksMax) marks.shift();
  }
  return marks;
}

export function scanMarks(marks: string[], source: Buffer | string): string[] {
  return addMarks(marks, source.toString("latin1").match(markPattern) ?? []);
}

/** For data that follows its request, such as the rows of a COPY. */
export function scanUpload(call: Call | undefined, source: Buffer | string): void {
  for (const marks of [call?.marks, call?.transaction?.marks]) if (marks) scanMarks(marks, source);
}

/** Keeps a list from growing for as long as a peer sends. */
export function enqueue<T>(list: T[], entry: T): void {
  if (list.push(entry) > entriesMax) throw new Unreadable("too many of its calls are in flight");
}

/** The same for a map, which loses its oldest entry. */
export function remember<K, V>(map: Map<K, V>, key: K, value: V): void {
  if (map.set(key, value).size > entriesMax) map.delete(map.keys().next().value as K);
}
