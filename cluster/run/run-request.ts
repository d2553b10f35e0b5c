import type { HistoryHeader, Op } from "porcupine-ts";
import type { Shortened } from "../../nemesis/actor/injector.ts";
import type { Fault } from "../../nemesis/fault.ts";
import { type FaultRecord, faultRecords } from "../../nemesis/verdict/fault-records.ts";
import type { Attribution } from "../../reports/application-result.ts";
import type { CheckerResult, CpuShortage, FaultResult } from "../../reports/result.ts";
import type { Generator } from "../../workloads/src/clients/generator.ts";
import type { Workload } from "../../workloads/src/workload.ts";
import type { Capability, Cluster, Driver, KeptNode } from "../interfaces/control.ts";
import type { ProcessExit } from "../interfaces/exits.ts";
import type { ClientEnv, NodeName, RawResponse } from "../interfaces/node-env.ts";
import { suiteMethods } from "../interfaces/suite.ts";
import type { BugInfo, System } from "../interfaces/system.ts";
import type { SimOptions, SimSummary } from "./execute/sim-summary.ts";
import type { ClassifiedExit } from "./verdict/exits/classify-exit.ts";
import type { PlanTerms } from "./verdict/run-terms.ts";

/** A fully resolved run. */
export type RunRequest = {
  readonly run: string;
  readonly workload: Workload;
  /** The model that the clients implement. */
  readonly model: string;
  readonly system: System;
  readonly driver: AnyDriver;
  /** What the system promises and what the run requires, such as the time to recover. */
  readonly terms: PlanTerms;
  readonly needs: ReadonlySet<Capability>;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly seed: number;
  readonly bug: BugInfo | null;
  /** The absolute path of an existing, empty folder. */
  readonly runDir: string;
  /** The shell command that reproduces the run. */
  readonly repeat: string;
  /** For `explore`: the command that tries these pairs again. */
  readonly repeatPairs?: (names: readonly string[]) => string;
  /** For any other run of a file that `explore` accepts: the command that looks for the call behind a finding. */
  readonly exploreCommand?:
    | ((found: Attribution, faults: readonly FaultResult[]) => string | undefined)
    | undefined;
  /** A campaign shows one command for all findings of a run, so it must try more than the worst pair. */
  readonly repeatsAllFindings?: boolean;
  /** Whether the load keeps its length on an overloaded machine. */
  readonly isDurationFixed?: boolean;
  /** Fault kinds that were requested but skipped. */
  readonly skippedFaults: readonly string[];
  /** Why each of them was skipped. */
  readonly skipReasons?: Readonly<Record<string, string>>;
  /** Whether the cluster is left running at the end. `failed`: only if the run found something. */
  readonly keep: Keep;
  /** The first Ctrl-C: end early and shut down gracefully. */
  readonly drainSignal: AbortSignal;
  /** The second Ctrl-C: only clean up. */
  readonly abortSignal: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** Receives one line for each violation that is detected while the run is in progress. */
  readonly onViolation: (line: string) => void;
  /** Asked when the live check proves an anomaly during the load, and again after `undecided`. Absent: the run continues. */
  readonly shouldStop?: (() => boolean | "undecided") | undefined;
  /** Called when the machine has stalled a node or the clients. */
  readonly onStall?: (() => void) | undefined;
  /** Called when the cluster's work is done, and the check begins. */
  readonly onCheck?: (() => void) | undefined;
  /** Called with the nodes' addresses if the cluster is left running. */
  readonly onKept?: (nodes: readonly KeptNode[]) => void;
  /** Finds crashes of the system's processes other than its nodes. Called when logs are collected. */
  readonly findExits?: (runDir: string) => Promise<readonly ProcessExit[]>;
  /** What the verdict does not cover although a reader might assume so, one clause each. */
  readonly notJudged?: readonly string[];
};

/** The part of a run that clients and nemesis need, on any driver. */
export type RunContext = Pick<
  RunRequest,
  "workload" | "model" | "system" | "terms" | "faults" | "seed"
> & {
  readonly bug: Pick<BugInfo, "openClient"> | null;
  /** Default: the model's generator. */
  readonly generator?: Generator;
  /** Null if progress is not displayed. */
  readonly onProgress: ((line: string) => void) | null;
};

type Keep = "never" | "failed" | "always";

/** The outcome of a run before it is checked. */
export type DriverResult = {
  readonly load: Load;
  readonly provenance: Readonly<Record<string, string>>;
  /** The duration in the run's own (virtual) time. Absent: real time applies. */
  readonly durationMs?: number;
  /** Results of checks that already ran. Absent: the history and traces still need checking. */
  readonly checks?: readonly CheckerResult[];
  /** When the traces were collected, in nanoseconds of run time. */
  readonly collectedNs?: number;
  /** When the load began, in nanoseconds since the boot request. Absent: times already count from the load. */
  readonly loadNs?: number;
  /** The run's time 0 as Unix time in milliseconds. Absent: the load never began. */
  readonly loadAtMs?: number;
  /** The maximum offset between the nodes' timestamps and the history's, in nanoseconds. Default: 0. */
  readonly clockErrorNs?: number;
  /** Always called. Removes the cluster, or keeps it because of a finding, and resolves with any errors. */
  readonly release?: (isFound: boolean) => Promise<readonly string[]>;
};

/** A driver that executes the whole run itself, in virtual time. */
export type Simulator = Omit<Driver, "onThisMachine" | "unavailable" | "getImages" | "boot"> & {
  /** Writes `history.jsonl`, `trace/` and `logs/` into the run's folder. */
  drive(request: RunRequest): Promise<DriverResult>;
  /** Writes no files, and also takes a search. Rejects with `E_INTERRUPTED` soon after a signal is aborted. */
  simulate(run: SimRun, options: SimOptions): Promise<SimSummary>;
  /** Starts the thread for the next run. */
  startEarly?(): void;
};

export type Signals = Pick<RunRequest, "drainSignal" | "abortSignal">;
export type SimRun = Pick<RunRequest, "workload" | "system" | "bug" | "seed"> & Signals;

export type AnyDriver = Driver | Simulator | Omit<Simulator, "simulate">;

/** The input of the load phase on a real cluster. */
export type LoadOptions = {
  readonly request: RunRequest;
  readonly cluster: Cluster;
  readonly env: ClientEnv;
  /** When the load began, on the clock of the cluster's exits, which counts from the boot. */
  readonly loadNs: number;
};

/** The output of the load phase, read back from the history on disk. */
export type Load = {
  readonly ops: readonly Op[];
  readonly records: readonly FaultRecord[];
  readonly nodes: readonly NodeName[];
  /** The faults as they were executed: the contents of `schedule.yaml`. */
  readonly schedule: string;
  readonly shortened?: Shortened;
  readonly droppedArrivals: number;
  /** Process exits that no fault caused. */
  readonly exits: readonly ClassifiedExit[];
  /** Present if the live check stopped the load: when, and for which anomaly. */
  readonly stoppedEarly?: { readonly atNs: number; readonly anomaly: string } | undefined;
  /** The latest responses of a system that is tested over HTTP or TCP. */
  readonly responses?: readonly RawResponse[];
  /** Present in a search. */
  readonly logTemplates?: readonly string[] | undefined;
  /** When a node printed the line of a state, by the state's name. */
  readonly loggedStates?: ReadonlyMap<string, readonly number[]>;
  /** Whether the live check has proven an anomaly. */
  readonly hasLiveAnomaly?: boolean;
  /** Absent in the simulator. */
  readonly shortage?: CpuShortage | undefined;
  /** Whether the planned load was lighter for a while because of the shortage. */
  readonly hasBackedOff?: boolean;
  /** How long the rounds lasted that were added because of the shortage. */
  readonly extendedMs?: number;
  /** For each of those rounds, the number of `records` before it. */
  readonly roundStarts?: readonly number[];
  /** In an extended run, the part of the schedule that asked for each fault, by id. */
  readonly origins?: ReadonlyMap<string, unknown>;
  /** Figures about this machine, for provenance. */
  readonly machine: Readonly<Record<string, string>>;
};

/** A load of which only the history is known. */
export function loadOf(ops: readonly Op[], members: readonly NodeName[]): Load {
  const records = faultRecords(ops);
  const nodes = [...new Set([...members, ...records.flatMap(({ effect }) => effect.joined ?? [])])];
  return { ops, records, nodes, schedule: "", droppedArrivals: 0, exits: [], machine: {} };
}

export function headerOf({ run, seed, system, model }: RunRequest): HistoryHeader {
  const customOperations = system.openSuite
    ? Object.keys(suiteMethods)
    : [...system.customOperations.keys()];
  const names = customOperations.length > 0 && { customOperations };
  return { whitewater: 1, run, seed, subject: system.name, model, ...names };
}
