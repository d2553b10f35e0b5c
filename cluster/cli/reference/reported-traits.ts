import { knownFaults } from "../../../nemesis/known-faults.ts";
import { toStoredName } from "../../../nemesis/stored-names.ts";
import type { ReportedTraits } from "../../../reports/nodes/fault-traits.ts";

const reported: readonly (keyof ReportedTraits)[] = [
  "color",
  "killsProcess",
  "cutsPower",
  "breaksDisk",
  "erasesData",
  "armsAt",
  "runsCommand",
  "testsTimeouts",
];

/**
 * The traits that reports use, by the stored name of each fault that has any. Reports cannot import the faults.
 * `tools/build/publish-schemas.ts` therefore writes this table into a generated module.
 */
export function reportedTraits(): Record<string, ReportedTraits> {
  const rows = [...knownFaults.values()].flatMap((fault) => {
    const traits = reported.filter((key) => key in fault).map((key) => [key, fault[key]]);
    return traits.length === 0 ? [] : [[toStoredName(fault.name), Object.fromEntries(traits)]];
  });
  return Object.fromEntries(rows);
}
