import { renameSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import type { CellName } from "../campaign.ts";

/** What goes on in a folder right now: `now.json`, there only while a process works on it. */
export type Now = {
  readonly whitewater: 1;
  readonly kind: "campaign" | "run";
  readonly name: string;
  /** Of the process that works, and the machine that it is on. */
  readonly pid: number;
  readonly host: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly updatedAt: string;
  /** Runs that are done, and runs in all. */
  readonly done: number;
  readonly total: number;
  /** How long it has taken so far, milliseconds, all starts together; absent in files of earlier versions. */
  readonly spentMs?: number;
  /** Those that are going on, in the order in which they began. */
  readonly runs: readonly RunNow[];
};

/** A run that is going on. */
export type RunNow = CellName & {
  readonly seed: number;
  readonly driver: string;
  readonly startedAt: string;
  /** Length of its load, milliseconds. */
  readonly loadMs: number;
  /** The latest line of progress. */
  readonly progress: string;
  /** Found while it runs, one sentence each, the first few. */
  readonly violations: readonly string[];
};

/** The name of the file, in a campaign's folder or in a RUN_DIR. */
export const nowFile = "now.json";

/** Tells whoever watches the folder what goes on. Never throws: a full disk must not end a run. */
export type NowWriter = {
  begin(run: Omit<RunNow, "startedAt" | "progress" | "violations">): RunWatch;
  /** One run less is to come: it has ended, or was left out. */
  done(): void;
  /** Nothing goes on any more: removes the file. */
  close(): void;
};

/** What there is to tell of one run. */
export type RunWatch = {
  progress(line: string): void;
  violation(line: string): void;
  /** Told with what comes next: that it is done, or that another one begins. */
  end(): void;
};

const everyMs = 500;
/** So that a campaign that is killed knows how long it took, and that whoever is silent is gone. */
const heartbeatMs = 5000;
const violationsMax = 20;

export function openNow(
  folder: string,
  of: Pick<Now, "kind" | "name" | "total">,
  before: Required<Pick<Now, "done" | "spentMs">> = { done: 0, spentMs: 0 },
): NowWriter {
  const startedAt = new Date().toISOString();
  const startMs = performance.now() - before.spentMs;
  const runs = new Map<RunWatch, RunNow>();
  let { done } = before;
  let writtenMs = Number.NEGATIVE_INFINITY;

  function write(isUrgent: boolean): void {
    if (!isUrgent && performance.now() - writtenMs < everyMs) return;
    writtenMs = performance.now();
    const updatedAt = new Date().toISOString();
    const who = { pid: process.pid, host: hostname(), startedAt, updatedAt };
    const spentMs = Math.round(performance.now() - startMs);
    const now: Now = { whitewater: 1, ...of, ...who, done, spentMs, runs: [...runs.values()] };
    const file = join(folder, nowFile);
    try {
      writeFileSync(`${file}.part`, `${JSON.stringify(now)}\n`);
      renameSync(`${file}.part`, file);
    } catch {
      // Only somebody who watches misses something.
    }
  }

  function begin(begun: Parameters<NowWriter["begin"]>[0]): RunWatch {
    let run: RunNow = {
      ...begun,
      startedAt: new Date().toISOString(),
      progress: "",
      violations: [],
    };
    const tell = (change: Partial<RunNow>, isUrgent: boolean): void => {
      run = { ...run, ...change };
      runs.set(watch, run);
      write(isUrgent);
    };
    const watch: RunWatch = {
      progress: (progress) => tell({ progress }, false),
      violation: (line) => {
        if (run.violations.length >= violationsMax) return;
        tell({ violations: [...run.violations, line] }, true);
      },
      end: () => void runs.delete(watch),
    };
    tell({}, true);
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
      for (const file of [nowFile, `${nowFile}.part`]) rmSync(join(folder, file), { force: true });
    },
  };
}
