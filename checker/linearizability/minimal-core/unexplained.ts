import { plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { CheckResult } from "../../contracts/checker.ts";
import type { Operations } from "../../history/operations.ts";

/** The anomaly for a partition without an order (`rows`), before any explanation is computed. */
export function unexplained(operations: Operations, rows: Int32Array): Anomaly {
  const key = operations.keys[operations.key[rows[0] ?? -1] ?? -1];
  const where = key === undefined ? "" : ` on key ${key}`;
  return {
    kind: "unordered",
    ...(key === undefined ? {} : { key }),
    related: [],
    reason: `no order explains the ${plural(rows.length, "operation")}${where}`,
  };
}

/** The summary of a valid history. */
export function linearizableSummary(operations: number, keys: number): string {
  return `no anomalies in ${plural(operations, "operation")} on ${plural(keys, "key")}`;
}

/** Appends to an explanation the reason why it is incomplete. */
export function cutShortText(text: string, why: string): string {
  return `${text}; the explanation is incomplete: ${why}`;
}

/** Marks a result whose verdict is certain but whose explanation was cut short. */
export function cutShort(result: CheckResult, why: string): CheckResult {
  const anomalies = result.anomalies.map((anomaly) => {
    const text = anomaly.reason ?? anomaly.observed;
    return text === undefined ? anomaly : { ...anomaly, reason: cutShortText(text, why) };
  });
  return { ...result, summary: cutShortText(result.summary, why), anomalies };
}
