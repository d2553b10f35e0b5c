import type { Capability } from "../../../cluster/interfaces/control.ts";
import type { DiskShape } from "../../../cluster/interfaces/disks.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Effect } from "../../effect.ts";
import type { AtlasMode } from "../../fault.ts";
import type { Counted } from "../../probes/counter-probe.ts";

/** One kind of disk fault. */
export type DiskKind = {
  readonly needs: Capability;
  /** `chancePermille` is in thousandths. Only the `slow` kind uses `slowMs`. */
  readonly shape: (chancePermille: number, slowMs: number) => Partial<DiskShape>;
  readonly counted: Counted;
  /** Absent when every operation is hit, whatever the chance. */
  readonly hasChance?: true;
  /** Nodes read their disk only at startup, so the node is killed and restarted on the faulty disk. */
  readonly restarts?: true;
  /**
   * What happens to the node. `lives`: it keeps running. `ends`: it exits and loses no data. `corrupt`: it detects data loss
   * and stays down. `deceived`: it loses data and cannot detect that.
   */
  readonly node: "lives" | "ends" | "corrupt" | "deceived";
};

const diskKinds: Readonly<Record<string, DiskKind>> = {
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

export const diskKindNames: readonly string[] = Object.keys(diskKinds);

export function diskKind(name: unknown): DiskKind {
  return diskKinds[diskKindNames.find((kind) => kind === name) ?? "slow"] as DiskKind;
}

/** With `faultLimits: within`, a `deceived` node never restarts. To the other nodes, it has crashed permanently. */
export function diskEffect(
  { node }: DiskKind,
  targets: readonly NodeName[],
  atlas: AtlasMode,
): Effect {
  const isGone = node === "corrupt" || (node === "deceived" && atlas === "within");
  return {
    disks: targets,
    ...((node === "ends" || node === "corrupt") && { down: targets }),
    ...(isGone && { retired: targets }),
    ...(node === "deceived" && !isGone && { forgets: targets }),
  };
}
