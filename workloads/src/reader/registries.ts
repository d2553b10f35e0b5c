import type { Checker, Model } from "porcupine-ts";
import type { System } from "../../../cluster/interfaces/system.ts";
import type { Fault } from "../../../nemesis/fault.ts";

/** What a workload file needs to know of a system. */
export type RegisteredSystem = Pick<
  System,
  | "name"
  | "nodeNames"
  | "nodeCounts"
  | "nodesDefault"
  | "firstNode"
  | "drawWorkload"
  | "defaults"
  | "search"
  | "events"
  | "models"
  | "options"
  | "findOptionProblem"
  | "protocol"
  | "transactionKeysMax"
  | "valueBytesMax"
  | "takesMode"
> &
  Partial<
    Pick<
      System,
      | "deployment"
      | "schedules"
      | "adminCommands"
      | "timeouts"
      | "customOperations"
      | "topology"
      | "openSuite"
    >
  >;

/** Everything that a workload file can refer to, by name. */
export type Registries = {
  readonly systems: ReadonlyMap<string, RegisteredSystem>;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly checkers: ReadonlyMap<
    string,
    Pick<
      Checker,
      | "name"
      | "options"
      | "required"
      | "functions"
      | "linearizes"
      | "separatesReads"
      | "waitsForRecovery"
    >
  >;
  readonly models: ReadonlyMap<string, Pick<Model, "name" | "functions">>;
  /** YAML text of the named schedules in `nemesis/schedules`. */
  readonly schedules: ReadonlyMap<string, string>;
  /** The systems that system files describe, keyed by absolute path, because a workload names the file. */
  readonly systemFiles?: ReadonlyMap<string, string>;
  /** Those of these paths that are workloads, with the keys of their system in `system`. */
  readonly workloadSystems?: ReadonlySet<string>;
};

/** The largest cluster. A system file may use any size up to this; built-in systems list their own sizes. */
export const nodesMax = 50;
