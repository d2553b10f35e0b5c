import type { OverCampaigns } from "./campaign-summary.ts";
import type { OutcomeCounts } from "./cells.ts";
import { type Interval, wilsonInterval } from "./scorecard.ts";

/** How a cell's runs differ in their verdicts. */
export type Flakiness = OverCampaigns & {
  /** The number of invalid runs, out of the valid and invalid runs. */
  readonly invalid: number;
  readonly decided: number;
  /** The confidence interval of `invalid / decided`. */
  readonly interval: Interval;
  /** Undecided runs are counted separately, because they are not evidence either way. */
  readonly undecided: OutcomeCounts;
  /** `mixed`: valid and invalid runs. `undecided`: one verdict, plus undecided runs. `steady`: neither. */
  readonly kind: "mixed" | "undecided" | "steady";
};

/** Sorts mixed cells first, the most evenly mixed at the top, and the rest by how much is undecided. */
export function flakinessOf(cells: Iterable<OverCampaigns>): Flakiness[] {
  return [...cells]
    .map(rateCell)
    .sort(
      (a, b) =>
        order[a.kind] - order[b.kind] || evenness(b) - evenness(a) || undecided(b) - undecided(a),
    );
}

const order = { mixed: 0, undecided: 1, steady: 2 } as const;

function rateCell(cell: OverCampaigns): Flakiness {
  const { valid = 0, invalid = 0, skipped: _, ...rest } = cell.counts;
  const decided = valid + invalid;
  const isPartlyDecided = undecided(cell) > 0 && decided > 0;
  const kind = valid > 0 && invalid > 0 ? "mixed" : isPartlyDecided ? "undecided" : "steady";
  const interval = wilsonInterval(invalid, decided);
  return { ...cell, invalid, decided, interval, undecided: rest, kind };
}

/** 0 if all runs agree, and 0.5 if they are split evenly. */
function evenness({ invalid, decided }: Flakiness): number {
  return decided === 0 ? 0 : Math.min(invalid, decided - invalid) / decided;
}

function undecided({ counts }: OverCampaigns): number {
  return (counts.unknown ?? 0) + (counts.vacuous ?? 0) + (counts.environment ?? 0);
}
