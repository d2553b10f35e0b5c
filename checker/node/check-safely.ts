import type { Budget, CheckResult } from "../contracts/checker.ts";
import { cutShort } from "../linearizability/minimal-core/unexplained.ts";
import { isOutOfMemory } from "./limits.ts";
import { matchLines } from "./match-lines.ts";

type Limits = {
  readonly timeoutMs: number;
  readonly configurationsMax: number;
  /** Whether the caller wants the check to stop. */
  readonly isStopped?: () => boolean;
  /** Called when `invalid` is certain, before the explanation. */
  readonly onInvalid?: (result: CheckResult) => void;
};

/**
 * Runs a checker with a time limit and reports how long it took. A checker that throws is `unknown`, unless it was explaining
 * a verdict that it had already reached. Allocation failures are rethrown, so that the thread ends and frees its memory.
 */
export function checkSafely(
  check: (budget: Budget) => CheckResult,
  { timeoutMs, configurationsMax, isStopped = () => false, onInvalid: notify }: Limits,
  isForCaller: (error: unknown) => boolean = () => false,
): { readonly result: CheckResult; readonly tookMs: number } {
  const start = performance.now();
  const shouldStop = (): boolean => performance.now() - start > timeoutMs || isStopped();
  let certain: CheckResult | null = null;
  const onInvalid = (invalid: CheckResult): void => {
    // Keep the first result. For a large history, that one covers the whole file.
    certain ??= invalid;
    notify?.(invalid);
  };
  const match: Budget["matchLines"] = (pattern, lines) =>
    matchLines(pattern, lines, { leftMs: start + timeoutMs - performance.now() });
  const budget = { stepsMax: Infinity, configurationsMax, shouldStop, onInvalid };
  let result: CheckResult;
  try {
    result = check({ ...budget, matchLines: match });
  } catch (error) {
    if (isForCaller(error) || isOutOfMemory(error)) throw error;
    const summary = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    result = endedBy(summary, certain);
  }
  return { result, tookMs: performance.now() - start };
}

/** The result of a terminated check: `unknown`, or the verdict that was already certain. */
export function endedBy(why: string, certain: CheckResult | null): CheckResult {
  if (certain === null) return { verdict: "unknown", summary: why, anomalies: [] };
  return cutShort(certain, why);
}
