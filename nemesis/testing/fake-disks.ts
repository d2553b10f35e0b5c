import type { Control, Done } from "../../cluster/interfaces/control.ts";
import type { DamagedFile, DiskState, PowerLoss } from "../../cluster/interfaces/disks.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { FakeCluster } from "./fake-cluster.ts";

export type FakeDiskOptions = {
  /** Every disk call succeeds and changes nothing. */
  readonly isInert?: boolean;
  /** Whether a node with damaged files refuses to start. */
  readonly detectsDamage?: boolean;
};

type Disk = { write: DiskState["write"]; powerLosses: PowerLoss[]; damaged: DamagedFile[] };

const remountMs = 400;

/** Gives a fake cluster real disks with one file each, `log.wal`. Adds calls such as `flip n1 *.wal 7` to `calls`. */
export function withFakeDisks(
  { control, clock, calls }: FakeCluster,
  { isInert = false, detectsDamage = false }: FakeDiskOptions,
): Control {
  const disks = new Map<NodeName, Disk>();
  const diskOf = (node: NodeName): Disk => {
    const disk = disks.get(node) ?? { write: "ok", powerLosses: [], damaged: [] };
    disks.set(node, disk);
    return disk;
  };
  const later = (done: Done): void => void clock.setTimer(1, () => done(null));
  return {
    ...control,
    start: (node, done) =>
      detectsDamage && diskOf(node).damaged.length > 0 ? later(done) : control.start(node, done),
    setDisk(node, shape, done) {
      if (!isInert)
        diskOf(node).write = shape?.isStalled ? "blocked" : shape?.isFull ? "full" : "ok";
      control.setDisk(node, isInert ? null : shape, done);
    },
    losePower(node, survives, done) {
      const sectors = survives === "torn" && { sectors: { lost: isInert ? 0 : 3, kept: 5 } };
      diskOf(node).powerLosses.push({ isUnsyncedLost: !isInert, lostMs: 2500, ...sectors });
      control.losePower(node, survives, done);
    },
    damageFiles(node, { action, pattern, seed }, done) {
      calls.push(`${action} ${node} ${pattern} ${seed}`);
      if (action !== "copy" && !isInert && ["*", "*.wal"].includes(pattern))
        diskOf(node).damaged.push({ action, file: "log.wal", offset: 17 });
      later(done);
    },
    probeDisk(node, done) {
      const disk = structuredClone(diskOf(node));
      clock.setTimer(disk.powerLosses.length > 0 ? remountMs : 1, () => done(null, disk));
    },
  };
}
