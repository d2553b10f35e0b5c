import type { Capability } from "../../../cluster/interfaces/control.ts";
import type { DamagedFile, DiskShape, DiskState } from "../../../cluster/interfaces/disks.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Effect } from "../../effect.ts";
import type { FaultLimits } from "../../fault.ts";
import type { Counted } from "../../probes/counter-probe.ts";

/** One kind of disk fault. It either shapes the disk (changes how its I/O behaves) until the heal, or damages files. */
export type DiskKind = {
  readonly needs: Capability;
  /** `chancePermille` is in thousandths. Only the `slow` kind uses `slowMs`. */
  readonly shape?: (chancePermille: number, slowMs: number) => Partial<DiskShape>;
  readonly damage?: DamagedFile["action"];
  /** The counters that prove the shape. */
  readonly counted?: Counted;
  /** The outcome of a test write that proves the shape. */
  readonly write?: DiskState["write"];
  /** Absent when every operation is hit, whatever the chance. */
  readonly hasChance?: true;
  readonly hasNth?: true;
  /** Nodes read their disk only at startup, so the node is killed and restarted on the faulty disk. */
  readonly restarts?: true;
  /**
   * What happens to the node. `lives`: it keeps running. `ends`: it exits and loses no data. `stalls`: it blocks, and its
   * watchdog may end it. `corrupt`: it detects data loss and stays down. `deceived`: it loses data and cannot detect that.
   */
  readonly node: "lives" | "ends" | "stalls" | "corrupt" | "deceived";
};

const simulatedKinds: Readonly<Record<string, DiskKind>> = {
  slow: {
    needs: "disk-io",
    shape: (_chance, slowMs) => ({ slowMs }),
    counted: { hit: ["writesSlowed"] },
    node: "lives",
  },
  full: {
    needs: "disk",
    shape: () => ({ isFull: true }),
    counted: { met: ["writesShaped"], hit: ["writesRefusedFull"] },
    node: "ends",
  },
  "write-errors": {
    needs: "disk-io",
    shape: (writeErrorPermille) => ({ writeErrorPermille }),
    counted: { met: ["writesShaped"], hit: ["writeErrors"] },
    hasNth: true,
    hasChance: true,
    node: "ends",
  },
  "read-errors": {
    needs: "disk-io",
    shape: () => ({ readErrorPermille: 1000 }),
    counted: { hit: ["readErrors"] },
    restarts: true,
    node: "ends",
  },
  rot: {
    needs: "disk",
    shape: (rotPermille) => ({ rotPermille }),
    counted: { met: ["recordsReadShaped"], hit: ["recordsRotten"] },
    hasChance: true,
    restarts: true,
    node: "corrupt",
  },
  "lost-writes": {
    needs: "silent-writes",
    shape: (lostWritePermille) => ({ lostWritePermille }),
    counted: { met: ["writesShaped"], hit: ["writesLost"] },
    hasChance: true,
    node: "deceived",
  },
  "misdirected-writes": {
    needs: "silent-writes",
    shape: (misdirectedWritePermille) => ({ misdirectedWritePermille }),
    counted: { met: ["writesShaped"], hit: ["writesMisdirected"] },
    hasChance: true,
    node: "deceived",
  },
};

/** The kinds that differ on a real disk, or exist only there. */
const realKinds: Readonly<Record<string, DiskKind>> = {
  full: { needs: "disk", shape: () => ({ isFull: true }), write: "full", node: "ends" },
  stall: {
    needs: "file-system",
    shape: () => ({ isStalled: true }),
    write: "blocked",
    node: "stalls",
  },
  "flush-errors": {
    needs: "block-device",
    shape: (flushErrorPermille) => ({ flushErrorPermille }),
    counted: { met: ["flushesShaped"], hit: ["flushErrors"] },
    hasChance: true,
    hasNth: true,
    node: "ends",
  },
  rot: { needs: "file-system", damage: "flip", node: "corrupt" },
  truncate: { needs: "file-system", damage: "truncate", node: "deceived" },
  delete: { needs: "file-system", damage: "delete", node: "deceived" },
  rollback: { needs: "file-system", damage: "restore", node: "deceived" },
};

export const diskKindNames: readonly string[] = Object.keys({ ...simulatedKinds, ...realKinds });

/** On real disks, the defaults need no FUSE layer and lose no data. */
export function defaultDiskKinds(hasRealDisks = false): readonly string[] {
  return hasRealDisks ? ["full", "stall"] : Object.keys(simulatedKinds);
}

export function diskKind(name: unknown, hasRealDisks = false): DiskKind {
  const known = diskKindNames.find((kind) => kind === name) ?? "slow";
  const [simulated, real] = [simulatedKinds[known], realKinds[known]];
  return (hasRealDisks ? (real ?? simulated) : (simulated ?? real)) as DiskKind;
}

/** With `faultLimits: within`, a node that a shape has `deceived` never restarts. To the other nodes, it has crashed permanently. */
export function diskEffect(
  { node, damage }: DiskKind,
  targets: readonly NodeName[],
  faultLimits: FaultLimits,
): Effect {
  const stopped = { disks: targets, down: targets };
  if (node === "stalls") return { ...stopped, stalled: targets };
  if (damage !== undefined) {
    return { ...stopped, damaged: targets, ...(node === "deceived" && { forgets: targets }) };
  }
  const isGone = node === "corrupt" || (node === "deceived" && faultLimits === "within");
  return {
    disks: targets,
    ...((node === "ends" || node === "corrupt") && { down: targets }),
    ...(isGone && { retired: targets }),
    ...(node === "deceived" && !isGone && { forgets: targets }),
  };
}
