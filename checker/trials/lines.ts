// What `explore` records in its history. A trial sends a race, or a request with a fault, to fresh objects, and a snapshot then
// reads them. A stand-in is Whitewater's mock of an outside service. The folders next to this file draw the conclusions.

/** The line `exploration`, which comes first. */
export type ExplorationLine = {
  readonly pairs: readonly PlannedPair[];
  /** The fields that the system file excludes, each as a name or as the end of a dotted path. */
  readonly ignore: readonly string[];
  /** The start, on the wall clock. */
  readonly atMs?: number;
  /** What an application may record after a fault: `FIELD` for any value, or `FIELD=WORD`. */
  readonly accept?: readonly string[];
  /** Whether `--only`, `--edge` or a shard has left pairs or faults out. */
  readonly isPart?: boolean;
  /** The names of the results that the user accepts. */
  readonly baseline?: readonly string[];
  /** The forced orders that `--only` names. */
  readonly replays?: readonly string[];
  /** By pair: the fields that showed the damage of its saved tests. It counts as tested only if they are compared. */
  readonly fields?: Readonly<Record<string, readonly string[]>> | undefined;
  /** For each operation that only repeats a step of another journey, that step. */
  readonly repeats?: Readonly<Record<string, string>>;
  /** Absent in the histories of commit ea1566a2, where each has a `retry` pair. */
  readonly idempotent?: readonly string[];
  /** Whether the run pursues each control that a late write may have undone. Not with `--serial`, nor in older histories. */
  readonly seeksLateWrites?: boolean;
};

/**
 * The trials that share their controls. A `race` has two calls on one object. In a `retry`, the second is a copy of the first. A
 * `sweep` pairs one operation with a fault at each of the calls that it causes between services.
 */
export type PlannedPair = {
  /** Such as `edit+rename`, `retry:pay` or `pay@calls`. */
  readonly name: string;
  readonly kind: "race" | "retry" | "sweep";
  /** The names of both actors. */
  readonly operations: readonly [string, string];
  /** Absent for a race of two plain writes. */
  readonly scenario?: ScenarioName;
  /** Default: both write. */
  readonly roles?: readonly [Role, Role];
  /** The step whose object the actors share, or whose background work is an actor. */
  readonly step?: string;
};

export type ScenarioName =
  "twice" | "shared" | "last" | "read" | "apart" | "first" | "work" | "early" | "workers" | "jobs";

export type Role = "write" | "sign-up" | "read" | "work";

/** Who does what in a trial. All trials of a pair have the same scenario. */
export type Scenario = {
  /** The operations that prepare the objects. */
  readonly setup: readonly string[];
  readonly actors: readonly Actor[];
  /** How many copies of the second actor run after the setup, to use up all places but one. */
  readonly fillers?: number;
};

export type Actor = {
  readonly f: string;
  /** The number of its user within the trial. The setup has the user 0. */
  readonly user: number;
  /** The actor whose arguments it sends. That is its own position, unless it repeats another's request. */
  readonly argumentsOf: number;
  /** The steps of the setup that it sends again, to get objects of its own. */
  readonly steps?: readonly string[];
};

/** When the actors of a trial run. With only `order`, each waits for the response to the one before. */
export type Schedule = {
  /** The actors in the order of their starts, such as `10`. A control may leave some out. */
  readonly order: string;
  /** Each starts this long after the one before. */
  readonly offsetMs?: number;
  /** The last starts once the background work of the requests before it has had time to end. */
  readonly isAfterWork?: true;
  /** An extra snapshot follows right after the last response. */
  readonly isReadAtOnce?: true;
  /** With `isReadAtOnce`: more snapshots follow while the background work runs. */
  readonly isReadLater?: true;
  /** All actors use the same replica. Otherwise each has its own, if there are enough. */
  readonly isOnOneReplica?: boolean;
  readonly hold?: Hold;
  /** The name of a `PlannedFault`. */
  readonly fault?: string;
};

/** A forced order: the first actor stops before this call, until the second has finished or is blocked. */
export type Hold = CallId & {
  /** The call takes place, and its response is held. */
  readonly isAfter?: true;
  /**
   * Where the second actor was blocked, and then where the first was, while the response to that call was withheld. Each is
   * `CALL:OCCURRENCE`, or `unknown` for a wait outside any call. Absent until the order has happened.
   */
  readonly blocked?: readonly string[];
};

/** After an `error`, the call may have happened or not. */
export type TrialCall = {
  /** The position of its actor. */
  readonly slot: number;
  /** The index of its invocation. */
  readonly index: number;
  readonly outcome: "ok" | "rejected" | "error";
  /** The outcome is `ok`, but a failure may get the same response. */
  readonly isAmbiguous?: true;
  /** The client waited for its whole timeout. */
  readonly isUnanswered?: true;
  /** `rejected` or `fail` matches the response. */
  readonly isDeclared?: true;
  /** If both actors are the same write: the parts of its result that may identify something, by their paths. */
  readonly results?: Readonly<Record<string, string>>;
  readonly request?: string | undefined;
  readonly status?: number | undefined;
};

/** The line `trial`, which follows the trial's last call. */
export type TrialLine = {
  readonly id: number;
  readonly pair: string;
  /** A control sends some of the calls, one after the other. */
  readonly isControl: boolean;
  /** Absent in the histories of commit ea1566a2. */
  readonly scenario?: Scenario;
  readonly schedule?: Schedule;
  /** The calls that prepared its objects. */
  readonly setup: readonly TrialCall[];
  /** In the order of their starts. */
  readonly calls: readonly TrialCall[];
  /** The results of its calls, by names such as `newIssue.number`. */
  readonly ids: Readonly<Record<string, string>>;
  /** The name of the `PlannedFault` that was armed. */
  readonly fault?: string;
  /** Present if a fault or a hold has hit its call: the calls between services around that one. */
  readonly trace?: readonly TracedCall[];
  /** Why its forced order did not happen, as a clause. */
  readonly miss?: string;
  /** One user sends the same write twice. */
  readonly isRepeat?: boolean;
  /** If a worker was held: whether the request ran after one of its commits, and before the next. */
  readonly isBetweenCommits?: boolean;
  /** Older histories have this instead: the words of those earlier commits. */
  readonly committed?: readonly string[];
  /** For a control that only shows what a worker does: the reads before and after its work. */
  readonly work?: readonly [before: Reads, after: Reads];
  /** After a server error: the last call between services that failed, with the kind of its error. */
  readonly failure?: string;
  /** In a forced order: the call that followed the other actor's writes, and may so have relied on older data. */
  readonly lateCall?: { readonly f: string; readonly call: string };
  /** With `isAfterWork`: the call with which that work wrote where the second actor writes. */
  readonly lateWrite?: string;
  /** With `isReadAtOnce`: that snapshot. */
  readonly readsAtOnce?: Reads;
  /** With `isReadLater`: those snapshots, without repeats. */
  readonly readsLater?: readonly Reads[];
};

/** One call among those of an actor. */
export type CallId = Pick<PlannedFault, "caller" | "callee" | "call" | "occurrence">;

export type TracedCall = {
  /** The edge, or in a race the operation. */
  readonly who: string;
  readonly text: string;
  /** What Whitewater did to the call. */
  readonly note?: string;
  /** The place in the code that the statement's comment names. */
  readonly location?: string;
  /** Present in a forced order, apart from older histories. */
  readonly facts?: CallFacts;
};

export type CallFacts = CallId & {
  /** The position of its actor. */
  readonly slot: number;
  /** A `step` is a write that needs a commit. */
  readonly kind: "read" | "step" | "write";
  /** Such as `INSERT`, `COMMIT` or `POST`. */
  readonly verb: string;
  /** Its tables, keys or paths. */
  readonly targets: readonly string[];
  /** The whole statement of a write, if the `text` of its call is cut off. */
  readonly statement?: string;
  readonly isEmpty?: true;
  /** Its error, for people: `unique violation (23505)`. */
  readonly failure?: string;
  readonly failureKind?: FailureKind;
  /** It waited for the other actor, and has the position at which it was sent. */
  readonly isBlocked?: true;
};

/** The errors that mean the same in all stores. Any other is an `error`. */
export type FailureKind =
  | "unique violation"
  | "foreign key violation"
  | "not-null violation"
  | "check violation"
  | "deadlock"
  | "serialization failure"
  | "write conflict"
  | "lock timeout"
  | "statement timeout"
  | "aborted transaction"
  | "error";

/** The line `call-site`: the application's own frames in what it logged when this call of the actor `f` failed. */
export type CallSiteLine = CallId & {
  readonly f: string;
  readonly frames: readonly string[];
  /** Without frames: the one place in the application's sources that has the statement. */
  readonly location?: string;
};

export type FaultMethod =
  | "reset-before"
  | "reset-after"
  | "close-after"
  | "unavailable"
  | "error-after"
  | "conflict"
  | "kill-after";

export type PlannedFault = {
  /** Such as `pay@api:db:COMMIT 91bc:1:reset-after`. */
  readonly name: string;
  readonly caller: string;
  readonly callee: string;
  readonly call: string;
  readonly occurrence: number;
  readonly text: string;
  readonly how: FaultMethod;
  /** The call has no rows in the controls either. */
  readonly evenIfEmpty?: true;
  /** It is a deadlock, and the proxy cannot know whether any transaction takes those locks in the other order. */
  readonly mayBeImpossible?: true;
};

/** The line `sweep`, which follows the controls in which Whitewater learned the calls of an operation. */
export type SweepLine = {
  readonly pair: string;
  /** In the order of their calls. */
  readonly faults: readonly PlannedFault[];
  /** The calls that get no faults, each as a clause. */
  readonly leftOut: readonly string[];
};

/** The line `outage`. Whitewater then boots again, so the trials without a settled snapshot never get one. */
export type OutageLine = {
  readonly kind: "crashed-service" | "stopped-working" | "unfinished-work" | "unreadable-data";
  readonly reason: string;
  /** The service that crashed. */
  readonly service?: string | undefined;
  /** The latest trial of each fault or pair that may have caused it. */
  readonly suspects: readonly number[];
  /** The number of the last trial that was started. */
  readonly lastTrial: number;
};

/** A last request to a trial's objects: its own call again if that had no effect, or else the creation of the name that it freed. */
export type FollowUp = {
  readonly f: string;
  readonly problem?: string | undefined;
  readonly isIdempotent?: boolean | undefined;
  /** After a retry: the effects at the stand-ins. */
  readonly effects?: Reads;
  /** After the retry of an idempotent operation that had left a stray effect: the whole snapshot. */
  readonly reads?: Reads;
};

/** The line `service-restart`: a service has exited, and its restart policy covers that. `after` is the latest race or fault. */
export type RestartLine = { readonly reason: string; readonly after?: number | undefined };

/** The response to one read. It has a placeholder such as `‹edit.title›` for each value of the trial, and no items of other trials. */
export type Observation = {
  readonly status?: number | undefined;
  readonly body?: unknown;
  /** `errorIf` matches it. */
  readonly isError?: true;
  /** The headers that `errorIf` used for that match. */
  readonly errorHeaders?: unknown;
  /** By call: whether its `expect` is true. */
  readonly checks?: Readonly<Record<string, boolean>>;
  /** The `absent` of a rejected call is true. */
  readonly isAbsent?: true;
  /** It is an invariant or the effects at a stand-in, so no `absent` applies to it. */
  readonly isStrict?: true;
  /** The request names an object or the fresh user of the trial. */
  readonly isOwn?: true;
  /** Whether its list must be complete after a fault. Absent if the file does not say. */
  readonly isRequired?: boolean | undefined;
  /** For the effects at a stand-in: the operations that declare one. */
  readonly promisedBy?: readonly string[];
  /** For the effects at a stand-in: the route says nothing about repeats. */
  readonly isCounted?: true;
  /** The route has no `value` either, so each effect is a request, named by the unique values in it. */
  readonly isUnnamed?: true;
  /** It has by how much the trial has changed the numbers that all trials share. */
  readonly isChange?: true;
  /** For the response that an actor got: the name of the same read in the snapshot. */
  readonly responseTo?: string;
  /** Why there is no usable response. */
  readonly problem?: string;
};

type Reads = Readonly<Record<string, Observation>>;

/** The line `snapshot`. It has only the reads that differ from the trial's previous snapshot. */
export type SnapshotLine = {
  readonly trial: number;
  /** Whether `drained` held after the trial, or `timeouts.drain` has passed. */
  readonly isSettled: boolean;
  readonly reads: Reads;
  readonly followUp?: FollowUp;
};

/** A trial with its latest snapshot. It began after `sentAtMs`. `seenAtMs` says for each read when its response last changed. */
export type Trial = TrialLine &
  Omit<SnapshotLine, "trial"> & {
    readonly sentAtMs: number;
    readonly seenAtMs: Readonly<Record<string, number>>;
    /** The last trial that killed a service between this one and its snapshot. */
    readonly laterKill?: number;
    /** It was sent as a control, but the background work of its first request has undone the second. */
    readonly isUndone?: true;
  };

/** The read that stands for what the acknowledged call of a sweep returned. */
export const resultRead = "the result";

/** The name of a read starts with this if it stands for the response that an actor got. */
export const responsePrefix = "the response";

/** What a trial tests. `--only` accepts this name. */
export function causeOf({ fault, pair }: TrialLine): string {
  return fault ?? pair;
}

export function roleOf({ roles }: PlannedPair, slot: number): Role {
  return roles?.[slot] ?? "write";
}

/** The actors that are operations of the system file, and change data. */
export function writesOf(pair: PlannedPair): string[] {
  return pair.operations.filter((_, slot) => roleOf(pair, slot) === "write");
}

/** The second of two equal actors has a number, as in `like#2`. */
export function actorName({ operations }: PlannedPair, slot: number): string {
  return slot === 1 && operations[0] === operations[1]
    ? `${operations[1]}#2`
    : `${operations[slot]}`;
}

/** Faults of one family reach the same error handler, or the same lack of one. */
export function familyOf({ caller, callee, how }: PlannedFault): string {
  return `${caller}:${callee}:${/^(reset|close)/.test(how) ? "connection" : how}`;
}

export function placeholder(name: string): string {
  return `‹${name}›`;
}

export function placeholdersIn(text: string): string[] {
  return text.match(/‹[^‹›]+›/g) ?? [];
}

export function hasFailed({ problem, status = 200 }: Observation): boolean {
  return problem !== undefined || status >= 500;
}
