import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import type { Edge } from "../../../interfaces/calls.ts";
import type { RunCheck } from "../../../interfaces/command-checks.ts";
import type { CallControl, Control } from "../../../interfaces/control.ts";
import type { Clock, NodeName } from "../../../interfaces/node-env.ts";
import type { NodeListener } from "../../../interfaces/run-events.ts";
import type { Client, System } from "../../../interfaces/system.ts";
import type { ClassifiedExit } from "../../verdict/exits/classify-exit.ts";
import type { PlanTerms } from "../../verdict/run-terms.ts";
import type { ClientsAndNemesis } from "./clients-and-nemesis.ts";

/** Asks an application for what it served in the warm-up. */
export type ServiceProbe = {
  /** Between faults: whether each entry node has served each of its operations since then. If not, it starts sending them. */
  hasServedSince(sinceNs: number): boolean;
  /** How long the idle application took to serve each operation once. */
  readonly probeMs?: number | undefined;
  /** Returns when nothing is in flight. */
  stop(): Routine;
  /** After the last heal: whether it serves everything again. `unhealed` names a fault that may still prevent that. */
  recover(unhealed: string | undefined): Routine<boolean>;
};

/** How an exploration reaches its application. Everything, including an open client, applies to the current boot. */
export type TrialAccess = {
  readonly seed: number;
  readonly openClient: (replica: number, process: number) => Client;
  readonly readLedger: CallControl["readLedger"];
  control(): Control;
  /** Replaces the cluster by a healthy one with empty data in its containers. Returns why that failed. Calls then fail until a boot succeeds. */
  bootAgain(): Routine<string | undefined>;
  /** Passes on the output of all nodes from now on. Their exits then no longer count. Absent if the run does not follow it. */
  readonly followOutput?: ((onLog: NodeListener["onLog"]) => void) | undefined;
  /** The exits of all boots so far, on the clock of the history. */
  exits(): readonly ClassifiedExit[];
  /** Call before and after each fault. `killed` are the nodes that it will kill, and the fault lasts until they have started. */
  duringFault(edge: Edge, isActive: boolean, killed?: readonly NodeName[]): void;
};

export type StagesOptions = {
  readonly actors: ClientsAndNemesis;
  readonly workload: Workload;
  readonly system: System;
  readonly terms: PlanTerms;
  readonly clock: Clock;
  /** Called at the planned end of the load. It may run more load before it calls back. */
  readonly extendLoad?: (done: () => void) => void;
  /** Called when the load has ended, before the faults are healed. */
  readonly onLoadEnd?: () => void;
  /** The second phase of a run: the healed nodes must serve requests. */
  readonly demandLiveness: (done: () => void) => void;
  readonly runCheck?: RunCheck | undefined;
  /** Whether the workload's checks accept the history so far, and no service has crashed. */
  readonly checkWarmUp?: (done: (hasPassed: boolean) => void) => void;
  /** After the last heal: whether a service is down for good. That is a finding already, and nothing waits for the service. */
  readonly isGone?: (node: NodeName) => boolean;
  /** Whether the run is ending early. */
  readonly isOver: () => boolean;
  /** Null if progress is not displayed. */
  readonly onProgress: ((line: string) => void) | null;
};
