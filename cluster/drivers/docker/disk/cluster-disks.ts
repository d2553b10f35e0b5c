import { planOf } from "../../../interfaces/container.ts";
import type { BootOptions, Capability } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { allSettled } from "../../all-settled.ts";
import type { Creation } from "../../real-cluster.ts";
import { memberOf } from "../../real-control.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError } from "../engine/engine-error.ts";
import type { NodeContainer } from "../pod/node-container.ts";
import { nodeUid, type PodPlan, volumeOf } from "../pod/pod.ts";
import { createDisk } from "./create-disk.ts";
import { NodeDisk } from "./node-disk.ts";

/** The capabilities for which each node needs its own file system. */
export const loopCapabilities: readonly Capability[] = [
  "power-loss",
  "disk",
  "file-system",
  "wipe",
];
/** The capabilities that also need the FUSE layer below it. */
export const fuseCapabilities: readonly Capability[] = ["disk-io", "block-device", "torn-writes"];

const defaultBytes = 2 ** 30;

export type ClusterDisks = {
  /** The volume to mount at a node's data directory; null if the run has no disk faults. */
  dataVolume(node: NodeName): string | null;
  readonly provenance: Readonly<Record<string, string>>;
  /** The disks, once the containers that use them exist. */
  open(containers: ReadonlyMap<NodeName, NodeContainer>): ReadonlyMap<NodeName, NodeDisk>;
};

/** Gives each node its own file system, if the schedule needs that. */
export async function createClusterDisks(
  engine: Engine,
  pods: PodPlan,
  boot: BootOptions,
  { detachers }: Creation,
): Promise<ClusterDisks> {
  const hasFuse = fuseCapabilities.some((need) => boot.needs.has(need));
  if (!hasFuse && !loopCapabilities.some((need) => boot.needs.has(need)))
    return { dataVolume: () => null, provenance: {}, open: () => new Map() };
  const isThirdParty = boot.deployment.kind === "containers";
  const described = containersOf(boot);
  const { image, labels } = pods;
  const common = { image, labels, hasFuse, owner: isThirdParty ? null : nodeUid, detachers };
  const created = await allSettled(
    boot.nodes.map(async (node) => {
      const bytes = (described && planOf(described, node).dataBytes) ?? defaultBytes;
      const plan = { ...common, node, bytes, name: `${volumeOf(pods, node)}-disk` };
      const parts = await createDisk(engine, plan).catch((error: unknown) => {
        throw engineError(`cannot create the disk of ${node}`, error);
      });
      return { plan, parts };
    }),
  );
  const writebackSeconds = (created[0]?.parts.writebackMs ?? 0) / 1000;
  const layers = `ext4 on a loop device${hasFuse ? " on FUSE" : ""}`;
  const sizes = new Set(created.map(({ plan }) => Math.round(plan.bytes / 2 ** 20)));
  const volumes = new Map(created.map(({ plan, parts }) => [plan.node, parts.dataVolume]));
  return {
    dataVolume: (node) => memberOf(volumes, node),
    provenance: {
      disks: `${layers}, ${[...sizes].join(" or ")} MiB; the kernel writes unsynced data back after ${writebackSeconds} s`,
    },
    open: (containers) =>
      new Map(
        created.map(({ plan, parts }) => {
          const rng = createRng(boot.seed).fork(`disk-${plan.node}`);
          const container = memberOf(containers, plan.node);
          return [plan.node, new NodeDisk(engine, plan, parts, container, rng)];
        }),
      ),
  };
}
