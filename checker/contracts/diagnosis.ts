/** What an anomaly is, and the part that other operations play in it. The anomaly's `operation` is the culprit. */
export type Diagnosis = {
  readonly pattern: Pattern;
  /** The class that these operations prove. Nodes, faults and later operations may show a more exact one. */
  readonly class: string;
  /** `index` of the operation that contradicts the culprit most directly. */
  readonly rival?: number;
  /** `index` of the write of the value that the culprit read. */
  readonly source?: number;
  /** The element of a list or set that the anomaly is about, as JSON. */
  readonly element?: string;
};

export type Pattern =
  /** The rival had read or created a later version. */
  | "older-version"
  /** The culprit was accepted although the rival had read or created a later version. */
  | "overtaken-put"
  /** The rival was rejected because the key had left the version that the culprit read later. */
  | "left-version"
  /** The culprit and the rival both replaced one version. */
  | "two-puts"
  /** The culprit and the rival show different values for one version. */
  | "two-values"
  /** No put can have created the value at the version that was read. */
  | "unwritten-value"
  /** The culprit was rejected at the version that the rival had read or created. */
  | "wrong-rejection"
  /** The element was read more often than it can be there. The rival added it. */
  | "repeated-element"
  | "unwritten-element"
  /** The read lacks an element that the rival had added or read. */
  | "missing-element"
  /** The culprit and the rival read different elements at one position. */
  | "two-orders"
  /** The lock was granted to the culprit while the rival held it. */
  | "two-holders"
  /** The culprit released a lock that its client did not hold. The rival, if any, was granted it. */
  | "not-held"
  /** The culprit was rejected although no client can have held the lock. */
  | "held-by-nobody"
  /** The culprit was granted, or wrote with, a token that is not newer than the rival's. */
  | "old-token";
