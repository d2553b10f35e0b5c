import { hostname } from "node:os";
import { join } from "node:path";
import { hasCode } from "../../errors.ts";
import { isListOf, isNumber, isRecord, isText } from "../../schema/shapes.ts";
import { readJson } from "./read-plain-file.ts";
import { type CampaignStatus, statusFile } from "./status-file.ts";

const bytesMax = 2 ** 20;

/** Returns a folder's live status, or null if nothing is running or the writing process is gone. */
export async function readStatusFile(folder: string): Promise<CampaignStatus | null> {
  const now = await readLastStatus(folder);
  return now !== null && isAlive(now) ? now : null;
}

/** Like `readStatusFile`, but also returns the last status of a process that was killed. */
export async function readLastStatus(folder: string): Promise<CampaignStatus | null> {
  const now = await readJson(join(folder, statusFile), bytesMax);
  return isStatus(now) ? now : null;
}

// A running process rewrites the file every 5 s. On another host, only the file's age shows whether that process is alive. On
// this host, the PID decides, and the long limit guards against a PID that was reused.
const silentMsMax = 3_600_000;
const foreignSilentMsMax = 120_000;

function isAlive({ pid, host, updatedAt }: CampaignStatus): boolean {
  const silentMs = Date.now() - Date.parse(updatedAt);
  if (host !== hostname()) return silentMs < foreignSilentMsMax;
  try {
    process.kill(pid, 0);
  } catch (error) {
    if (!hasCode(error, "EPERM")) return false;
  }
  return silentMs < silentMsMax;
}

function isStatus(value: unknown): value is CampaignStatus {
  if (!isRecord(value)) return false;
  const { whitewater, kind, runs } = value;
  return (
    whitewater === 1 &&
    (kind === "campaign" || kind === "run") &&
    ["name", "host", "startedAt", "updatedAt"].every((name) => isText(value[name])) &&
    ["pid", "done", "total"].every((name) => isNumber(value[name])) &&
    Array.isArray(runs) &&
    runs.every(isRunStatus)
  );
}

function isRunStatus(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const names = ["workload", "schedule", "subject", "driver", "progress"];
  return (
    names.every((name) => isText(value[name])) &&
    isNumber(value["seed"]) &&
    (value["bug"] === null || isText(value["bug"])) &&
    isListOf(value["violations"], isText)
  );
}
