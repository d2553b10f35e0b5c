import type { Tally } from "../testing/comparison.ts";

/** A batch of work: `count` histories of one model, generated from one seed. */
export type Job = { readonly model: string; readonly seed: number; readonly count: number };

/** A worker's results. Each difference is a description with its history as JSON lines. */
export type Found = {
  readonly job: Job;
  readonly tally: Tally;
  readonly differences: readonly string[];
};
