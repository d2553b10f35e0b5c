import type { CellName } from "../../reports/campaign/campaign.ts";
import type { NowWriter } from "../../reports/campaign/files/now.ts";
import type { RunResult } from "../../reports/result.ts";
import { runLifecycle } from "./run-lifecycle.ts";
import type { RunRequest } from "./run-request.ts";

/** Executes the run and publishes its progress in its folder, for `whitewater serve`. */
export function runWatched(
  request: RunRequest,
  { now, name }: { readonly now: NowWriter; readonly name: CellName },
): Promise<RunResult> {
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
  }).finally(watch.end);
}
