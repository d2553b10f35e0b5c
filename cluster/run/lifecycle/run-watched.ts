import type { CellName } from "../../../reports/campaign/campaign.ts";
import type { StatusFileWriter } from "../../../reports/campaign/files/status-file.ts";
import type { RunResult } from "../../../reports/result.ts";
import { findingInPrefix, isDiskFull } from "../campaign/salvage-finding.ts";
import type { RunRequest } from "../run-request.ts";
import { runLifecycle } from "./run-lifecycle.ts";

/** Executes the run and publishes its progress in its folder, for `whitewater serve`. */
export function runWatched(
  request: RunRequest,
  options: {
    readonly now: StatusFileWriter;
    readonly name: CellName;
    /** If present, a full disk does not hide an anomaly that was already recorded. Receives the disk error in that case. */
    readonly onSalvaged?: (error: Error) => void;
  },
): Promise<RunResult> {
  const { now, name, onSalvaged } = options;
  const startedAt = new Date();
  const { workload, driver, seed } = request;
  const watch = now.begin({ ...name, seed, driver: driver.name, loadMs: workload.durationMs });
  return runLifecycle({
    ...request,
    onProgress: (line) => {
      watch.progress(line);
      request.onProgress(line);
    },
    onViolation: (line) => {
      watch.violation(line);
      request.onViolation(line);
    },
  })
    .finally(watch.end)
    .catch(async (error: unknown) => {
      if (onSalvaged === undefined || !isDiskFull(error)) throw error;
      const reason = error.message;
      const found = await findingInPrefix(request, request.runDir, { startedAt, reason });
      if (found === null) throw error;
      onSalvaged(error);
      return found;
    });
}
