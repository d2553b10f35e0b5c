import type { ExplorationStats, TrialLine } from "porcupine-ts/internal";
import type { Test } from "tap";
import { exploreFeature, type Feature } from "./framework.ts";

type Explored = ReturnType<typeof exploreFeature> &
  Required<Pick<ExplorationStats, "pairs" | "results">> & { trials: TrialLine[] };

export function run(t: Test, feature: Feature, only?: string, budgetMs?: number): Explored {
  const result = exploreFeature(t, feature, only ? { only: [only] } : {}, budgetMs);
  const { pairs, results = [] } = result.stats as ExplorationStats;
  const trials = result.ops.flatMap(({ f, value }) => (f === "trial" ? (value as TrialLine) : []));
  return { ...result, pairs, results, trials };
}
