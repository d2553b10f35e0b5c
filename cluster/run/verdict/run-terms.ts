import type { CustomOperations } from "../../interfaces/custom-operations.ts";
import type { States } from "../../interfaces/states.ts";
import type { Topology } from "../../interfaces/topology.ts";

/** What a verdict depends on besides the workload and the history. */
export type RunTerms = {
  readonly topology: Topology;
  /** Default: none. */
  readonly customOperations?: CustomOperations;
  /** Faults that the system does not promise to survive. Default: none. */
  readonly unpromisedFaults?: readonly string[];
  /** Whether the system promises that a minority of nodes may forget what they acknowledged. Default: false. */
  readonly survivesDataLoss?: boolean;
  /** Whether the system promises that a flipped bit in the files of one node loses no data. Default: false. */
  readonly survivesCorruption?: boolean;
  /** Why no search can test that promise here. */
  readonly whyNoDamage?: string | undefined;
  /** The `timeouts.failover` of a system file. */
  readonly failoverMs?: number | undefined;
  /** Whether the default schedule may kill all nodes at once. Default: true. */
  readonly allowsRestartAll?: boolean;
  /** Whether another node takes over from a leader. Default: true. */
  readonly hasFailover?: boolean;
  /** Whether the reported terms are election terms that survive a restart. */
  readonly hasDurableTerms?: boolean;
  /** Whether commands of the system file check the final state. */
  readonly hasInvariants?: boolean;
  /** Whether a suite sends the requests, so that the workload does not know them. */
  readonly hasSuite?: boolean;
  /** Whether the checks alone decide the verdict, as for a user's program. Other claims are then optional. */
  readonly hasOwnChecks?: boolean;
  /** Whether the nodes are pods, which Kubernetes also stops and starts by itself. */
  readonly hasPods?: boolean;
  readonly states?: States | undefined;
  /** False or absent in the simulator. */
  readonly isRealCluster?: boolean;
  /** Why durability was not tested and how to test it, in case no power loss takes effect. Absent in the simulator. */
  readonly whyNoPowerLoss?: string;
  /** Whether the system must serve requests after the last heal, unless the faults did lasting damage. Default: true. */
  readonly owesServiceAtEnd?: boolean;
};

/** The terms of a plan, with those that also steer the run. */
export type PlanTerms = RunTerms & {
  /** How soon the system must serve requests after all faults are healed. */
  readonly recoveryMs: number;
  /** The minimum number of acknowledged writes. */
  readonly writesMin: number;
  /** Whether the faults wait until the system has served each operation. The `duration` then counts from that moment. */
  readonly hasWarmUp: boolean;
  /** Whether the faults and the `duration` wait until a rate has been measured. */
  readonly fitsRate?: boolean;
};
