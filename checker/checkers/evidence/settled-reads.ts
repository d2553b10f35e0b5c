import { plural } from "../../base/plural.ts";
import type { Checker, CheckOptions, CheckPart } from "../../contracts/checker.ts";
import { part, type ShownResult } from "../../contracts/parts.ts";
import { never, type Operations, outcomes } from "../../history/operations.ts";
import { hasAnswer, isReadAt, isReadFunction } from "./reads.ts";

/** The option `settled`. A read is settled if it starts that long after the last write, and only settled reads must be fresh. */
export const settledOption = {
  type: "number",
  minimum: 0,
  description:
    "Allow stale reads until this long after the last write to any key. Use it for eventual consistency. Default: no grace period.",
} as const;

const nsPerMs = 1_000_000;

/**
 * Selects the reads called at least `settledMs` after the last call or return of any other kind of operation. Selects all
 * reads if `settledMs` is not set. A read is settled only if the known times prove it.
 */
export function settledReads(operations: Operations, settledMs: unknown): (row: number) => boolean {
  if (typeof settledMs !== "number") return () => true;
  const { count, functions, f, call, return: returned, failed } = operations;
  const isRead = functions.map(isReadFunction);
  let last = -1;
  for (let row = 0; row < count; row++) {
    if (isRead[f[row] ?? 0] === true) continue;
    const at = returned[row] ?? never;
    last = Math.max(last, at === never ? (call[row] ?? 0) : at);
  }
  // A failed write has no effect that could need time to spread.
  const waitFrom = last;
  for (let row = 0; row < (failed?.count ?? 0); row++) {
    if (isRead[failed?.f[row] ?? 0] !== true) last = Math.max(last, failed?.call[row] ?? 0);
  }
  const hasPassed = waitTest(operations, settledMs);
  const first = call.findIndex((at) => at > last && (waitFrom < 0 || hasPassed(waitFrom, at)));
  return (row) => first >= 0 && row >= first;
}

/** Whether `row` was called at least `settledMs` after `earlier` returned, as far as the known times prove it. */
export function settledAfter(
  operations: Operations,
  settledMs: unknown,
): (row: number, earlier: number) => boolean {
  const hasPassed = waitTest(operations, settledMs);
  return (row, earlier) => {
    const [from, to] = [operations.return[earlier] ?? never, operations.call[row] ?? 0];
    return from < to && hasPassed(from, to);
  };
}

/**
 * Tests whether `waitMs` passed between two positions. A time is NaN where it is missing or the clock stepped back, so the first
 * and the last known time between the positions count. Without a wait, the order of the events is enough.
 */
function waitTest(operations: Operations, waitMs: unknown): (from: number, to: number) => boolean {
  if (typeof waitMs !== "number" || waitMs === 0) return () => true;
  const times: number[] = [];
  for (const table of operations.failed ? [operations, operations.failed] : [operations]) {
    for (let row = 0; row < table.count; row++) {
      const end = table.return[row] ?? never;
      times[table.call[row] ?? 0] = table.callTime[row] ?? NaN;
      if (end !== never) times[end] = table.returnTime[row] ?? NaN;
    }
  }
  const next = withLastKnown(Float64Array.from(times).reverse()).reverse();
  const previous = withLastKnown(Float64Array.from(times));
  return (from, to) => (previous[to] ?? NaN) - (next[from] ?? NaN) >= waitMs * nsPerMs;
}

function withLastKnown(times: Float64Array): Float64Array {
  let known = NaN;
  return times.map((time) => {
    if (!Number.isNaN(time)) known = time;
    return known;
  });
}

type Check = NonNullable<Checker["checkOperations"]>;

const keysSettled = part("keys-settled", "a final read of every written key");

/** The parts of a check that has the option `settled`. */
export function settledParts({ settledMs }: CheckOptions): CheckPart[] {
  return typeof settledMs === "number" ? [keysSettled] : [];
}

/** A write to any key restarts the wait, so a key's last read may come too early to count. */
function settledKeys(operations: Operations, settledMs: unknown): number | string {
  const isSettled = settledReads(operations, settledMs);
  const [written, read] = [new Set<number>(), new Set<number>()];
  for (let row = 0; row < operations.count; row++) {
    const key = operations.key[row] ?? -1;
    if (!isReadAt(operations, row)) {
      if (operations.outcome[row] === outcomes.ok) written.add(key);
    } else if (hasAnswer(operations, row) && isSettled(row)) read.add(key);
  }
  const names = [...written].flatMap((key) => (read.has(key) ? [] : (operations.keys[key] ?? [])));
  if (names.length === 0) return read.size;
  const shown = `${names.slice(0, 3).join(", ")}${names.length > 3 ? ", ..." : ""}`;
  return `${plural(names.length, "key")} had no read at least \`settled\` after the last write, so a loss there would go unnoticed (${shown})`;
}

/**
 * Completes a check that has the option `settled`. A pass names the keys that it did not cover. A history that lacks the times
 * to show a settled read is valid if it needed no time to settle.
 */
export function withSettling(check: Check): Check {
  return (operations, options, budget) => {
    const withKeys = (result: ShownResult, settledMs: unknown): ShownResult =>
      result.verdict === "valid" && typeof settledMs === "number"
        ? {
            ...result,
            shown: { ...result.shown, "keys-settled": settledKeys(operations, settledMs) },
          }
        : result;
    const result = withKeys(check(operations, options, budget), options["settledMs"]);
    const lacksTimes = operations.callTime.subarray(0, operations.count).some(Number.isNaN);
    if (result.verdict !== "vacuous" || !options["settledMs"] || !lacksTimes) return result;
    const { onInvalid: _, ...limits } = budget;
    const atOnce = check(operations, { ...options, settledMs: 0 }, limits);
    if (atOnce.verdict !== "invalid") return withKeys(atOnce, 0);
    const summary = `a read after the last write was stale, but the history lacks the times to show that it came ${options["settledMs"]} ms later; record a time in every line, or set settled=0s`;
    return { ...result, verdict: "unknown", summary };
  };
}
