import { plural } from "../wording/describe.ts";
import { type CampaignResult, type CampaignRun, outcomeOf } from "./campaign.ts";
import { showsFinding } from "./cells.ts";
import { some } from "./evidence-gaps.ts";

type Sampled = Pick<CampaignResult, "runs" | "variants">;

/** One value of a dimension in a system's `variants`. */
export type VariantValue = {
  readonly subject: string;
  readonly dimension: string;
  readonly value: string;
  /** The runs with this value that were not skipped. */
  readonly runs: readonly CampaignRun[];
  /** Those of them that are valid or invalid. */
  readonly conclusive: readonly CampaignRun[];
};

export function variantValues({ runs: all, variants = {} }: Sampled): VariantValue[] {
  return Object.entries(variants).flatMap(([subject, dimensions]) => {
    const own = all.filter((run) => run.subject === subject && run.skipped === undefined);
    return Object.entries(dimensions).flatMap(([dimension, values]) =>
      values.map((value) => {
        const runs = own.filter(({ variant }) => variant?.[dimension] === value);
        const conclusive = runs.filter((run) => ["valid", "invalid"].includes(outcomeOf(run)));
        return { subject, dimension, value, runs, conclusive };
      }),
    );
  });
}

/**
 * `reads=serializable in 4 of 4 runs, reads=linearizable in 0 of 4 runs`, for each dimension of the finding's system. The
 * dimension whose values differ most comes first, because it is the likeliest cause.
 */
export function variantsOfFinding(values: readonly VariantValue[], finding: string): string[] {
  const counted = values
    .filter(({ conclusive }) => conclusive.length > 0)
    .map(({ conclusive, ...one }) => {
      const found = conclusive.filter((run) => showsFinding(run, finding));
      const text = `${one.dimension}=${one.value} in ${found.length} of ${plural(conclusive.length, "run")}`;
      return { ...one, text, rate: found.length / conclusive.length };
    })
    .sort((a, b) => b.rate - a.rate);
  const own = counted.filter(({ subject }) => subject === counted[0]?.subject);
  return [...new Set(own.map(({ dimension }) => dimension))]
    .map((dimension) => own.filter((one) => one.dimension === dimension))
    .filter(([most]) => most !== undefined && most.rate > 0)
    .map((same) => ({ same, spread: (same[0]?.rate ?? 0) - (same.at(-1)?.rate ?? 0) }))
    .sort((a, b) => b.spread - a.spread)
    .map(({ same }) => same.map(({ text }) => text).join(", "));
}

/** A sentence about the values for which the campaign has no evidence, if there are any. */
export function untestedVariantsInWords(result: Sampled): string[] {
  const names = variantValues(result)
    .filter(({ conclusive }) => conclusive.length === 0)
    .map(({ subject, dimension, value, runs }) => {
      const why = runs.length === 0 ? "never ran" : "had no conclusive run";
      return `${subject} with ${dimension}=${value} ${why}`;
    });
  return names.length === 0 ? [] : [`Untested variants: ${some(names)}.`];
}
