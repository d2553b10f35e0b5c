import type { Timeouts } from "./timeouts.ts";
import type { Topology } from "./topology.ts";

/** The operator's actions that a search may combine with faults. */
export type Maintenance = {
  readonly membership?: boolean;
  readonly upgrade?: { readonly to: string; readonly rollback?: boolean };
  readonly admin?: readonly string[];
};

/** What the system file says about the system, as far as it decides which faults make sense. */
export type Shape = Topology & {
  /** The nodes that start inside the cluster. */
  readonly nodes: readonly string[];
  readonly timeouts: Pick<Timeouts, "failoverMs" | "recoveryMs" | "callMs">;
  readonly hasFailover: boolean;
  /** Whether the nodes that clients talk to have a leader among them. If not, they are routers. */
  readonly entryLeads?: "yes" | "no" | "maybe";
  /** If false, faults must always leave as many nodes up and connected as the system file's `needs` requires. */
  readonly allowsRestartAll: boolean;
  /** Present if the nodes are pods. Labels on the leader suggest that it is elected through the API server. */
  readonly kubernetes?: { readonly hasLeaderLabels: boolean; readonly mayUseApi: boolean };
  /** Present if the file states `maxValueSize`. */
  readonly valueBytesMax?: number | undefined;
  readonly maintenance?: Maintenance | undefined;
  /** Whether clients hold locks, which may have leases. */
  readonly hasLocks?: boolean;
  /** Whether the system claims to survive this fault, as in the `survives` of a system file. */
  readonly isPromised: (fault: string) => boolean;
};
