import type { HistoryHeader, Op } from "porcupine-ts";
import type { Fault } from "../../nemesis/fault.ts";
import type { FaultRecord } from "../../nemesis/verdict/fault-records.ts";
import type { RoleTurns } from "../../reports/campaign/coverage.ts";
import type { HistoryFigures } from "../../reports/campaign/history-figures.ts";
import type { CheckerResult, RunResult } from "../../reports/result.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { Capability, Driver, KeptNode } from "../interfaces/control.ts";
import type { ProcessExit } from "../interfaces/exits.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { BugInfo, Subject } from "../interfaces/subject.ts";
import type { Judged } from "./verdict/judged.ts";

/** One run, everything resolved. */
export type RunRequest = {
  readonly run: string;
  readonly workload: Workload;
  /** The model that the clients speak. */
  readonly model: string;
  readonly subject: Subject;
  readonly driver: AnyDriver;
  readonly needs: ReadonlySet<Capability>;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly seed: number;
  readonly bug: BugInfo | null;
  /** Absolute, exists, empty. */
  readonly runDir: string;
  readonly repeat: string;
  /** Kinds of fault that were asked for and left out. */
  readonly skippedFaults: readonly string[];
  /** Whether the cluster is left running at the end; `failed`: only when something was found. */
  readonly keep: Keep;
  /** The first Ctrl-C: end early, in order. */
  readonly soft: AbortSignal;
  /** The second one: clean up, nothing else. */
  readonly hard: AbortSignal;
  readonly onProgress: (line: string) => void;
  /** What the clients' answers show already while they come in, one line each. */
  readonly onViolation: (line: string) => void;
  /** The cluster was left running, and this is how its nodes are reached. */
  readonly onKept?: (nodes: readonly KeptNode[]) => void;
  /** What else of the subject has ended by itself, beside its nodes: asked when logs are collected. */
  readonly findExits?: (runDir: string, ops: readonly Op[]) => Promise<readonly ProcessExit[]>;
  /** What a verdict might be taken to speak of, and does not: a clause each. */
  readonly notJudged?: readonly string[];
};

export type Keep = "never" | "failed" | "always";

/** What became of a run before it is judged. */
export type Driven = {
  readonly load: Load;
  readonly provenance: Readonly<Record<string, string>>;
  /** How long it took in its own time; absent: in ours. */
  readonly durationMs?: number;
  /** Verdicts that were reached already; absent: history and traces are still to be checked. */
  readonly checks?: readonly CheckerResult[];
  /** When the traces were collected, nanoseconds of the run. */
  readonly collectedNs?: number;
  /** When the load began, nanoseconds from when the cluster was asked to boot; absent: times count from the load. */
  readonly loadNs?: number;
  /** Time 0 of the run by the wall clock, milliseconds since 1970; absent: no load began. */
  readonly loadAtMs?: number;
  /** How far the nodes' times may be off from the history's, nanoseconds; absent: not at all. */
  readonly clockErrorNs?: number;
  /** Resolves once the cluster is removed, or kept for what was found, with what went wrong; called in any case. */
  readonly release?: (isFound: boolean) => Promise<readonly string[]>;
};

/** A driver that plays the whole run by itself, in virtual time. */
export type Simulator = Pick<Driver, "name" | "capabilities" | "missing"> & {
  /** Writes `history.jsonl`, `trace/` and `logs/` into the run's folder. */
  drive(request: RunRequest): Promise<Driven>;
  /** Begins a thread that plays runs one after the other; what is being played is given up once `hard` is aborted. */
  openThread(hard: AbortSignal): SimulatorThread;
};

export type SimulatorThread = Pick<Simulator, "drive"> & {
  /** Plays a run and writes nothing. One at a time. Rejects with what the thread throws, and with `E_INTERRUPTED` soon after `soft` is aborted. */
  play(
    run: Pick<RunRequest, "workload" | "bug" | "seed"> & { readonly soft?: AbortSignal },
  ): Promise<UnwrittenRun>;
  close(): void;
};

/** A run that left no files: what is known of it, as plain JSON. */
export type UnwrittenRun = Pick<RunResult, "nodes" | "durationMs" | "provenance"> & {
  readonly judged: Judged;
  readonly figures: HistoryFigures;
  readonly turns: RoleTurns;
};

export type AnyDriver = Driver | Simulator;

/** What the load phase leaves, read back from the history on disk. */
export type Load = {
  readonly ops: readonly Op[];
  readonly records: readonly FaultRecord[];
  readonly nodes: readonly NodeName[];
  /** The faults as they went: text of `schedule.yaml`. */
  readonly schedule: string;
  readonly droppedArrivals: number;
  /** Exits of processes that no fault asked for. */
  readonly exits: readonly ProcessExit[];
  /** Figures about this machine, for provenance. */
  readonly machine: Readonly<Record<string, string>>;
};

export function headerOf(request: RunRequest): HistoryHeader {
  return {
    whitewater: 1,
    run: request.run,
    seed: request.seed,
    subject: request.subject.name,
    model: request.model,
  };
}
