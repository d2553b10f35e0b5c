import { renameSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import type { CellName } from "../campaign.ts";

/** The live status in `now.json`. The file exists only while a process is working in the folder. */
export type CampaignStatus = {
  readonly whitewater: 1;
  readonly kind: "campaign" | "run";
  readonly name: string;
  /** The PID and host of the working process. */
  readonly pid: number;
  readonly host: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly updatedAt: string;
  /** The numbers of finished runs and of all runs. */
  readonly done: number;
  readonly total: number;
  /** Present if the campaign runs until this budget is spent, whatever its `total`. */
  readonly endsAfterMs?: number | undefined;
  /** Elapsed milliseconds, summed over all resumes. Absent in files from earlier versions. */
  readonly spentMs?: number;
  /** The runs in progress, in start order. */
  readonly runs: readonly RunStatus[];
};

/** A run in progress. */
export type RunStatus = CellName & {
  readonly seed: number;
  readonly driver: string;
  readonly startedAt: string;
  /** The duration of the run's load. */
  readonly loadMs: number;
  /** The latest line of progress. */
  readonly progress: string;
  /** The first few violations found so far, one sentence each. */
  readonly violations: readonly string[];
};

/** The name of the file, in a campaign's folder or in a RUN_DIR. */
export const statusFile = "now.json";

/** Publishes the live status to readers of the folder. Never throws, because a full disk must not end a run. */
export type StatusFileWriter = {
  begin(run: Omit<RunStatus, "startedAt" | "progress" | "violations">): RunWatch;
  /** Counts a run as finished or skipped. */
  done(): void;
  /** Removes the file. */
  close(): void;
};

/** Reports the live status of one run. */
export type RunWatch = {
  progress(line: string): void;
  violation(line: string): void;
  /** The change is written with the next update, when the run is counted as done or another run begins. */
  end(): void;
};

const everyMs = 500;
/** Regular writes preserve the elapsed time of a killed campaign, and let readers treat a stale file as abandoned. */
const heartbeatMs = 5000;
const violationsMax = 20;

export function openStatusFile(
  folder: string,
  of: Pick<CampaignStatus, "kind" | "name" | "total" | "endsAfterMs">,
  before: Required<Pick<CampaignStatus, "done" | "spentMs">> = { done: 0, spentMs: 0 },
): StatusFileWriter {
  const startedAt = new Date().toISOString();
  const startMs = performance.now() - before.spentMs;
  const runs = new Map<RunWatch, RunStatus>();
  let { done } = before;
  let writtenMs = Number.NEGATIVE_INFINITY;

  function write(isUrgent: boolean): void {
    if (!isUrgent && performance.now() - writtenMs < everyMs) return;
    writtenMs = performance.now();
    const updatedAt = new Date().toISOString();
    const who = { pid: process.pid, host: hostname(), startedAt, updatedAt };
    const spentMs = Math.round(performance.now() - startMs);
    const now: CampaignStatus = {
      whitewater: 1,
      ...of,
      ...who,
      done,
      spentMs,
      runs: [...runs.values()],
    };
    const file = join(folder, statusFile);
    try {
      writeFileSync(`${file}.part`, `${JSON.stringify(now)}\n`);
      renameSync(`${file}.part`, file);
    } catch {
      // A failed write affects only the live view.
    }
  }

  function begin(begun: Parameters<StatusFileWriter["begin"]>[0]): RunWatch {
    let run: RunStatus = {
      ...begun,
      startedAt: new Date().toISOString(),
      progress: "",
      violations: [],
    };
    const updateRun = (change: Partial<RunStatus>, isUrgent: boolean): void => {
      run = { ...run, ...change };
      runs.set(watch, run);
      write(isUrgent);
    };
    const watch: RunWatch = {
      progress: (progress) => updateRun({ progress }, false),
      violation: (line) => {
        if (run.violations.length >= violationsMax) return;
        updateRun({ violations: [...run.violations, line] }, true);
      },
      end: () => void runs.delete(watch),
    };
    updateRun({}, true);
    return watch;
  }

  write(true);
  const heartbeat = setInterval(write, heartbeatMs, true).unref();
  return {
    begin,
    done: () => {
      done++;
      write(true);
    },
    close: () => {
      clearInterval(heartbeat);
      for (const file of [statusFile, `${statusFile}.part`])
        rmSync(join(folder, file), { force: true });
    },
  };
}
