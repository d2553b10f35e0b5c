import { models } from "../models.ts";
import { Comparison, type Difference, type Tally } from "../testing/comparison.ts";
import { toLines } from "../testing/lines.ts";
import { createRandom } from "../testing/random.ts";

/** Enough to see what is wrong; a broken engine differs in thousands of histories. */
const differencesMax = 3;

// Finish the current batch when the user interrupts the command.
process.on("SIGINT", () => undefined);
process.on("message", (job: Job) => {
  const model = models[job.model];
  if (model === undefined) throw new RangeError(`no model "${job.model}"`);
  const comparison = new Comparison(model, createRandom(job.seed));
  comparison.run(job.count);
  const { tally } = comparison;
  const shortest = comparison.differences.sort((a, b) => a.operations.length - b.operations.length);
  const differences = shortest.slice(0, differencesMax).map(describe);
  process.send?.({ job, tally, differences } satisfies Found);
});

function describe({ model, engine, problem, operations }: Difference): string {
  return `${model}: ${engine}: ${problem}\n${toLines(operations)}`;
}

/** A batch of work: `count` histories of one model, generated from one seed. */
export type Job = { readonly model: string; readonly seed: number; readonly count: number };

/** A worker's results. Each difference is a description with its history as JSON lines. */
export type Found = {
  readonly job: Job;
  readonly tally: Tally;
  readonly differences: readonly string[];
};
