import type { Anomaly } from "porcupine-ts";
import type { DriverResult, InMemoryResult } from "../../run/run-request.ts";
import type { SimRequest } from "../driver/simulate-run.ts";
import type { SimTask } from "../sim-plan.ts";
import type { Repeats, SeedResult } from "../sweep/run-seed.ts";

/** One run for a simulator thread: a seed of a sweep, a run that writes nothing, or a run that keeps its files. */
export type Job = { readonly seed: number } & (
  | { readonly kind: "sweep"; readonly repeats: Repeats }
  | { readonly kind: "memory" }
  | (Pick<SimRequest, "runDir" | "header"> & {
      readonly kind: "files";
      /** A 32-bit flag that both threads share. A nonzero value asks the run to end early. */
      readonly interrupted: SharedArrayBuffer;
    })
);

export type ResultOf<Of extends Job> = {
  sweep: SeedResult;
  memory: InMemoryResult;
  files: DriverResult;
}[Of["kind"]];

/** What a run that keeps its files reports while it is in progress. */
export type JobEvent = { readonly progress: string } | { readonly anomaly: Anomaly };

/** `task` is null if it is the same as for the previous job. */
export type ToWorker = { readonly job: Job; readonly task: SimTask | null };
export type FromWorker = JobEvent | { readonly result: ResultOf<Job> };
