import type { AnomalyName } from "../anomalies.ts";
import type { DependencyName } from "../graph/graph.ts";
import type { Level } from "../levels.ts";

/** One step of a transaction: `["append", key, element]`, `["w", key, value]` or `["r", key, what was read]`. */
export type MicroOperation<Key = unknown> = readonly [f: string, key: Key, value: unknown];

/** A transaction that an anomaly names. Explanations call it T followed by the index of its invocation. */
export type NamedTransaction = {
  /** `index` of the invocation in the history. */
  readonly index: number;
  readonly process: number;
  readonly outcome: "ok" | "fail" | "info";
  /** Its micro-operations, as in the history: `["append", 3, 1]`. */
  readonly operations: readonly MicroOperation[];
};

/** Why one transaction comes before another in every order. */
export type Dependency = {
  /** Indices of their invocations. */
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyName;
  /** The key that the two share; absent for `process` and `realtime`. */
  readonly key?: unknown;
  /** The value that `from` last wrote or read on that key; null for no value. */
  readonly before?: unknown;
  /** The value that `to` wrote. */
  readonly after?: unknown;
  /** Index of the transaction whose read shows the order of the two values. */
  readonly shownBy?: number;
  /** The dependency, described in a sentence. */
  readonly reason: string;
};

/** An order of two writes that no read shows directly. It holds because the opposite order closes a cycle. */
export type ForcedOrder = {
  /** The conclusion, as a `ww` dependency. */
  readonly order: Dependency;
  /** The cycle that the opposite order would close. It may use earlier forced orders. */
  readonly otherwise: readonly Dependency[];
};

/** One of the two possible orders of two writes, and why it fails. Either `cycle` or `cases` is empty. */
export type IsolationCase = {
  /** The order that this case assumes, as a `ww` dependency. */
  readonly assumed: Dependency;
  readonly forced: readonly ForcedOrder[];
  readonly cycle: readonly Dependency[];
  readonly cases: readonly IsolationCase[];
};

/** A machine-readable form of a transaction anomaly. */
export type IsolationAnomaly = {
  readonly name: AnomalyName;
  readonly title: string;
  /** The typical effect on users. */
  readonly effect: string;
  /** The weakest isolation levels that do not allow it. */
  readonly excludes: readonly Level[];
  readonly transactions: readonly NamedTransaction[];
  /** A cycle in which each edge leads to the next and the last to the first; empty if the anomaly needs no cycle. */
  readonly cycle: readonly Dependency[];
  /** The orders of writes on which `cycle` or `cases` depend, in the order of their deduction. */
  readonly forced?: readonly ForcedOrder[];
  /** If no single cycle explains the anomaly: two cases that both fail. `cycle` is then empty. */
  readonly cases?: readonly IsolationCase[];
};
