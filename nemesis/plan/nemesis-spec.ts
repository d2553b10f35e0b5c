import type { AtlasMode, Instance, Observation } from "../fault.ts";

/** A duration or number drawn from a closed range, in the unit of its name. */
export type Range = { readonly from: number; readonly to: number };

/** One entry of `nemesis.faults`: instances come one after another until the quiet end. */
export type FaultSpec = {
  readonly fault: string;
  /** From one instance's start to the next one's, milliseconds. Absent: once. */
  readonly everyMs?: Range;
  /** How long an instance lasts, milliseconds. For `kill`: `restartAfter`. */
  readonly forMs: Range;
  /** In a sequential schedule: the fault is healed after a failover, and `forMs` is the limit. */
  readonly until?: "failover";
  /** The fault's own parameters, as given, durations in milliseconds and ranges as `Range`. */
  readonly parameters: Observation;
};

/** One step of a resolved schedule: `schedule.yaml` of a run, replayable. */
export type ScriptStep = Injection | Heal;

type Injection = {
  readonly atMs: number;
  readonly action: "inject";
  /** No other one has it. */
  readonly id: string;
  readonly fault: string;
  /** Its effect need not be said where the fault knows it (`Fault.effectOf`). */
  readonly instance: Pick<Instance, "targets"> & Partial<Instance>;
  readonly simulator?: SimulatorTiming;
};

/** What a simulated run records of a fault. Only the simulator reads it, and only with the same seed. */
export type SimulatorTiming = {
  readonly seed: number;
  /** What triggered the injection: the end of the first probes, a fixed time, or a step of a script. */
  readonly start: "probe" | "time" | "step";
  /** How long before the injection the probes began. */
  readonly aheadNs: number;
  /** Whether the probes began after the requests of another fault in the same nanosecond. */
  readonly queued?: boolean;
  /** Present if a step of a script healed the fault, without waiting for a probe. */
  readonly heal?: "step";
  /** Which random numbers its requests used, as ranges of positions in the stream. */
  readonly draws: string;
};

type Heal = Pick<Injection, "atMs" | "id"> & { readonly action: "heal" };

/** One step of a script whose steps come one after another: waits, then injects or heals. */
export type Step = {
  /** Waits until another node leads than when the script began, or since it last waited. */
  readonly until?: "new leader";
  /** So long after the step before was done, milliseconds. */
  readonly afterMs: Range;
  readonly act?: Act;
};

export type Act =
  | {
      readonly kind: "inject";
      readonly id: string;
      readonly fault: string;
      /** As in `FaultSpec`; nodes may be named by their roles (`nemesis/targets/roles.ts`). */
      readonly parameters: Observation;
    }
  | { readonly kind: "heal"; readonly id: string };

export type NemesisSpec = {
  /** No fault in the first and last part of the run, milliseconds. */
  readonly quiet: { readonly firstMs: number; readonly lastMs: number };
  /** Whether instances of different entries may be active at once. */
  readonly overlap: boolean;
  readonly faults: readonly FaultSpec[];
  /** Whether `faults` run in order, each when the system has recovered from the previous one. */
  readonly sequential?: boolean;
  /** Whether faults keep within what the subject must survive. Absent: `within`. */
  readonly atlas?: AtlasMode;
  /** Whether each run draws its own schedule from this one (`nemesis/plan/vary-schedule.ts`). */
  readonly swarm?: boolean;
  /** A script instead of `faults`, by moments: what a run did, to be played again. */
  readonly script?: readonly ScriptStep[];
  /** With `script`: when the load ends if the workload sets no duration, milliseconds. */
  readonly endMs?: number;
  /** One around roles, step by step. */
  readonly steps?: readonly Step[];
  /** From one playing of the steps to the next, milliseconds. Absent: once. */
  readonly everyMs?: Range;
};
