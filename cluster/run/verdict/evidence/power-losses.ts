import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { addedTo } from "../../../../nemesis/probes/disk-probe.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { FaultResult } from "../../../../reports/result.ts";

/** Whether the fault was a power loss that is proven to have discarded unsynced writes. */
export function testsDurability({ fault, effective, detail }: FaultRecord): boolean {
  return effective === true && traitsOf(fault).losesUnsynced?.(detail) === true;
}

/**
 * How many milliseconds of unsynced writes a power loss of real disks discarded on each node, according to its probes (`looks`).
 */
export function unsyncedLostIn(record: FaultRecord): Pick<FaultResult, "unsyncedLostMs"> {
  if (!testsDurability(record)) return {};
  const looks = { before: {}, during: {}, after: {}, ...record.looks };
  const lost = addedTo("powerLosses", looks).flatMap(([node, losses]) =>
    losses.slice(-1).map(({ lostMs }) => [node, lostMs] as const),
  );
  return lost.length === 0 ? {} : { unsyncedLostMs: Object.fromEntries(lost) };
}
