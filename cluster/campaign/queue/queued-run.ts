import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import type { CampaignRun as Cell } from "../../../workloads/src/reader/expand-matrix.ts";
import type { DriverName } from "../../interfaces/control.ts";
import { projectVersion } from "../../interfaces/utilities/project.ts";
import type { PlanFlags } from "../../run/planning/repeat-command.ts";

// The messages between `campaign --queue` and its workers.

/** The prefix of all Whitewater keys in Redis. */
export const prefix = "whitewater";

/** A run is the same only with the same Whitewater version and the same driver. */
export type Kind = { readonly version: string; readonly driver: string };

/** The name of the run queue for this version. BullMQ does not allow colons in it. */
export function queueName(driver: DriverName): string {
  return `${projectVersion}-${driver}`;
}

/** The job data that a worker receives. It contains no secrets, except any that users wrote into their files. */
export type QueuedRun = {
  readonly cell: Cell;
  readonly flags: Pick<PlanFlags, "image" | "base" | "skipUnsupported">;
  readonly isSample: boolean;
  /** Absent for a built-in system. */
  readonly system?: SentSystem;
};

/** A system file, sent in a folder together with the files that it references. */
export type SentSystem = {
  /** The file's path on the campaign's machine. */
  readonly file: string;
  /** The file's path inside the sent folder. */
  readonly path: string;
  /** Whether the file is also the workload. */
  readonly isWorkload: boolean;
  /** The Redis key of the folder. */
  readonly key: string;
};

/** A progress message from a worker. */
export type ProgressMessage =
  { readonly begun: string } | { readonly progress: string } | { readonly violation: string };

/** The outcome of a run, as JSON. It is sent together with the run's folder, which is named `run`. */
export type Returned = {
  readonly run: CampaignRun;
  readonly end: { readonly error?: WrittenError } | null;
  /** Where the run's folder remains if it was too large to send. */
  readonly leftAt?: string;
};

type WrittenError = { readonly name: string; readonly message: string; readonly code?: unknown };

export function writeEnd(error: unknown): Returned["end"] {
  if (error === undefined) return null;
  if (!(error instanceof Error)) return { error: { name: "Error", message: String(error) } };
  const { name, message } = error;
  return { error: { name, message, ...("code" in error && { code: error.code }) } };
}

export function readError(end: Returned["end"]): Error | undefined {
  return end?.error && Object.assign(new Error(end.error.message), end.error);
}
