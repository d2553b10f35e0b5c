import { once } from "node:events";
import type { Op } from "porcupine-ts";
import { runChecks } from "porcupine-ts/node";
import { readLogs } from "../../../../reports/nodes/read-logs.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { customCheckOf, isCustomCheck } from "../../../../workloads/src/custom-check.ts";
import type { CheckSpec } from "../../../../workloads/src/workload.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import type { Moment } from "../../../interfaces/trace-check.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { runCustomCheck } from "../../custom-code/run-custom-checks.ts";
import type { DriverResult, RunRequest } from "../../run-request.ts";
import { checkProtocol } from "../../verdict/checks/check-protocol.ts";
import type { RunEvidence } from "../../verdict/run-evidence.ts";
import { readAssertions } from "./saved-assertions.ts";
import { readSavedLogs } from "./saved-logs.ts";

export const checkLimits: { timeoutMs: number; memoryBytes: number } = {
  timeoutMs: scaled(60_000),
  memoryBytes: 2 * 2 ** 30,
};

/** The evidence that a driver returned, and that it saved in the run's folder. */
export async function evidenceOf(request: RunRequest, result: DriverResult): Promise<RunEvidence> {
  const { workload, system, runDir } = request;
  const { load, checks, loadAtMs: startedMs = Number.NaN, collectedNs: endNs = 0 } = result;
  const run = { workload, load, ...request.terms, isInterrupted: request.drainSignal.aborted };
  if (checks !== undefined) return { ...run, checks };
  const hasAssertions = containersOf(system)?.hasAssertions === true;
  return {
    ...run,
    ...traceChecks(request, result),
    checkHistory: (asked, ops) => checkHistory(request, asked, ops),
    logs: (safeUntilNs) => readSavedLogs(runDir, { ...load, startedMs, endNs, safeUntilNs }),
    logTails: async () => (await readLogs(runDir)).logs,
    crashes: (await request.findExits?.(runDir)) ?? [],
    ...(hasAssertions && { assertions: await readAssertions(runDir) }),
  };
}

/** Runs outside this thread, with time and memory limits. The second Ctrl-C aborts it. */
export async function checkHistory(
  request: RunRequest,
  asked: readonly CheckSpec[],
  ops: readonly Op[],
): Promise<CheckerResult[]> {
  const { abortSignal } = request;
  if (abortSignal.aborted) return [];
  const checks = asked.filter((check) => !isCustomCheck(check));
  // One signal serves many runs, so each run has to remove its listener.
  const listening = new AbortController();
  const results: CheckerResult[] = await Promise.race([
    runChecks({ ops, checks, ...checkLimits }),
    once(abortSignal, "abort", { signal: listening.signal }).then(() => []),
  ]).finally(() => listening.abort());
  for (const [at, custom] of asked.map(customCheckOf).entries()) {
    if (custom !== null) results.splice(at, 0, await runCustomCheck(custom, ops, abortSignal));
  }
  return results;
}

function traceChecks(
  { system: { checkTraces, protocol }, runDir, abortSignal }: RunRequest,
  { load: { nodes, ops }, collectedNs, clockErrorNs = 0 }: DriverResult,
): Pick<RunEvidence, "checkInvariants" | "checkProtocol"> {
  if (collectedNs === undefined) return {};
  const tracesNear = (moments: readonly Moment[]) => ({
    runDir,
    nodes,
    untilNs: collectedNs - clockErrorNs,
    moments: moments.map(({ node, from, to }) => ({
      node,
      from: from - clockErrorNs,
      to: to + clockErrorNs,
    })),
  });
  return {
    // Saved traces can only be checked to their end.
    checkInvariants: async (moments, safeUntilNs) =>
      checkTraces === null || abortSignal.aborted || Number.isFinite(safeUntilNs)
        ? []
        : [await checkTraces(tracesNear(moments))],
    checkProtocol: async (moments) =>
      protocol === undefined || abortSignal.aborted
        ? []
        : [await checkProtocol(protocol, tracesNear(moments), ops)],
  };
}
