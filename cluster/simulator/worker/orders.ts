import type { Anomaly } from "porcupine-ts";
import type { Driven, UnwrittenRun } from "../../run/run-request.ts";
import type { RunOrder } from "../driver/play-run.ts";
import type { SimTask } from "../sim-plan.ts";
import type { Repeats, SeedResult } from "../sweep/run-seed.ts";

/** One seed of a sweep, for a thread that already has the task. */
export type SeedOrder = { readonly seed: number; readonly repeats: Repeats };

/** A run that includes its task. It either writes nothing or keeps its files. */
export type TaskOrder = { readonly seed: number; readonly task: SimTask } & (
  | object
  | (Pick<RunOrder, "runDir" | "header"> & {
      /** A 32-bit flag that both threads share. A nonzero value asks the run to end early. */
      readonly interrupted: SharedArrayBuffer;
    })
);

/** The result of a `TaskOrder`. */
export type RunAnswer = { readonly unwritten: UnwrittenRun } | { readonly driven: Driven };

export type FromWorker =
  | { readonly progress: string }
  | { readonly anomaly: Anomaly }
  | { readonly result: SeedResult }
  | RunAnswer;
