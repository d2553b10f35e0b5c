import type { Control } from "../../../interfaces/control.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { allSettled } from "../../all-settled.ts";
import { deliver, finish, memberOf } from "../../real-control.ts";
import type { RealNode } from "../../real-node.ts";
import type { Extension } from "../pod/extension.ts";
import { fuseCapabilities, loopCapabilities } from "./cluster-disks.ts";
import type { NodeDisk } from "./node-disk.ts";

/** The faults on the file systems that `createClusterDisks` gave the nodes. */
export const diskFaults: Extension = {
  capabilities: [...loopCapabilities, ...fuseCapabilities],
  extend({ boot, containers, disks: created }, cluster) {
    const disks = created.open(containers);
    const nodes = [...cluster.nodes].map(
      ([name, node]) => [name, onDisk(node, memberOf(disks, name))] as const,
    );
    return {
      nodes: new Map(nodes),
      control: (inner) => diskControl(inner, disks),
      syncDisks: () => syncDisks(disks, boot.deployment.kind === "containers"),
    };
  },
};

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

function diskControl(control: Control, disks: ReadonlyMap<NodeName, NodeDisk>): Partial<Control> {
  const diskOf = (node: NodeName): NodeDisk => memberOf(disks, node);
  return {
    losePower: (node, survives, done) => finish(diskOf(node).losePower(survives), done),
    setDisk: (node, shape, done) => finish(diskOf(node).setShape(shape), done),
    damageFiles: (node, damage, done) => finish(diskOf(node).damage(damage), done),
    wipe: (node, done) => finish(diskOf(node).wipe(), done),
    probeDisk: (node, done) => deliver(diskOf(node).probe(), undefined, done),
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
