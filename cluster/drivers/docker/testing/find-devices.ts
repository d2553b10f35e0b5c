import { existsSync } from "node:fs";
import { runLabel } from "../../run-labels.ts";
import { type DiskRecord, parseDiskRecord } from "../disk/disk-labels.ts";
import { openEngine } from "../engine/engine.ts";

export async function findDisks(run: string): Promise<(DiskRecord & { volume: string })[]> {
  const { Volumes } = await openEngine().listVolumes({
    filters: { label: [`${runLabel}=${run}`] },
  });
  return (Volumes ?? []).flatMap(({ Name, Labels }) => {
    const record = parseDiskRecord(Labels);
    return record === null || record.frozenVolume
      ? []
      : { ...record, volume: Name.replace(/image$/, "fs") };
  });
}

/** The loop device cannot be removed while its file system is mounted or frozen, so its absence rules those out too. */
export function deviceExists({ number }: DiskRecord): boolean {
  return existsSync(`/sys/block/loop${number}`);
}
