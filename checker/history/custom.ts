import { withSkipped } from "../contracts/accounting.ts";
import type { CheckResult } from "../contracts/checker.ts";
import type { Op } from "./history.ts";
import { countIgnored, mapOps } from "./mapped-sink.ts";
import { perHistory } from "./per-history.ts";

/** Hides the custom operations that are not among `functions`. An empty list stands for every function, as in a model. */
export function skipCustom(ops: readonly Op[], functions: readonly string[]): readonly Op[] {
  if (functions.length === 0) return ops;
  const skipped = new Map<string, null>();
  for (const { f, custom } of ops) {
    if (custom !== undefined && !functions.includes(f)) skipped.set(f, null);
  }
  return mapOps(ops, skipped);
}

const ignoredIn = perHistory(countIgnored);

/** Runs a check without the custom operations that it does not know, and counts them as skipped. */
export function checkWithoutCustom(
  ops: readonly Op[],
  functions: readonly string[],
  check: (ops: readonly Op[]) => CheckResult,
): CheckResult {
  const known = skipCustom(ops, functions);
  return withSkipped(check(known), "custom", ignoredIn(known));
}
