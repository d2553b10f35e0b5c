/** `isExact: false` marks a lower bound. */
export type Total = { readonly count: number; readonly isExact: boolean };

/**
 * The full extent of what an `invalid` check found, stored as `stats.totals`. The list of anomalies is capped, so its
 * length does not give these numbers.
 */
export type Totals = {
  /** Keys with at least one anomaly. */
  readonly keys: Total;
  /** Acknowledged writes that were lost, and the number of keys that lost any. Absent if no loss was proven. */
  readonly lostWrites?: Total & { readonly keys: number };
};
