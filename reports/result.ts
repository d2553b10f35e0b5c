import type { Anomaly, Progress, Verdict } from "porcupine-ts";
import type { AnomalyClass } from "./explanation/anomaly-classes.ts";

/** One direction between two nodes. */
export type LinkResult = { readonly from: string; readonly to: string };

/** The outcome of one instance of a fault (the report's view of `nemesis/verdict/fault-records.ts`). */
export type FaultResult = {
  readonly id: string;
  readonly fault: string;
  readonly targets: readonly string[];
  readonly detail: Readonly<Record<string, unknown>>;
  /** The effect on the cluster (`Effect` in `nemesis/fault.ts`), which the node lanes show. */
  readonly effect?: {
    readonly down?: readonly string[];
    readonly paused?: readonly string[];
    readonly away?: readonly string[];
    readonly cut?: readonly LinkResult[];
    readonly slow?: readonly LinkResult[];
    readonly lossy?: readonly LinkResult[];
    readonly reset?: readonly LinkResult[];
    readonly disks?: readonly string[];
    readonly retired?: readonly string[];
    readonly forgets?: readonly string[];
    readonly skewed?: readonly {
      readonly node: string;
      readonly setting: { readonly offsetMs: number; readonly rate: number };
    }[];
  };
  /** The leader when the targets were chosen, if known. */
  readonly leader?: string;
  /** Nanoseconds since the run began. */
  readonly injectedAt: number | null;
  readonly healedAt: number | null;
  readonly effective: boolean | null;
  readonly evidence: string;
  readonly skipped: string | null;
};

export type CheckerResult = {
  readonly checker: string;
  readonly verdict: Verdict;
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  /** The class of the first anomaly, as on the page. Absent without an anomaly, and in older files. */
  readonly class?: AnomalyClass;
  /** For an `unknown` verdict caused by a limit: how far the check got, and what was still open. */
  readonly progress?: Progress;
  readonly stats?: Readonly<Record<string, unknown>>;
  readonly tookMs: number;
};

/** What a run put the system through. */
export type Exercised = {
  /** How the leader is known: nodes report it, only one accepts writes, several accept writes, or not at all. */
  readonly leader: "reported" | "inferred" | "several" | "unknown";
  /** Another node became the leader and acknowledged a write at `at`, nanoseconds. Empty if no leader is known. */
  readonly failovers: readonly {
    readonly from: string;
    readonly to: string;
    readonly at: number;
  }[];
  /** Present if the duration left no room to wait for a failover: the shortest duration that does. */
  readonly failoverNeedsMs?: number;
  /** How often a node was stopped and came back, and how often all nodes were at once. */
  readonly restarts: number;
  readonly fullRestarts: number;
  readonly skipped: readonly { readonly fault: string; readonly reason: string }[];
};

/** The contract between a run and everything that shows it: `result.json`. */
export type RunResult = {
  readonly whitewater: 1;
  readonly run: string;
  readonly verdict: Verdict;
  /** The one-sentence summary. */
  readonly sentence: string;
  readonly workload: string;
  readonly subject: string;
  readonly driver: string;
  readonly nodes: readonly string[];
  /** The subject's options, including all defaults. */
  readonly options: Readonly<Record<string, number | boolean>>;
  readonly seed: number;
  readonly bug: string | null;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  /** The command that repeats the run. */
  readonly repeat: string;
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Arrivals that the open loop could not start because all clients were busy. */
  readonly droppedArrivals: number;
  /** All arrivals that the rate called for. Absent in the closed loop and in older files. */
  readonly arrivals?: number;
  readonly faults: readonly FaultResult[];
  /** Absent in older files. */
  readonly exercised?: Exercised;
  /** The reasons why the run is vacuous, one sentence each. Empty if it is not vacuous. */
  readonly vacuous: readonly string[];
  /** Faults that the driver cannot do and `--skip-unsupported` left out. */
  readonly skippedFaults: readonly string[];
  /** Faults left out because the subject does not promise to survive them; absent: none. */
  readonly unpromisedFaults?: readonly string[];
  /** What the verdict might seem to cover but does not, such as an unfinished lab. Absent if there is nothing. */
  readonly notJudged?: readonly string[];
  readonly checks: readonly CheckerResult[];
  /** Environment failures during the run, such as effects that outlasted their heal or nodes that the host killed. */
  readonly environment: readonly string[];
  readonly interrupted: boolean;
  /** The maximum offset between the nodes' times and the history's. Absent if both use the same clock. */
  readonly clockErrorNs?: number;
  /** git commit, image digest, kernel, engine, node, versions, event-loop delay, CPU steal, ... */
  readonly provenance: Readonly<Record<string, string>>;
};

/** One trace line of a node; `mono` is nanoseconds since the run began. */
export type TraceLine = {
  readonly mono: number;
  readonly kind: string;
  readonly term?: number;
  readonly [field: string]: unknown;
};
