import { createHash } from "node:crypto";
import { driverTraits } from "../../../reports/drivers.ts";
import { withoutFolders } from "../../../workloads/src/fault-files.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import type { DriverName } from "../../interfaces/control.ts";
import { projectVersion } from "../../interfaces/utilities/project.ts";

/**
 * A simulated run's id identifies its inputs, and is the same on every machine with the same version. Other runs' ids give the
 * start time.
 */
export function runId(
  driver: DriverName,
  of: { readonly workload: Workload; readonly bug: string | null; readonly seed: number },
): string {
  const { bug, seed } = of;
  const workload = withoutFolders(of.workload);
  if (!driverTraits(driver).isDeterministic)
    return `${workload.name}-${seed}-${timestamp(new Date())}`;
  const executed = { workload, subject: workload.subject, bug, seed, version: projectVersion };
  const digest = createHash("sha256").update(JSON.stringify(executed)).digest("hex");
  return `${workload.name}-${seed}-${digest.slice(0, 12)}`;
}

/** A UTC timestamp such as `20261122-105348`, which sorts chronologically as a file name. */
export function timestamp(date: Date): string {
  return date.toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-");
}
