/** `isExact: false` marks a lower bound. */
export type Total = { readonly count: number; readonly isExact: boolean };

/**
 * The full extent of what an `invalid` check found, stored as `stats.totals`. The list of anomalies is capped, so its
 * length does not give these numbers.
 */
export type Totals = {
  /** Keys with at least one anomaly. `names` lists up to 1,000 of them. */
  readonly keys: Total & { readonly names?: readonly string[] };
  /** Acknowledged writes that were lost, and the number of keys that lost any. Absent if no loss was proven. */
  readonly lostWrites?: Total & { readonly keys: number };
};

/** The total of these keys. The only object of a history without keys has no name. */
export function totalOfKeys(
  keys: readonly (string | undefined)[],
  isExact: boolean,
): Totals["keys"] {
  const names = keys.filter((key) => key !== undefined).slice(0, 1000);
  return { count: keys.length, isExact, names };
}
