import { addedTo } from "../../../../nemesis/probes/disk-probe.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { FaultResult } from "../../../../reports/result.ts";

/** The bits that a `disk` fault of the kind `rot` flipped on real disks, as its probes (`looks`) read them back. */
export function flippedBitsIn(record: FaultRecord): Pick<FaultResult, "flippedBits"> {
  if (record.detail["kind"] !== "rot" || record.effective !== true) return {};
  const looks = { before: {}, during: {}, after: {}, ...record.looks };
  // Earlier entries belong to other faults of a script.
  const flippedBits = addedTo("damaged", looks).flatMap(([node, files]) => {
    const { action, file = "", offset = 0 } = files.at(-1) ?? {};
    return action === "flip" ? { node, file, offset } : [];
  });
  return flippedBits.length === 0 ? {} : { flippedBits };
}
