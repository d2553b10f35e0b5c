import { type Op, worstFirst } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import type { Moment } from "../../../interfaces/trace-check.ts";

/** The operations named by the worst anomaly of each check, if a node responded to them. */
export function namedMoments(checks: readonly CheckerResult[], ops: readonly Op[]): Moment[] {
  const named = new Set(
    checks
      .flatMap(({ anomalies }) => worstFirst(anomalies).slice(0, 1))
      .flatMap(({ operation, related, core = [] }) =>
        [operation ?? [], related, core.map(({ index }) => index)].flat(),
      ),
  );
  if (named.size === 0) return [];
  const called = new Map<Op["process"], number>();
  const moments: Moment[] = [];
  for (const { index, process, type, time, node } of ops) {
    if (type === "invoke") {
      if (named.has(index)) called.set(process, time);
      continue;
    }
    const from = called.get(process);
    if (from === undefined) continue;
    called.delete(process);
    if (node !== undefined) moments.push({ node, from, to: time });
  }
  return moments;
}
