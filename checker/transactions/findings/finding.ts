import type { AnomalyName } from "../anomalies.ts";

/** An anomaly that shows without a cycle of transactions. */
export type IsolationFinding = {
  readonly name: AnomalyName;
  readonly key: number;
  /** The transaction that shows it, then those that it contradicts. */
  readonly transactions: readonly number[];
  /** The access that shows it; absent where two transactions do. */
  readonly access?: number;
  /** The value that is wrong there. */
  readonly version?: number;
};
