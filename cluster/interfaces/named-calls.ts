// A proxy next to each caller reads the calls between services, and can fail or hold (pause) one of them for `explore`.
// An `Aim` says which call gets which fault. An edge is the calls from one service to another, and a trial is one experiment.
import type { FailureKind } from "porcupine-ts/internal";
import type { Edge } from "./calls.ts";
import type { NodeName } from "./node-env.ts";

/** A fault `before` a call keeps the request from the callee. A fault `after` it keeps the whole response from the caller. */
export const callFaults = [
  "reset-before",
  "reset-after",
  // Some libraries repeat a call after a FIN, but not after an RST.
  "close-after",
  // Status 503, in place of the call.
  "unavailable",
  // Status 500, in place of the response.
  "error-after",
  // A deadlock, a serialization error or a write conflict, with a real rollback.
  "conflict",
  // These two last until the aim is disarmed. The call then continues unchanged.
  "hold-before",
  "hold-after",
] as const;
export type CallFault = (typeof callFaults)[number];

/** A mark is the number in a trial's unique value, such as 7310001. It is the only part of a parameter that leaves the proxy. */
export const markPattern: RegExp = /73\d{5}(?!\d)/g;

/** What a call does, and to which data. */
export type Access = {
  /** Such as `UPDATE`, `COMMIT`, `HSET` or `POST`. */
  readonly verb: string;
  /** Its tables, keys or paths, or else its verb. A commit, and the `EXEC` of Redis, has those of its transaction. */
  readonly targets: readonly string[];
  /** If it writes, it runs a script, a procedure or a function. Those may use any table or key of the store. */
  readonly isRoutine?: true | undefined;
};

/** An error that a callee has returned, without any value. */
export type CallFailure = {
  readonly kind: FailureKind;
  /** For people: `unique violation (23505)`, `deadlock (1213)` or `status 502`. */
  readonly text: string;
};

/** What a protocol knows about a request. No field has a value or a password. */
export type NamedCall = Access & {
  /** Short, the same in every run, and without a comma: `UPDATE user 3fa2`, `COMMIT 91bc` or `POST /charges/{id}`. */
  readonly name: string;
  /** For people, in at most 200 characters: `UPDATE "user" SET name = ? WHERE id = ?`. */
  readonly text: string;
  /** If `text` leaves out a part of a write: its whole statement, or the first 10,000 characters. */
  readonly statement?: string | undefined;
  /**
   * A `write` may change data for good: the commit of a transaction that wrote, or a write outside a transaction. A `step` is
   * a write inside a transaction. `BEGIN`, `ROLLBACK` and other commits are a `boundary`. `SET`, `PING` and `AUTH` are `upkeep`.
   */
  readonly kind: "write" | "step" | "read" | "boundary" | "upkeep";
  /** This boundary sets a savepoint, releases it, or rolls back to it. Its transaction goes on. */
  readonly isSavepoint?: true | undefined;
  /** Words that may be the further tables or collections that it reads. */
  readonly sources?: readonly string[] | undefined;
  /** The error that the callee could really return to this call. */
  readonly error?: "unavailable" | "conflict";
  /** That conflict is a deadlock, which needs another transaction that takes the same locks in the other order. */
  readonly isDeadlock?: boolean;
};

/**
 * The name without its hash, which changes with each new column: `UPDATE posts`. The names of findings include this label, so
 * users keep it in their baselines. To learn what a call does, use its `Access`.
 */
export function labelOf({ name }: Pick<NamedCall, "name">): string {
  return name.replace(/ [\da-f]{4}$/, "");
}

/** Whether the fault can apply to this call. An injected error must be one that the callee could really return. */
export function canHit(fault: CallFault, { error }: NamedCall): boolean {
  if (fault === "conflict") return error === "conflict";
  return error === "unavailable" || (fault !== "unavailable" && fault !== "error-after");
}

/** A call is listed once: when its response is complete, when a fault hits it, or when its connection ends. */
export type SeenCall = Edge &
  NamedCall & {
    /** The caller's replica. */
    readonly node: NodeName;
    /** Unique within that node. */
    readonly connection: number;
    /** Identifies a transaction of MongoDB, whose calls may use several connections. */
    readonly transaction?: string;
    /** When the request arrived, on the machine's wall clock, with a fraction. */
    readonly atMs: number;
    /** How long it had been in flight when it was listed. */
    readonly tookMs?: number;
    /** The matches of `markPattern` in the request, and in the earlier requests and responses of its transaction. At most the last 16. */
    readonly marks: readonly string[];
    readonly responseMarks: readonly string[];
    /** The response has no rows, changed none, or is null, as for a poll that found no work. A commit is empty if all its writes were. */
    readonly isEmpty: boolean;
    /** Present if the response is an error. Such a call is also empty. */
    readonly failure?: CallFailure;
    /** The place in the code that a SQL comment names, in at most 200 characters: `app/models/a.rb:12` or `orders#create`. */
    readonly location?: string;
    /** `aborted` is for the other calls in flight on a connection that a fault ended. `paused` is for a call at a gate. */
    readonly hit?: CallFault | "aborted" | "paused";
  };

/** A fault that waits for its call. Each replica of the caller counts on its own, and fires at most once. */
export type Aim = Edge & {
  readonly name: string;
  readonly fault: CallFault;
  /** Which matching call is hit, counting from 1 since the aim was armed. */
  readonly occurrence: number;
  /** Only a call with one of these matches. For a fault after the call, its `responseMarks` count too. */
  readonly marks?: readonly string[];
  /** For a fault after the call: an empty call does not match. */
  readonly skipsEmpty?: boolean;
  /** Only this replica changes its aim. */
  readonly node?: NodeName;
  /** Only a call on this connection of that replica matches. */
  readonly connection?: number;
  /**
   * A gate is a hold that stops every matching call, whatever `occurrence` says. Disarming it with `node` and `connection` only
   * lets the call on that connection pass, and the gate stays.
   */
  readonly isGate?: boolean;
};

/** Traffic that the proxy passes without reading it. `reason` is a clause, such as `it uses TLS`. */
export type OpaqueEdge = Edge & { readonly reason: string };

export type CallLog = {
  /** Since the previous log, in the order of `atMs`. */
  readonly calls: readonly SeenCall[];
  /** The oldest call of each connection that awaits a response. A later log lists it again. */
  readonly pending?: readonly SeenCall[];
  /** The calls that failed after a hold, which had already listed them. */
  readonly failedLater?: readonly Pick<SeenCall, "name" | "failure">[];
  /** How many older calls a full buffer has dropped since then. It never drops one with `hit`. */
  readonly dropped: number;
  /** Since the boot. */
  readonly opaque: readonly OpaqueEdge[];
};

/** An edge has at most one aim, and one gate besides. All methods also work while a caller is dead. */
export type CallProxy = {
  takeLog(done: (error: Error | null, log: CallLog) => void): void;
  setAim(aim: Aim, isArmed: boolean, done: (error: Error | null) => void): void;
};

/** With `passes`, the proxy neither declines nor decrypts TLS. Otherwise it reports a connection that has failed for that reason. */
export type TlsChoice = { readonly passes: boolean; onFailure(): void };
