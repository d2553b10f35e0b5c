import type { Accounting, Anomaly, CheckPart, CheckPlot, Progress, Verdict } from "porcupine-ts";
import type { ApplicationResult, Attribution } from "./application-result.ts";
import type { SettledClaim } from "./claims/claim.ts";
import type { AnomalyClass } from "./explanation/anomaly-classes.ts";

// `npm run schemas` turns these types and their doc comments into result.schema.json, which validates every stored run. A new
// field must be optional, or the runs of earlier versions no longer open.

/**
 * @asType integer
 * @minimum 0
 */
type Count = number;

/** @minimum 0 */
type Duration = number;

/** One direction between two nodes. */
export type LinkResult = { readonly from: string; readonly to: string };

/** The outcome of one injection of a fault. */
export type FaultResult = {
  /** The kind and a number, unique within the run. */
  readonly id: string;
  readonly fault: string;
  readonly targets: readonly string[];
  /** The parameters that were chosen for this injection. They depend on the kind. */
  readonly detail: Readonly<Record<string, unknown>>;
  // The part of `Effect` in nemesis/effect.ts that reports use. They may not import the nemesis.
  /** The affected nodes and links. */
  readonly effect?: {
    readonly impaired?: readonly string[];
    readonly excused?: readonly string[];
    readonly degraded?: readonly LinkResult[];
    readonly down?: readonly string[];
    readonly paused?: readonly string[];
    readonly away?: readonly string[];
    readonly joined?: readonly string[];
    readonly cut?: readonly LinkResult[];
    readonly slow?: readonly LinkResult[];
    readonly lossy?: readonly LinkResult[];
    readonly reset?: readonly LinkResult[];
    readonly late?: readonly LinkResult[];
    readonly lateRequests?: readonly string[];
    readonly disks?: readonly string[];
    readonly retired?: readonly string[];
    readonly forgets?: readonly string[];
    readonly damaged?: readonly string[];
    readonly stalled?: readonly string[];
    readonly throttled?: readonly string[];
    readonly memoryLimited?: readonly string[];
    readonly upgraded?: readonly string[];
    readonly skewed?: readonly {
      readonly node: string;
      readonly setting: { readonly offsetMs: number; readonly rate: number };
    }[];
  };
  /** The fault's own words: `shape` follows its name in a label, and `clause` says what happened to a target. `participle` is what follows `was` in it. */
  readonly display?: {
    readonly name?: string;
    readonly shape?: string;
    readonly clause?: string;
    readonly participle?: string;
    /** How a target that is down was stopped. */
    readonly stop?: string;
  };
  /** The situation that the fault is a part of. */
  readonly situation?: string;
  /** The leader when the targets were chosen, if known. */
  readonly leader?: string;
  /** Present if the cluster has several leaders: the shards and roles that the targets led at the injection. */
  readonly leads?: readonly { readonly shard?: string; readonly group?: string }[];
  /** Nanoseconds since the run began, or null if it did not happen. */
  readonly injectedAt: number | null;
  readonly healedAt: number | null;
  /** For a crash at a file operation: when the targets were down. The wait for the operation began at `injectedAt`. */
  readonly stoppedAt?: number;
  /** Present if the fault was in full effect for much less time than planned, because it started late or the load ended. */
  readonly shortened?: { readonly plannedMs: Duration; readonly heldMs: Duration };
  /** Whether a probe saw the effect. Null if the fault was not verified. */
  readonly effective: boolean | null;
  /** What the probes saw before, during and after the fault. */
  readonly evidence: string;
  /** For a power loss of real disks: the unsynced writes of this many milliseconds were discarded, by node. */
  readonly unsyncedLostMs?: Readonly<Record<string, Duration>>;
  /** For bit rot on real disks: where it was. `file` is relative to the data directory. */
  readonly flippedBits?: readonly {
    readonly node: string;
    readonly file: string;
    readonly offset: number;
  }[];
  /** For `trace-io`: how often each node performed each file operation. */
  readonly fileOperations?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** The event that the injection reacted to. `delayMs` is the time from the event to the start of the injection. */
  readonly trigger?: {
    readonly event: string;
    readonly node: string | null;
    readonly line?: string;
    /** The kind of protocol event that fired the trigger. */
    readonly kind?: string;
    readonly delayMs: number;
  };
  /** Why the fault was not injected. Null if it was. */
  readonly skipped: string | null;
  /** Present if the load had no time for the fault: the load ended first, or another fault was still active. */
  readonly skipCode?: "too-late" | "another-active";
};

/** An assertion inside the system under test, and what a run saw of it. */
export type AssertionResult = {
  readonly kind: "always" | "always-or-unreachable" | "sometimes" | "reachable" | "unreachable";
  readonly message: string;
  /** `file:line`. Empty if it is unknown. */
  readonly location: string;
  /** `untested`: a `sometimes` was never true, or an `always` or `reachable` was never reached. */
  readonly status: "failed" | "untested" | "passed";
};

export type CheckerResult = {
  readonly checker: string;
  readonly verdict: Verdict;
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  /** Absent if the check does not examine operations, and in older files. */
  readonly accounting?: Accounting;
  /** For each part of the check, the number of operations or keys that show it. */
  readonly witnesses?: Readonly<Record<string, number>>;
  /** The parts that `witnesses` counts. Each is a claim of the run. */
  readonly parts?: readonly CheckPart[];
  /** If `summary` ends with what the `parts` lack: the summary without that. */
  readonly bareSummary?: string;
  /** The class of the first anomaly, which names the finding. Absent without an anomaly, and in older files. */
  readonly class?: AnomalyClass;
  /** For a failed check of an application: the suspect edge or service, and the failed calls. */
  readonly attribution?: Attribution;
  /** For a system that is tested over HTTP or TCP: the responses to the operations of the anomalies. */
  readonly responses?: readonly KeptResponse[];
  /** For an `unknown` verdict caused by a limit: how far the check got, and what was still open. */
  readonly progress?: Progress;
  /** Quantities over time, such as the lag of consumers. */
  readonly plots?: readonly CheckPlot[];
  /** For the `assertions` check: all assertions that the run saw, with the failed ones first. */
  readonly assertions?: readonly AssertionResult[];
  readonly stats?: Readonly<Record<string, unknown>>;
  readonly tookMs: Duration;
};

/** What became of the acknowledged writes in the checked part of a run. A transaction counts once, and a dequeue is a read. */
export type WriteAccounting = {
  /** A read returned the value. */
  readonly confirmed: Count;
  /** Another write replaced the value before a read returned it. */
  readonly overwritten: Count;
  /** No read of the key succeeded afterwards, so a loss could not show. */
  readonly neverRead: Count;
  /** Later responses do not identify the write, as with a sum or a lock, or they lack it. */
  readonly undetermined: Count;
};

/** A period in which clients asked for writes, or for reads, and none was served. Times are nanoseconds. */
export type LongestOutage = {
  readonly of: "writes" | "reads";
  /** Absent for the whole system. */
  readonly shard?: string;
  readonly fromNs: number;
  readonly toNs: number;
  /** Present if it spans a phase without such requests: its length without that phase. */
  readonly askedNs?: number;
  /** The id of the overlapping fault that began closest to the start, or `liveness` if that check kept some nodes out. */
  readonly fault?: string;
  /** Set if no later request was served. */
  readonly unended?: boolean;
  /** Present if service was owed for longer than the limit of the `recovery` check. */
  readonly overLimit?: { readonly owedMs: number; readonly limitMs: number };
  /** For an outage over the limit: what each node had last reported about the leader, halfway through. */
  readonly roles?: readonly NodeReport[];
};

/** A response to the `leader` request. The role `unknown` means that the node did not respond. */
export type NodeReport = {
  readonly node: string;
  readonly role: string;
  readonly term: number | null;
};

/** What a run put the system through. */
export type Exercised = {
  /** Present for an application: its call graph, and the faults of each service and edge. */
  readonly application?: ApplicationResult;
  /** How the leader is known: nodes report it, only one accepts writes, several accept writes, or not at all. */
  readonly leader: "reported" | "inferred" | "several" | "unknown";
  /** Another node became the leader and acknowledged a write at `at`, nanoseconds. Empty if no leader is known. */
  readonly failovers: readonly {
    readonly from: string;
    readonly to: string;
    readonly at: number;
    /** The shard, or the role with its own leader, in which the failover happened. */
    readonly shard?: string;
    readonly group?: string;
  }[];
  /** Present if several nodes of the healthy cluster claimed to lead, and named no shards: those nodes. */
  readonly claimants?: readonly string[];
  /** Present if the nodes reported shards, but the shard of some writes is unknown. */
  readonly shardsUnknown?: true;
  /** The shards without a failover, because they served no writes, disappeared, or exceeded `shards.failovers`. */
  readonly shardsLeftOut?: {
    readonly idle: readonly string[];
    readonly gone: readonly string[];
    readonly overLimit: readonly string[];
  };
  /** Present if the run was too short to wait for a failover: the minimum duration. */
  readonly failoverNeedsMs?: Count;
  /** How often a node was stopped and came back, and how often all nodes were at once. */
  readonly restarts: Count;
  readonly fullRestarts: Count;
  readonly skipped: readonly { readonly fault: string; readonly reason: string }[];
  /** The longest outage of writes and of reads, in each shard and in the whole system, longest first. */
  readonly outages?: readonly LongestOutage[];
  /** The nodes that never responded again after a fault had damaged or removed their files. That is not a violation. */
  readonly stayedDown?: readonly string[];
  /** Present if a real cluster had no effective power loss: why, and how to test durability. */
  readonly durabilityNotTested?: string;
  /** Present if the live check proved an anomaly at `atNs` and stopped the run. `notTested` has the kind of each remaining fault. */
  readonly stoppedEarly?: { readonly atNs: Count; readonly notTested: readonly string[] };
};

/** The values of `--context`, `--allow` and `--agent-image`. */
export type ClusterAccess = {
  readonly context: string;
  readonly allow: readonly string[];
  readonly agentImage?: string | undefined;
};

/** The contents of `result.json`. The file is written last and atomically, so a folder that has it holds a finished run. */
export type RunResult = {
  /** The version of this format. */
  readonly whitewater: 1;
  /** The name of the run. Identical simulated runs have the same name. */
  readonly run: string;
  readonly verdict: Verdict;
  /** The one-line summary. */
  readonly sentence: string;
  readonly workload: string;
  readonly subject: string;
  readonly driver: "docker" | "process" | "sim" | "running" | "kubernetes";
  /** Present on Kubernetes, for the commands that reports print. It grants nothing to a later run. */
  readonly access?: ClusterAccess;
  readonly nodes: readonly string[];
  /** The nodes of each role and of each zone, if the system declares them. */
  readonly roles?: Readonly<Record<string, readonly string[]>>;
  readonly zones?: Readonly<Record<string, readonly string[]>>;
  /** The system's options, including all defaults. */
  readonly options: Readonly<Record<string, number | boolean>>;
  readonly seed: Count;
  /** The value of each dimension, if the system file has `variants`. */
  readonly variant?: Readonly<Record<string, string>>;
  /** The id of the planted bug. Null for the correct build. */
  readonly bug: string | null;
  /** ISO 8601. */
  readonly startedAt: string;
  /** On a real cluster, it includes building the images and starting the nodes. */
  readonly durationMs: Duration;
  /** From the start of the load to the end of the final reads. Absent in older files, in the simulator, and if no load ran. */
  readonly loadMs?: Duration;
  /** When the warm-up ended. The times in the run's workload and schedule count from then. */
  readonly warmUpMs?: Duration;
  /** Present if the warm-up measured what the system sustains. */
  readonly fittedRate?: FittedRate;
  /** The command that reproduces the run. */
  readonly repeat: string;
  readonly operations: { readonly ok: Count; readonly fail: Count; readonly info: Count };
  /** Absent in older files, and for the runs of a sweep. */
  readonly writes?: WriteAccounting;
  /** Arrivals that the open loop could not start because all clients were busy. */
  readonly droppedArrivals: Count;
  /** All arrivals that the rate called for. Absent in the closed loop and in older files. */
  readonly arrivals?: Count;
  readonly faults: readonly FaultResult[];
  /** Absent in older files. */
  readonly exercised?: Exercised;
  /** What the run should show, and what it showed. They decide the verdict. Absent in older files. */
  readonly claims?: readonly SettledClaim[];
  /** The reasons why the run is vacuous, one sentence each. Empty if it is not vacuous. */
  readonly vacuous: readonly string[];
  /** Faults that the driver does not support and `--skip-unsupported` left out. */
  readonly skippedFaults: readonly string[];
  /** Faults left out because the system does not claim to survive them. Absent if there are none. */
  readonly unpromisedFaults?: readonly string[];
  /** What the verdict might seem to cover but does not, such as an unfinished lab. Absent if there is nothing. */
  readonly notJudged?: readonly string[];
  /**
   * Present if a node forgot acknowledged data: the time from which the history was not checked. Null if all of it was, because
   * the system promises to survive that.
   */
  readonly checkedUntilNs?: number | null;
  readonly checks: readonly CheckerResult[];
  /** Environment failures during the run, such as effects that outlasted their heal or nodes that the host killed. */
  readonly environment: readonly string[];
  readonly interrupted: boolean;
  /** Present if the machine was short of CPU during the load. */
  readonly overload?: CpuShortage & {
    /** How much longer than planned the load ran, in order to reach the minimum of evidence. */
    readonly extendedMs?: Duration;
    /** Whether the overload explains a `vacuous` or `unknown` verdict. */
    readonly isCause: boolean;
  };
  /** The maximum offset between the nodes' times and the history's. Absent if both use the same clock. */
  readonly clockErrorNs?: Count;
  /** Facts about the environment, such as the Git commit, image digest, kernel, versions and event-loop delay. */
  readonly provenance: Readonly<Record<string, string>>;
  /** The temporary volumes that replaced pods have lost, and that Whitewater took for scratch space. */
  readonly emptied?: readonly { readonly node: string; readonly paths: readonly string[] }[];
};

/** How short of CPU a machine was. The percentages are shares of the time. */
export type CpuShortage = {
  /** At least one task waited for a core. Absent if the kernel does not report it. */
  readonly pressurePercent?: Count;
  /** The hypervisor ran other guests. */
  readonly stealPercent: Count;
  /** The mean delay of Whitewater's timers. */
  readonly lagMs: Count;
  /** Whitewater or a node had almost no CPU. */
  readonly stalledPercent: Count;
};

/** One trace line of a node; `mono` is nanoseconds since the run began. */
export type TraceLine = {
  readonly mono: number;
  readonly kind: string;
  readonly term?: number;
  readonly [field: string]: unknown;
};

/** The rate that a warm-up chose. */
export type FittedRate = {
  /** Operations per second. Absent if the load stayed as it was. */
  readonly perSecond?: number;
  /** What could not follow the load, and how many operations per second it sustained. */
  readonly bottleneck?: {
    readonly of: "requests" | "workers" | "replicas";
    readonly perSecond: number;
  };
};

export type KeptResponse = {
  /** The history index of the invocation. */
  readonly operation: number;
  /** The status and the body, masked and cut at 4,000 characters, or why there was no response. */
  readonly text: string;
  /** Absent for a command, and in results of earlier versions. */
  readonly request?: SentRequest;
  /** Whether Whitewater made this read on its own, to learn the version that the store expects in a write. */
  readonly isOwnRead?: true;
};

/** A request as it was sent, masked. It names the node by its address inside the cluster. */
export type SentRequest =
  | { readonly address: string; readonly line: string }
  | {
      readonly method: string;
      readonly url: string;
      readonly headers: Readonly<Record<string, string>>;
      readonly body: string | null;
      /** Whether the body was too long to keep whole. */
      readonly isCut?: true;
    };
