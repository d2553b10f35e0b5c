import type { Op } from "porcupine-ts";
import {
  type CheckedValues,
  type LineReader,
  lineReader,
  type RoleReport,
  type Stretch,
} from "porcupine-ts/internal";
import type { CommandCheck, CommandOutcome } from "../../../cluster/interfaces/command-checks.ts";
import type { EffectRoute } from "../../../cluster/interfaces/stand-ins.ts";
import type { SuiteRound } from "../../../cluster/interfaces/suite.ts";
import type { FaultValues } from "../../../nemesis/verdict/fault-records.ts";

/** The value of every line of a run's history that does not come from a client, by its `f`. `nemesisLine` writes them. */
export type RunValues = FaultValues &
  Omit<CheckedValues, "drain"> & {
    readonly preflight: WrongData;
    /** A role and a term that a ready node has reported twice in a row. */
    readonly term: RoleReport & { readonly term: number };
    readonly "warm-up": ServedLine;
    readonly rate: RateLine;
    readonly recovered: ServedLine;
    readonly suite: RoundLine;
    readonly drain: DrainLine;
    /** See `PodControl.emptied`. */
    readonly emptied: { readonly node: string; readonly paths: readonly string[] };
    readonly availability: EndOfRun;
    readonly "last-write": LastWrites & Pick<ServedLine, "withinMs" | "excuse">;
  };

export const runLines: LineReader<RunValues> = lineReader();

/** What the preflight check found, and each request with its response up to then. */
export type WrongData = { readonly problem: string; readonly requests: readonly string[] };

/** The end of the measurement of `fitRate`. Without `perSecond`, the load stays as it is. */
export type RateLine = {
  readonly perSecond?: number;
  readonly bottleneck?: {
    readonly of: "requests" | "workers" | "replicas";
    readonly perSecond: number;
  };
};

/** Whether each entry node served its operations, in the warm-up or after the last heal. */
export type ServedLine = {
  readonly withinMs: number;
  readonly unserved: readonly Demand[];
  /** Set if only reads were sent. */
  readonly isOfReads?: true;
  /** The clients use existing accounts, which the application may lock. */
  readonly hasFixedAccounts?: true | undefined;
  /** With fixed accounts: the history has the field `accessError`, which earlier releases did not write. */
  readonly hasAccessErrors?: true | undefined;
  readonly excuse?: string | undefined;
};

/** The end of one execution of a suite. `failure` completes a sentence whose subject is the round. */
export type RoundLine = Pick<SuiteRound, "number" | "stage"> & {
  readonly ms: number;
  readonly requests: number;
  readonly failure?: string | undefined;
  /** In the warm-up: the errors of its requests, which later rounds may also get. */
  readonly errors?: readonly string[];
  readonly isInterrupted?: true | undefined;
};

/** Whether the system served requests at the end of a run that owes service. */
export type EndOfRun = {
  /** When the load had ended and every fault was healed, in nanoseconds. */
  readonly healedAt: number;
  readonly withinMs: number;
  /** Whether the workload's operations were served after that. Null: the `liveness` check covers this, or none was sent. */
  readonly isServing: boolean | null;
  /** Present if other requests were served, but no write of this shard, or of any. `last` is the index of the last one. */
  readonly unwritten?: { readonly shard: string | undefined; readonly last: number | undefined };
  /** The wait for the replicas left the clients too little of the limit to send writes. */
  readonly heldWrites?: true;
  /** In real time: the wait for service, if it failed. */
  readonly wait?: Stretch;
  /** Null: the workload has no final reads. */
  readonly reads: FinalReadsOutcome | null;
};

/** The outcome of one more write to each object that a fault interrupted. The history has no other line of these writes. */
export type LastWrites = {
  /** The number of objects that served a write. */
  readonly served: number;
  /** The others, with their last attempt. */
  readonly stuck: readonly {
    readonly object: string;
    readonly f: string;
    readonly error: string;
  }[];
  /** If some are stuck: whether another object served a write afterwards. */
  readonly servesOthers: boolean;
};

export type CommandRecord = Pick<CommandCheck, "name" | "place" | "expect"> &
  CommandOutcome & { readonly node: string };

/** With the last outcome of each command in each of its nodes. */
export type DrainLine = {
  readonly drained: readonly CommandRecord[];
  readonly invariants: readonly CommandRecord[];
  readonly effects?: readonly EffectsRecord[] | undefined;
} & CheckedValues["drain"];

/** What one route of a stand-in did, compared with what the calls declare. */
export type EffectsRecord = Omit<EffectRoute, "declaredBy" | "mayRepeat"> & {
  readonly isDeclared: boolean;
  /** The numbers of values that took effect, and that acknowledged calls declare. */
  readonly values: number;
  readonly owed: number;
  readonly repeated: WrongEffects;
  readonly missing: WrongEffects;
  /** The calls of further missing effects, which a lost session may explain. */
  readonly undecidedCalls?: readonly number[];
  /** A value that several acknowledged calls declare. */
  readonly shared?: string;
  /** A lost session may explain every missing effect. */
  readonly acceptsLostSession?: true;
  /** Why the comparison is incomplete. */
  readonly problem?: string;
};

/** `calls` are the indexes of the invocations that declare the value. */
type WrongEffects = {
  readonly total: number;
  readonly examples: readonly { value: string; count: number; calls: readonly number[] }[];
};

export type FinalReadsOutcome = {
  /** The number of final reads, and how many of them never succeeded. */
  readonly total: number;
  readonly failed: number;
  /** In real time: the wait after which the failed reads were given up. */
  readonly wait?: Stretch;
  /** How many reads of a queue, a partition or a watch were given up before its end. Absent if there were none. */
  readonly undrained?: number;
  /** Client groups that have a check of their own, and could not repeat the final reads for it. */
  readonly unreadBy?: readonly string[];
};

/** One operation at one node. The errors are from the latest attempt. */
export type Demand = {
  readonly f: string;
  readonly node: string;
  isServed: boolean;
  error?: string | undefined;
  accessError?: Op["accessError"];
};
