/** Quantiles of a list of numbers. Each quantile is one of the numbers. */
export type Quantiles = {
  readonly min: number;
  readonly p50: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
};

/** Nearest-rank quantiles, ignoring NaN. Returns null if there are no numbers. */
export function quantilesOf(figures: readonly number[]): Quantiles | null {
  const sorted = Float64Array.from(figures.filter((figure) => !Number.isNaN(figure))).sort();
  if (sorted.length === 0) return null;
  const at = (share: number): number =>
    sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? 0;
  return { min: at(0), p50: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}
