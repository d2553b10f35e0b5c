import type { Anomaly } from "porcupine-ts";
import type { Driven, UnwrittenRun } from "../../run/run-request.ts";
import type { RunOrder } from "../driver/play-run.ts";
import type { SimTask } from "../sim-plan.ts";
import type { Repeats, SeedResult } from "../sweep/run-seed.ts";

/** One run for a simulator thread: a seed of a sweep, a run that writes nothing, or a run that keeps its files. */
export type Job = { readonly seed: number } & (
  | { readonly kind: "sweep"; readonly repeats: Repeats }
  | { readonly kind: "memory" }
  | (Pick<RunOrder, "runDir" | "header"> & {
      readonly kind: "files";
      /** A 32-bit flag that both threads share. A nonzero value asks the run to end early. */
      readonly interrupted: SharedArrayBuffer;
    })
);

export type ResultOf<Of extends Job> = {
  sweep: SeedResult;
  memory: UnwrittenRun;
  files: Driven;
}[Of["kind"]];

/** What a run that keeps its files reports while it is in progress. */
export type JobEvent = { readonly progress: string } | { readonly anomaly: Anomaly };

/** `task` is null if it is the same as for the previous job. */
export type ToWorker = { readonly job: Job; readonly task: SimTask | null };
export type FromWorker = JobEvent | { readonly result: ResultOf<Job> };
