// A variant is one configuration of a system, and a cell is one combination of a campaign's matrix.
// Variants do not multiply the cells. Instead, the seeds of a cell go through them in turn.
import type { CampaignRun, Combination } from "./expand-matrix.ts";

/** The cells of a matrix, and the variants of its system among which each cell's seeds choose. */
export type VariantSampler = {
  /** One for each cell, with its first variant. */
  readonly combinations: readonly Combination[];
  /** The run of a cell with this seed, in the variant that the seed chooses. */
  readonly withSeed: (cell: Combination, seed: number) => CampaignRun;
};

/**
 * `first` is the matrix with each system's default variant, and `others` has its cells in the other variants. A cell may exist
 * only in some variants, because the default schedules depend on what the system promises. `nodesOf` gives the size of a variant.
 */
export function sampleVariants(
  first: readonly Combination[],
  others: readonly Combination[],
  nodesOf: (cell: Combination) => number | undefined,
): VariantSampler {
  const cells = new Map<string, Combination[]>();
  const combinations = [...first];
  for (const [at, cell] of [...first, ...others].entries()) {
    if (cell.variant === undefined) continue;
    const same = cells.getOrInsert(keyOf(cell), []);
    if (same.length === 0 && at >= first.length) combinations.push(cell);
    same.push(cell);
  }
  for (const [key, all] of cells) {
    // A workload that sets `nodes` does not test the variants of other sizes.
    const fitting = all.filter((cell) => nodesOf(cell) === cell.workload.nodes);
    if (fitting.length > 0) cells.set(key, fitting);
  }
  const pairs = [...new Set(combinations.map(pairOf))];
  return {
    combinations,
    withSeed: (cell, seed) => {
      const choices = cell.variant && cells.get(keyOf(cell));
      if (choices === undefined) return { ...cell, seed };
      // Each cell starts at another variant, so that a campaign with few seeds still covers them.
      const turn = seed - 1 + pairs.indexOf(pairOf(cell));
      return { ...(choices.at(turn % choices.length) ?? cell), seed };
    },
  };
}

/** Runs that differ only in their image are compared, so they need the same variant. */
function pairOf({ entry, workload, schedule }: Combination): string {
  return JSON.stringify([entry, workload.subject, schedule]);
}

function keyOf(cell: Combination): string {
  return JSON.stringify([pairOf(cell), cell.system, cell.bug, cell.image?.source]);
}
