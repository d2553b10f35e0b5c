import { type Op, worstFirst } from "porcupine-ts";
import { exchangesIn } from "porcupine-ts/internal";
import type { CheckerResult } from "../../../../reports/result.ts";
import type { Moment } from "../../../interfaces/trace-check.ts";

/** When and on which node the operations of each check's worst anomaly ran. The checks of traces keep more detail around them. */
export function namedMoments(checks: readonly CheckerResult[], ops: readonly Op[]): Moment[] {
  const named = new Set(
    checks
      .flatMap(({ anomalies }) => worstFirst(anomalies).slice(0, 1))
      .flatMap(({ operation, related, core = [] }) =>
        [operation ?? [], related, core.map(({ index }) => index)].flat(),
      ),
  );
  if (named.size === 0) return [];
  return exchangesIn(ops).flatMap(({ call, end }) =>
    named.has(call.index) && end?.node !== undefined
      ? { node: end.node, from: call.time, to: end.time }
      : [],
  );
}
