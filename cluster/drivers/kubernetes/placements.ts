import type { NodeName } from "../../interfaces/node-env.ts";

/** Where a node runs now. A new pod appears here as soon as it is scheduled, which is before its containers start. */
export type Placement = {
  readonly pod: string;
  readonly uid: string;
  /** The Kubernetes node. */
  readonly machine: string;
  readonly ip: string | null;
  /** The runtime's id of the role's container, without `containerd://`. Null unless the kubelet reports it as running. */
  readonly containerId: string | null;
};

/** The nodes of a run, as the watch on its pods reports them. None has `hostNetwork` or `hostPID`. */
export type Placements = {
  readonly nodes: readonly NodeName[];
  of(node: NodeName): Placement | null;
  /** Calls the listener whenever a node's placement changes. */
  onChange(listener: (node: NodeName) => void): void;
};
