import type { NodeName } from "./node-env.ts";

/** The pod of a node, as the API server last reported it. */
export type PodState = {
  readonly name: string;
  readonly uid: string;
  readonly isReady: boolean;
  /** The volume that would lose data with the pod, such as `the emptyDir at /data`, or null. */
  readonly volatileData: string | null;
  /** Kubernetes is stopping the node's container, or has yet to start the next one. */
  readonly isDelayed: boolean;
  /** The node has kept crashing for `timeouts.restart` since the last fault ended, so even its past delays count toward time limits. */
  readonly isCrashLooping?: boolean;
  /** Whether a controller replaces the pod. */
  readonly isManaged: boolean;
};

/** Whether the time that the node is down now is not the system's doing. */
export function isExcused(pod: PodState | null | undefined): boolean {
  return pod?.isDelayed === true && !pod.isCrashLooping;
}

export function hasCrashLoop(pods: PodControl | undefined, nodes: readonly NodeName[]): boolean {
  return nodes.some((node) => pods?.describe(node)?.isCrashLooping);
}

/** The actions that only Kubernetes has. */
export type PodControl = {
  /** Null between a pod and its replacement. */
  describe(node: NodeName): PodState | null;
  /**
   * Completes when the pod is gone. Its controller replaces it at once, and `Control.start` waits for the new process. `refusal`
   * says why the cluster did not allow it, for example because of a disruption budget.
   */
  remove(
    node: NodeName,
    how: "delete" | "evict",
    done: (error: Error | null, refusal: string | null) => void,
  ): void;
  /** The most time that Kubernetes itself adds to a stop or a heal, through grace periods and the kubelet's back-off. */
  readonly delayMaxMs: number;
  /** Why a node may starve of CPU without a recorded stall, as a clause with its remedy. */
  readonly unseenStalls?: string | undefined;
  /** The temporary volumes of the pods that Whitewater has replaced so far, in the belief that they held no data. */
  readonly emptied?: ReadonlyMap<NodeName, readonly string[]>;
  /** Present with `cut-api`. */
  readonly api?: {
    setCut(node: NodeName, isCut: boolean, done: (error: Error | null) => void): void;
    /** Connects to the API server from the pod's network. Null if the node has no pod. */
    probe(node: NodeName, done: (error: Error | null, isReachable: boolean | null) => void): void;
  };
};

export const whyNoDiskFaults = "Whitewater cannot break the volumes of a pod, or cut their power";

/** The capabilities that only Kubernetes has. */
export const podNeeds: readonly string[] = ["replace-pod", "cut-api"];
