import type { Anomaly } from "porcupine-ts";
import type { SimOptions, SimSummary } from "../../../run/execute/sim-summary.ts";
import type { DriverResult } from "../../../run/run-request.ts";
import type { SimRequest } from "../driver/simulate-run.ts";
import type { SimTask } from "../sim-plan.ts";

/** One run for a simulator thread: a run that writes nothing, or a run that keeps its files. */
export type Job = { readonly seed: number } & (
  | (SimOptions & { readonly kind: "memory" })
  | (Pick<SimRequest, "runDir" | "header"> & {
      readonly kind: "files";
      /** A 32-bit flag that both threads share. A nonzero value asks the run to end early. */
      readonly interrupted: SharedArrayBuffer;
    })
);

export type ResultOf<Of extends Job> = {
  memory: SimSummary;
  files: DriverResult;
}[Of["kind"]];

/** What a run that keeps its files reports while it is in progress. */
export type JobEvent = { readonly progress: string } | { readonly anomaly: Anomaly };

/** `task` is null if it is the same as for the previous job. */
export type ToWorker = { readonly job: Job; readonly task: SimTask | null };
export type FromWorker = JobEvent | { readonly result: ResultOf<Job> };
