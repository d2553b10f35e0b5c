import { isObject } from "../base/json.ts";
import type { LookupsLine } from "../checkers/application/evidence/lookups.ts";
import type { StartLine, StartWritesLine } from "../checkers/application/evidence/start-lines.ts";
import type { ExploredLine } from "../trials/explored-line.ts";
import type {
  CallSiteLine,
  ExplorationLine,
  OutageLine,
  RestartLine,
  SnapshotLine,
  SweepLine,
  TrialLine,
} from "../trials/lines.ts";
import type { Op } from "./history.ts";
import { perHistory } from "./per-history.ts";

/**
 * The value of each nemesis line, by its `f`, as far as checkers and reports read it. Whitewater extends this map, so the compiler
 * checks the lines that it writes against these fields.
 */
export type CheckedValues = {
  readonly inject: { readonly id: string; readonly groups?: unknown };
  readonly healed: { readonly id: string; readonly error?: string };
  readonly judge: { readonly id: string; readonly healed: boolean | null };
  /** Whether all groups have their quorums from now on. They have at the start. */
  readonly quorum: { readonly majority: boolean };
  /** CPU time lost by the orchestrator, or by a node in the last second. */
  readonly stall: { readonly ms: number; readonly node?: string };
  /** The run cannot measure the stalls of some node, so a missed time limit proves nothing. */
  readonly "unseen-stalls": { readonly reason: string };
  readonly role: RoleReport;
  /** The phase that starts, or null after the last. `timedOut` names the previous one, if its time limit ended it. */
  readonly phase: { readonly name: string | null; readonly timedOut?: string };
  /** A process joins a group of clients. */
  readonly group: { readonly name: string; readonly process: number; readonly node: unknown };
  /** The workload's `duration` and the times of its schedule count from this line. */
  readonly "warm-up": { readonly hasPassed: boolean };
  readonly lookups: LookupsLine;
  readonly exploration: ExplorationLine;
  readonly trial: TrialLine;
  readonly snapshot: SnapshotLine;
  readonly sweep: SweepLine;
  readonly outage: OutageLine;
  readonly "service-restart": RestartLine;
  readonly "call-site": CallSiteLine;
  readonly explored: ExploredLine;
  readonly "start-writes": StartWritesLine;
  readonly "start-trial": StartLine;
  readonly round: Partial<Round>;
  readonly "last-round": EndOfRounds;
  readonly drain: {
    readonly stage: "warm-up" | "end";
    readonly outcome: "drained" | "progressing" | "stuck";
    readonly limitMs: number;
    /** Why a system without progress does not count as stuck. */
    readonly excuse?: string | undefined;
    /** Present if the backlog was still shrinking when the wait ended. */
    readonly isBehind?: true;
    /** The last outcomes of the commands that show pending work. */
    readonly drained?: readonly { readonly output?: string | undefined; readonly expect: string }[];
  };
  readonly liveness: {
    readonly core: readonly string[];
    readonly others: string | null;
    readonly heal?: "majority";
    readonly idleMs?: number | null;
    readonly writtenMs: number | null;
    readonly caughtUpMs: number | null;
    readonly tookMs: number;
    readonly missing: string | null;
    readonly compared?: false;
    /** Describes how `leader` stopped leading `term`. */
    readonly deposed: string | null;
    readonly leader?: string;
    readonly term?: number | undefined;
  };
};

/** A union that a test of `f` narrows. */
export type NamedLine<Values, Name extends keyof Values = keyof Values> = {
  [F in Name]: { readonly f: F; readonly value: Values[F] };
}[Name];

type Line = Pick<Op, "process" | "f" | "value">;

export type LineReader<Values> = {
  /** Undefined for the line of a client. */
  read<Read extends Line>(op: Read): (Omit<Read, "f" | "value"> & NamedLine<Values>) | undefined;
  /** All nemesis lines with this `f`. */
  named<Name extends keyof Values>(ops: readonly Op[], f: Name): LineOf<Values, Name>[];
};

export type LineOf<Values, Name extends keyof Values> = Omit<Op, "value"> & {
  readonly value: Values[Name];
};

const nemesisLinesIn = perHistory((ops) => ops.filter(({ process }) => process === "nemesis"));

/** A value is always an object, but other tools' histories and older runs may lack any of its fields. */
export function lineReader<Values>(): LineReader<Values> {
  const typed = (op: Line) => (isObject(op.value) ? op : { ...op, value: {} }) as never;
  return {
    read: (op) => (op.process === "nemesis" ? typed(op) : undefined),
    named: (ops, f) =>
      nemesisLinesIn(ops)
        .filter((op) => op.f === f)
        .map(typed),
  };
}

export const checkedLines: LineReader<CheckedValues> = lineReader();

/** The value of the nemesis line `round`, which ends one round of reads through every node. */
export type Round = {
  /** The node that each process of the round sent its reads to. */
  readonly readers: Readonly<Record<number, string>>;
};

/** The value of the nemesis line `last-round`: the run has stopped waiting for the replicas. */
export type EndOfRounds = {
  /** When the load had ended and all faults were healed, in nanoseconds. */
  readonly healedAt: number;
  readonly withinMs: number;
  /** Why the system is not to blame if its replicas lag, as a clause. */
  readonly excuse?: string;
  /** Present if the replicas were still catching up when the wait ended. */
  readonly isBehind?: true;
};

/** The value of a history line `role`, written when a node reports another role or term in an electorate than before. */
export type RoleReport = Electorate & {
  readonly node: string;
  /** `unknown`: the node stopped responding to status requests. `none`: it no longer belongs to the shard. */
  readonly role: "leader" | "follower" | "unknown" | "none";
  readonly term?: number;
};

/**
 * The nodes that have one leader among them: a shard, or the nodes of a role that has its own `leader` request (`group`). With
 * neither field, it is the rest of the cluster.
 */
export type Electorate = { readonly shard?: string; readonly group?: string };
