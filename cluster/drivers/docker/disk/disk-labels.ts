import type { Labels } from "../../run-labels.ts";
import type { DiskId } from "./disk-protocol.ts";

/** What the cleanup needs to release a disk after its run has been killed. */
export type DiskRecord = DiskId & {
  /** An image that has Perl. */
  readonly image: string;
  /** Set while the disk may be frozen: the volume that mounts it. */
  readonly frozenVolume?: string;
};

const diskLabel = "whitewater.disk";

/** Labels for a volume. Labels cannot change, so a stall is recorded on a volume of its own. */
export function diskLabels(record: DiskRecord): Labels {
  return { [diskLabel]: JSON.stringify(record) };
}

export function parseDiskRecord(labels: Labels | undefined): DiskRecord | null {
  const text = labels?.[diskLabel];
  return text === undefined ? null : (JSON.parse(text) as DiskRecord);
}
