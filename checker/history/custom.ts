import type { Op } from "./history.ts";
import { mapOps } from "./mapped-sink.ts";

/** Hides the custom operations that are not among `functions`. An empty list stands for every function, as in a model. */
export function skipCustom(ops: readonly Op[], functions: readonly string[]): readonly Op[] {
  if (functions.length === 0) return ops;
  const skipped = new Map<string, null>();
  for (const { f, custom } of ops) {
    if (custom !== undefined && !functions.includes(f)) skipped.set(f, null);
  }
  return mapOps(ops, skipped);
}
