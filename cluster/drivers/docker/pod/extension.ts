import type { BootOptions, Capability } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { ControlLayer, Creation, RealCluster } from "../../real-cluster.ts";
import type { ClusterDisks } from "../disk/cluster-disks.ts";
import type { Engine } from "../engine/engine.ts";
import type { NodeContainer } from "./node-container.ts";
import type { Holder, Pod, PodPlan } from "./pod.ts";
import type { PodSoftware } from "./pod-software.ts";

/** A group of actions that the Docker driver adds to a cluster whose nodes have started. */
export type Extension = {
  /** The driver offers these. A boot that needs none of them goes without the extension. */
  readonly capabilities: readonly Capability[];
  /** Whether a boot needs the extension for another reason. */
  readonly isAlsoFor?: (boot: BootOptions) => boolean;
  extend(started: Started, cluster: RealCluster): Addition | Promise<Addition>;
};

export type Started = {
  readonly engine: Engine;
  readonly plan: PodPlan;
  readonly boot: BootOptions;
  readonly creation: Creation;
  readonly software: PodSoftware;
  readonly pods: ReadonlyMap<NodeName, Pod>;
  readonly containers: ReadonlyMap<NodeName, NodeContainer>;
  readonly disks: ClusterDisks;
  /** See `startFronts`. */
  readonly fronts: readonly Holder[] | null;
};

/** What an extension adds to the cluster, or replaces. */
export type Addition = Partial<Pick<RealCluster, "nodes" | "links" | "syncDisks">> & {
  readonly control: ControlLayer;
};

/** Applies the extensions that the boot needs, in order. */
export async function withExtensions(
  plain: RealCluster,
  extensions: readonly Extension[],
  started: Started,
): Promise<RealCluster> {
  const { boot } = started;
  let cluster = plain;
  for (const { capabilities, isAlsoFor, extend } of extensions) {
    if (!capabilities.some((one) => boot.needs.has(one)) && !isAlsoFor?.(boot)) continue;
    const { control, ...replaced } = await extend(started, cluster);
    cluster = { ...cluster, ...replaced, controls: [...(cluster.controls ?? []), control] };
  }
  return cluster;
}
