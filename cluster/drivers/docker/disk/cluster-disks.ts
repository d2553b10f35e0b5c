import { planOf } from "../../../interfaces/container.ts";
import type { BootOptions, Capability, Control } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { allSettled } from "../../all-settled.ts";
import type { Creation, RealCluster } from "../../real-cluster.ts";
import { finish, memberOf } from "../../real-control.ts";
import type { RealNode } from "../../real-node.ts";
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
  /** Adds the disk faults to a cluster whose nodes use these volumes. */
  addTo(cluster: RealCluster, containers: ReadonlyMap<NodeName, NodeContainer>): RealCluster;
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
    return { dataVolume: () => null, provenance: {}, addTo: (cluster) => cluster };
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
    addTo(cluster, containers) {
      const disks = new Map(
        created.map(({ plan, parts }) => {
          const rng = createRng(boot.seed).fork(`disk-${plan.node}`);
          return [
            plan.node,
            new NodeDisk(engine, plan, parts, memberOf(containers, plan.node), rng),
          ];
        }),
      );
      const capabilities = [...loopCapabilities, ...(hasFuse ? fuseCapabilities : [])];
      const nodes = [...cluster.nodes].map(
        ([name, node]) => [name, onDisk(node, memberOf(disks, name))] as const,
      );
      return {
        ...cluster,
        nodes: new Map(nodes),
        extendControl: (control) =>
          withDiskFaults(cluster.extendControl?.(control) ?? control, disks, capabilities),
        syncDisks: () => syncDisks(disks, isThirdParty),
      };
    },
  };
}

/** A node that starts only while its disk is mounted, and stops only while its disk is not frozen. */
function onDisk(node: RealNode, disk: NodeDisk): RealNode {
  return {
    ...node,
    start: () => disk.whenMounted(node.start),
    kill: () => disk.whenThawed(node.kill),
    terminate: () => disk.whenThawed(node.terminate),
    pause: () => disk.whenThawed(node.pause),
  };
}

function withDiskFaults(
  control: Control,
  disks: ReadonlyMap<NodeName, NodeDisk>,
  capabilities: readonly Capability[],
): Control {
  const diskOf = (node: NodeName): NodeDisk => memberOf(disks, node);
  return {
    ...control,
    capabilities: new Set([...control.capabilities, ...capabilities]),
    losePower: (node, survives, done) => finish(diskOf(node).losePower(survives), done),
    setDisk: (node, shape, done) => finish(diskOf(node).setShape(shape), done),
    damageFiles: (node, damage, done) => finish(diskOf(node).damage(damage), done),
    wipe: (node, done) => finish(diskOf(node).wipe(), done),
    probeDisk: (node, done) =>
      void diskOf(node)
        .probe()
        .then((state) => done(null, state), done),
    counters: (node, done) =>
      control.counters(node, (error, others) =>
        diskOf(node)
          .counters()
          .then(
            (own) => done(error, { ...others, ...own }),
            (failure: Error) => done(failure, others),
          ),
      ),
  };
}

/** A third-party system has stored the preflight check's writes by now. Without any file, its disk faults would test nothing. */
async function syncDisks(
  disks: ReadonlyMap<NodeName, NodeDisk>,
  needsFiles: boolean,
): Promise<void> {
  const haveFiles = await allSettled([...disks.values()].map((disk) => disk.sync()));
  if (!needsFiles || haveFiles.includes(true)) return;
  throw new InputError(
    "no node has written a file to its data directory, so disk faults would test nothing. " +
      "Set `data` in the system file to the directory in which the system stores its data, and turn on its persistence.",
  );
}
