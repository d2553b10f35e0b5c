import { canonicalJson } from "../base/json.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import { failedSetterOf, valuesSetBy } from "../history/failed-calls.ts";
import type { Operation } from "../history/operation.ts";
import type { Operations } from "../history/operations.ts";
import { at } from "./wording.ts";

/**
 * If an operation saw a value that only a failed operation set (or set again), names that failed operation in the anomaly,
 * because the store or the client is wrong about it. `others` are all operations on the same object. Any other anomaly is
 * returned unchanged.
 */
export function nameFailedSetter(
  anomaly: Anomaly,
  operations: Operations,
  culprit: Operation,
  others: readonly Operation[],
): Anomaly {
  if ((operations.failed?.count ?? 0) === 0) return anomaly;
  const isPhantom = anomaly.kind === "phantom";
  if (!isPhantom && anomaly.kind !== "stale-read") return anomaly;
  const written = new Set<string>();
  for (const other of others) {
    if (other !== culprit)
      for (const value of valuesSetBy(other.input)) written.add(canonicalJson(value));
  }
  for (const value of valuesSeenBy(culprit, isPhantom)) {
    if (written.has(canonicalJson(value)) === isPhantom) continue;
    const failed = failedSetterOf(operations, value, culprit);
    if (failed === null) continue;
    const which = `${failed.f} at index ${failed.index}`;
    const why = `recorded as failed: ${whyFailed(failed.f)}`;
    const seen = JSON.stringify(value);
    if (!isPhantom) {
      return { ...anomaly, reason: `${anomaly.reason}, except for the ${which}, which was ${why}` };
    }
    const expected = `only the ${which}, which was recorded as failed, had set ${seen}`;
    const core = anomaly.core?.map((one) =>
      one.index === culprit.index ? { ...one, expected } : one,
    );
    const reason = `${at(culprit)} saw ${seen}, which only the ${which} sets, and that ${failed.f} was ${why}`;
    return { ...anomaly, expected, reason, ...(core === undefined ? {} : { core }) };
  }
  return anomaly;
}

/** Explains how a failed operation's effect can be visible. */
export function whyFailed(f: string): string {
  return `either a failed ${f} took effect, or the client records timeouts as failures`;
}

/** The observed values that some operation must have set. With `isPhantom`, includes a list's elements. */
export function valuesSeenBy({ f, input, output }: Operation, isPhantom: boolean): unknown[] {
  const seen = f === "cas" && Array.isArray(input) ? input[0] : output;
  const parts = Array.isArray(seen) && isPhantom ? [seen, ...seen] : valuesSetBy(seen).slice(-1);
  return parts.filter((value) => value !== undefined && value !== null);
}
