/**
 * The significance level. A comparison tests four figures at 1 in 100 each, so at most one campaign in 25 reports a false
 * difference.
 */
const accidentBelow = 0.01;
/** The two-sided critical value of the normal distribution for that level. */
const standardDeviations = 2.576;

/** The number of pairs needed for significance when all pairs differ in the same direction. */
export const pairsMin = 9;

/**
 * Returns 1 for a significant increase, -1 for a significant decrease and 0 otherwise. Uses Wilcoxon's signed rank test (1945)
 * in its normal approximation with continuity correction. `changes` has one value per pair. Zeros are ignored, and only the
 * ranks of the other magnitudes matter.
 */
export function trendBeyondChance(changes: readonly number[]): number {
  const sorted = changes.filter((change) => change !== 0).sort((a, b) => size(a) - size(b));
  let [balance, squares] = [0, 0];
  for (let from = 0, to = 0; from < sorted.length; from = to) {
    while (to < sorted.length && size(sorted[to]) === size(sorted[from])) to++;
    // Ties share their average rank.
    const rank = (from + 1 + to) / 2;
    for (const change of sorted.slice(from, to)) balance += Math.sign(change) * rank;
    squares += (to - from) * rank * rank;
  }
  const isBeyond = Math.abs(balance) - 1 > standardDeviations * Math.sqrt(squares);
  return isBeyond ? Math.sign(balance) : 0;
}

function size(change = 0): number {
  return Math.abs(change);
}

/** How many of the runs showed something. */
export type Share = { readonly seen: number; readonly runs: number };

/** Whether two rates differ significantly, by Fisher's exact test (1922), two-sided. */
export function isShareBeyondChance(a: Share, b: Share): boolean {
  const seen = a.seen + b.seen;
  // The probabilities of the other possible outcomes, relative to that of the observed outcome.
  const [fewest, most] = [Math.max(0, seen - b.runs), Math.min(seen, a.runs)];
  const step = (ofA: number): number =>
    ((seen - ofA) * (a.runs - ofA)) / ((ofA + 1) * (b.runs - seen + ofA + 1));
  const others: number[] = [];
  for (let ofA = a.seen, chance = 1; ofA < most; ofA++) {
    chance *= step(ofA);
    others.push(chance);
  }
  for (let ofA = a.seen, chance = 1; ofA > fewest; ofA--) {
    chance /= step(ofA - 1);
    others.push(chance);
  }
  // Equal probabilities may differ by rounding errors.
  const rare = others.filter((chance) => chance <= 1 + 1e-7);
  return 1 + sum(rare) < accidentBelow * (1 + sum(others));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
