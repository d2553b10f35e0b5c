import type { Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import type { Protocol } from "../../../interfaces/protocol.ts";
import type { TracesToCheck } from "../../../interfaces/trace-check.ts";
import { readTraces } from "../../../interfaces/traces/read-traces.ts";

/** Checks a protocol's invariants against a run's traces. Missing trace lines never cause a violation. */
export async function checkProtocol(
  { checker, watch }: Protocol,
  traces: TracesToCheck,
  ops: readonly Op[],
): Promise<CheckerResult> {
  const startedMs = performance.now();
  const watcher = watch();
  const { problem } = await readTraces(
    traces,
    (line) => watcher.observe(line.node, line, line.mono),
    () => undefined,
  );
  const summary = `the traces are incomplete (${problem})`;
  const result =
    problem === null
      ? watcher.judge(ops)
      : ({ verdict: "unknown", summary, anomalies: [] } as const);
  return { ...result, checker, tookMs: Math.round(performance.now() - startedMs) };
}
