import { checker } from "../checkers/collections/change-feed.ts";
import { createRandom } from "./random.ts";
import { reference } from "./references/change-feed.ts";
import { generateFeed, simulateFeed } from "./references/feed-store.ts";
import { unlimited } from "./script.ts";

export type FeedComparison = {
  /** How many histories had each verdict and each class of anomaly. */
  readonly reached: Record<string, number>;
  readonly differences: string[];
};

/** For each seed, compares the verdict with the reference's, and checks a store without a defect at some consistency level. */
export function compareFeeds(promises: object, seeds: number): FeedComparison {
  const { reached, differences }: FeedComparison = { reached: {}, differences: [] };
  for (let seed = 1; seed <= seeds; seed++) {
    const random = createRandom(seed);
    const one = generateFeed(random, promises);
    const { verdict, anomalies, summary } = checker.check(one.ops, one.options, unlimited);
    for (const name of new Set([verdict, ...anomalies.flatMap((it) => it.class ?? [])]))
      reached[name] = (reached[name] ?? 0) + 1;
    const otherwise = reference.isUndecided?.(one) ? "unknown" : "valid";
    const expected = reference.holds(one) ? otherwise : "invalid";
    if (verdict.replace("vacuous", "valid") !== expected)
      differences.push(`seed ${seed}: expected ${expected}, got ${verdict}: ${summary}`);

    const consistency = random.pick(["linearizable", "causal", "session", "eventual"]);
    const options = { ...promises, consistency };
    const correct = checker.check(simulateFeed(random, options, null), options, unlimited);
    if (correct.verdict === "invalid")
      differences.push(`seed ${seed}: false alarm at ${consistency}: ${correct.summary}`);
  }
  return { reached, differences };
}
