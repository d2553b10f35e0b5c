import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Tally } from "../rate.ts";
import type { Shrunk } from "./shrink.ts";

/** The contents of a run's `shrink.json`. Its paths are relative to the run's folder. */
export type ShrinkRecord = Pick<Shrunk, "seed" | "before" | "after" | "runs" | "stopped"> & {
  readonly kind: string;
  readonly driver: string;
  /** How many of the candidates' runs were no evidence either way. */
  readonly undecided: number;
  readonly tookMs: number;
  /** Whether a run of the finished file failed in the same way. `shrunk/` is then the folder of that run. */
  readonly verified: boolean;
  /** The outcomes of the runs of the finished file. */
  readonly rate: Tally;
  /** One line of YAML for each entry or step. */
  readonly schedule: readonly string[];
  readonly workload: string;
  /** Null unless the file is verified. */
  readonly report: string | null;
  readonly command: string;
};

export const shrinkFile = "shrink.json";

/** Null if the run was never shrunk, or if the file is damaged. */
export function readShrinkRecord(runDir: string): ShrinkRecord | null {
  try {
    const record = JSON.parse(readFileSync(join(runDir, shrinkFile), "utf8"));
    const counts = [record.before.faults, record.after.faults, record.rate.same];
    const lines = [...record.schedule, record.workload, record.command];
    const isWhole = counts.every(Number.isInteger) && lines.every((one) => typeof one === "string");
    return isWhole && Array.isArray(record.schedule) ? record : null;
  } catch {
    return null;
  }
}
