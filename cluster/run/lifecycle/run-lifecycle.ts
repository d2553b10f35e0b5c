// A run tests one system with one workload and one seed. Its lifecycle has four steps: save the inputs, record a history,
// check that history, and write the report. Only the recording differs between a real cluster and the simulator.
//
// For example, a run of etcd boots its containers and waits for a leader. Clients then read and write while the nemesis cuts
// that leader off, and each operation goes to `history.jsonl` at once. The run heals the network, reads every key again,
// collects the logs and removes the containers. If a read missed an acknowledged write, the verdict is `invalid`.

import { type Lives, livesOf } from "../../../reports/nodes/fault-holds.ts";
import { linesOf, readTraces } from "../../../reports/nodes/read-recordings.ts";
import type { CheckerResult, RunResult } from "../../../reports/result.ts";
import type { RunFiles } from "../../../reports/run-files.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { type ModelName, models } from "../../../workloads/src/models/models.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import { notStoredAdvice } from "../../systems/archive/not-stored.ts";
import type { DriverResult, RunRequest } from "../run-request.ts";
import { commandErrors } from "../verdict/checks/check-commands.ts";
import { evaluateRun } from "../verdict/evaluate-run.ts";
import { accountForWrites } from "../verdict/evidence/account-writes.ts";
import { explainRun } from "../verdict/explain/explain-run.ts";
import { resultOf } from "./saved/result-of.ts";
import { evidenceOf } from "./saved/saved-evidence.ts";
import { withSavedLogs } from "./saved/saved-logs.ts";
import { keepMessages, saveReport, saveResult, writeInputs } from "./saved/write-run.ts";
import { scheduleWithCopies, withCustomFaults } from "./stages/custom-faults.ts";
import { namingOverload } from "./watch/watch-host.ts";
import { withCluster } from "./with-cluster.ts";

/** Executes one run. Throws a `ClusterError` if the environment failed before there was anything to check. */
export async function runLifecycle(request: RunRequest): Promise<RunResult> {
  const { result, unsaved } = await recordAndCheck(request);
  const unwritten = unsaved.length > 0 ? unsaved : await saveReport(request.runDir, result);
  return { ...result, environment: [...result.environment, ...unwritten] };
}

/** Returns nothing that refers to the history, so that the report, which reads it from disk, can use its memory. */
async function recordAndCheck(
  planned: RunRequest,
): Promise<{ result: RunResult; unsaved: string[] }> {
  const request = withCustomFaults(planned);
  const { runDir, onProgress } = request;
  const startedAt = new Date();
  const startedMs = performance.now();
  const copies = await writeInputs(planned).catch((cause: Error) => {
    throw new ClusterError("E_DISK", `cannot write to ${runDir}: ${cause.message}`, {}, { cause });
  });

  const { driver } = request;
  const driverResult =
    "boot" in driver
      ? await namingOverload(withCluster(request, driver)).catch((error: unknown) => {
          if (error instanceof Error)
            error.message += notStoredAdvice(request.system.source?.file ?? "", error.message);
          throw withSavedLogs(error, runDir);
        })
      : await driver.drive(request);
  const { load } = driverResult;

  request.onCheck?.();
  onProgress(`checking ${plural(load.ops.length, "history line")}`);
  const durationMs = driverResult.durationMs ?? Math.round(performance.now() - startedMs);
  const { evaluation, environment } = await evaluateAndRelease(request, driverResult);
  const broken = commandErrors(evaluation.checks, "input");
  if (broken.length > 0 && evaluation.verdict !== "invalid")
    throw withSavedLogs(new InputError([...broken, ...environment].join("\n")), runDir);
  const traces = await tracesForAnomaly(runDir, evaluation.checks);
  const { clockErrorNs = 0, loadAtMs, collectedNs = 0 } = driverResult;
  const times = { durationMs, ...(loadAtMs && { loadMs: Math.round(collectedNs / 1e6) }) };
  const circumstances = { ...times, environment, clockErrorNs, ...traces };
  // Sweeps show no figures for single runs, so only a run with a folder pays for these.
  const writes = accountForWrites(evaluation.run.ops, models[request.model as ModelName]);
  const explained = explainRun(evaluation, circumstances);
  // The accounting follows unique strings, which the load of a user's program does not write.
  const judged = hostedOf(request.system) ? explained : { ...explained, writes };
  const result = await resultOf(request, {
    judged,
    nodes: load.nodes,
    startedAt: new Date(loadAtMs ?? startedAt),
    ...times,
    interrupted: request.drainSignal.aborted,
    clockErrorNs,
    provenance: { ...driverResult.provenance, ...load.machine },
  });
  await keepMessages(runDir, result, driverResult.loadNs);
  onProgress("writing the report");
  const schedule = scheduleWithCopies(load.schedule, copies);
  return { result, unsaved: await saveResult(runDir, schedule, result, evaluation.run) };
}

/** Releases a cluster that is waiting for the verdict, even if the checks throw. */
async function evaluateAndRelease(request: RunRequest, driverResult: DriverResult) {
  const evaluation = await evidenceOf(request, driverResult)
    .then(evaluateRun)
    .catch(async (error: unknown) => {
      await driverResult.release?.(false);
      throw error;
    });
  const environment = (await driverResult.release?.(evaluation.verdict === "invalid")) ?? [];
  return { evaluation, environment };
}

/** Loads the nodes' roles and uptimes for describing an anomaly, if their traces are readable. */
async function tracesForAnomaly(
  runDir: string,
  checks: readonly CheckerResult[],
): Promise<{ readonly traces: RunFiles["trace"]; readonly lives: Lives }> {
  const hasAnomaly = checks.some(({ verdict }) => verdict === "invalid");
  const traces = hasAnomaly ? await readTraces(runDir).catch(() => ({})) : {};
  return { traces: linesOf(traces), lives: livesOf(traces) };
}
