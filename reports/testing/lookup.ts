import type { Lookup } from "../explanation/anomaly-analysis.ts";
import type { PairedOperation } from "../operations/operation.ts";

/** Builds a lookup from a list of operations in any order. */
export function lookupIn(operations: readonly PairedOperation[]): Lookup {
  const byCall = [...operations].sort((a, b) => a.call - b.call);
  return {
    at: (index) => operations.find((operation) => operation.index === index),
    onKey: (key) => byCall.filter((operation) => operation.key === key),
  };
}
