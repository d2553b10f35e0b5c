import type { CheckedResult } from "porcupine-ts/node";
import type { TracesToCheck } from "../../../../interfaces/trace-check.ts";
import { readTraces } from "../../../../interfaces/traces/read-traces.ts";
import { createInvariants } from "../invariants.ts";
import { invariantsResult } from "./invariants-result.ts";

/** Checks Raft's invariants on the trace files of a run. Never throws. */
export async function checkTraces(traces: TracesToCheck): Promise<CheckedResult> {
  const startedMs = performance.now();
  const invariants = createInvariants(traces.nodes);
  const gaps = await readTraces(
    traces,
    (line) => invariants.observe(line.node, line.inc, line, line.mono),
    invariants.missing,
  );
  return invariantsResult(invariants, {
    ...gaps,
    moments: traces.moments ?? [],
    tookMs: Math.round(performance.now() - startedMs),
  });
}
