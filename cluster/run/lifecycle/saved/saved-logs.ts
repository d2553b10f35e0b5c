import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { CheckedLog } from "porcupine-ts/internal";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { type LoggedRun, logsToCheck } from "../../verdict/checks/logs-to-check.ts";

/** The folder with the logs of a run; null when none were saved, for example because no node was started. */
export function findSavedLogs(runDir: string): string | null {
  const folder = join(runDir, "logs");
  try {
    return readdirSync(folder).length > 0 ? folder : null;
  } catch {
    return null;
  }
}

/** Reads the nodes' logs in a run's folder for the `logs` checker. */
export function readSavedLogs(runDir: string, run: LoggedRun): CheckedLog[] {
  const texts = run.nodes.map((node) => {
    const file = join(runDir, "logs", `${basename(node)}.log`);
    return [node, existsSync(file) ? stripVTControlCharacters(readFileSync(file, "utf8")) : ""];
  });
  return logsToCheck(Object.fromEntries(texts), run);
}

/** Like `readSavedLogs`, for a finished run. Empty if the folder has no readable result. */
export function readLogsOfRun(runDir: string): CheckedLog[] {
  try {
    const result = JSON.parse(readFileSync(join(runDir, "result.json"), "utf8"));
    return readSavedLogs(runDir, {
      nodes: result.nodes,
      records: result.faults as FaultRecord[],
      startedMs: Date.parse(result.startedAt),
      endNs: result.durationMs * 1e6,
      safeUntilNs: result.checkedUntilNs ?? Number.POSITIVE_INFINITY,
    });
  } catch {
    return [];
  }
}

/** Sets `logFolder` on an error that ended a run, so that whoever prints the error can print the path. */
export function withSavedLogs(error: unknown, runDir: string): unknown {
  const logFolder = findSavedLogs(runDir);
  return error instanceof Error && logFolder !== null ? Object.assign(error, { logFolder }) : error;
}
