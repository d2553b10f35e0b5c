import { checker } from "../checkers/collections/partitioned-log.ts";
import { createRandom } from "./random.ts";
import { simulateLog } from "./references/log-broker.ts";
import { findingsOf, randomGuarantees, reference } from "./references/partitioned-log.ts";
import { unlimited } from "./script.ts";

export type LogComparison = {
  /** How many histories had each verdict and each class of anomaly. */
  readonly reached: Record<string, number>;
  readonly differences: string[];
};

/** For each seed, compares the classes of anomalies with the reference's, and checks a broker without a defect. */
export function compareLogs(seeds: number): LogComparison {
  const { reached, differences }: LogComparison = { reached: {}, differences: [] };
  for (let seed = 1; seed <= seeds; seed++) {
    const random = createRandom(seed);
    const one = reference.generate(random);
    const { verdict, stats } = checker.check(one.ops, one.options, unlimited);
    const classes = Object.keys(stats?.["found"] ?? {}).sort();
    for (const name of [verdict, ...classes]) reached[name] = (reached[name] ?? 0) + 1;
    const [got, expected] = [
      verdict === "unknown" || verdict === "vacuous" ? verdict : classes.join(),
      findingsOf(one).join(),
    ];
    if (got !== expected) differences.push(`seed ${seed}: expected [${expected}], got [${got}]`);

    const options = randomGuarantees(random);
    const correct = checker.check(simulateLog(random, options, null), options, unlimited);
    if (correct.verdict === "invalid")
      differences.push(`seed ${seed}: false alarm: ${correct.summary}`);
  }
  return { reached, differences };
}
