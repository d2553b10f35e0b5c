import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf, Stalls } from "porcupine-ts";
import { parseDocument } from "yaml";
import { type Lives, livesOf } from "../../../reports/nodes/fault-holds.ts";
import { linesOf, readTraces } from "../../../reports/nodes/read-recordings.ts";
import type { CheckerResult, RunResult } from "../../../reports/result.ts";
import type { RunFiles } from "../../../reports/run-files.ts";
import { writeReport, writeResult } from "../../../reports/store/run-folder.ts";
import { awaitsMasking, unmaskedAdvice } from "../../../reports/store/shown-history.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { pinnedNodes, poissonRateMin } from "../../../workloads/groups-and-phases.ts";
import { type ModelName, models } from "../../../workloads/models.ts";
import { formatWorkload } from "../../../workloads/reader/convert-workload.ts";
import { keepChecks, keepFaults, trustChecks } from "../../custom-code/keep-checks.ts";
import type { Cluster, Driver } from "../../interfaces/control.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { notStoredAdvice } from "../../system-files/archive/not-stored.ts";
import { followsLogs } from "../planning/triggers.ts";
import { type DriverResult, headerOf, type RunRequest } from "../run-request.ts";
import { commandErrors } from "../verdict/checks/check-commands.ts";
import { startsAgain } from "../verdict/checks/node-exits.ts";
import type { ClaimRun } from "../verdict/claims/family.ts";
import { evaluateRun } from "../verdict/evaluate-run.ts";
import { accountForWrites } from "../verdict/evidence/account-writes.ts";
import { explainRun } from "../verdict/explain/explain-run.ts";
import { emptyLoad, recordRealLoad } from "./record-real-load.ts";
import { countFromLoad } from "./saved/count-from-load.ts";
import { finishMasking } from "./saved/masked-history.ts";
import { resultOf } from "./saved/result-of.ts";
import { saveEpisodes } from "./saved/saved-episodes.ts";
import { evidenceOf } from "./saved/saved-evidence.ts";
import { withSavedLogs } from "./saved/saved-logs.ts";
import { saveStarts } from "./saved/saved-starts.ts";
import { untilHealthy } from "./stages/await-health.ts";
import {
  type Copies,
  scheduleWithCopies,
  withCopies,
  withCustomFaults,
} from "./stages/custom-faults.ts";
import { whileAllLive } from "./stages/ended-early.ts";
import { namingOverload } from "./watch/watch-host.ts";

/**
 * One run from boot to report: up, healthy, workload and nemesis, heal, final reads, down, check.
 *
 * The history is written to disk line by line during the run. On every exit path the logs are collected and then the cluster
 * is removed (unless `keep`). Throws a `ClusterError` if the environment failed before there was anything to check.
 */
export async function runLifecycle(planned: RunRequest): Promise<RunResult> {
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
            error.message += notStoredAdvice(request.subject.source?.file ?? "", error.message);
          throw withSavedLogs(error, runDir);
        })
      : await driver.drive(request);
  const { load } = driverResult;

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
  const judged = hostedOf(request.subject) ? explained : { ...explained, writes };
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
  const unwritten = await writeAll(
    runDir,
    scheduleWithCopies(load.schedule, copies),
    result,
    evaluation.run,
  );
  return { ...result, environment: [...result.environment, ...unwritten] };
}

/** Saves the run's inputs, so that it can be inspected and repeated after the original files change. */
async function writeInputs({ runDir, workload, subject, faults }: RunRequest): Promise<Copies> {
  const copies = await keepFaults(workload, runDir);
  // A repeat does not measure again. `recordRate` adds the result.
  const { fitRate: _, ...kept } = withCopies(await keepChecks(workload, runDir), copies);
  let text = formatWorkload(kept, { faults });
  const { source } = subject;
  if (source !== null) {
    text += `system: ${JSON.stringify(source.path)}\n`;
    await writeFile(join(runDir, "system.yaml"), source.text);
    await source.keepFiles(runDir, source.otherImage);
  }
  await writeFile(join(runDir, "workload.yaml"), text);
  await trustChecks(workload, runDir);
  return copies;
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

/** Messages between nodes help to explain an anomaly. Without one, they only waste disk space. */
async function keepMessages(runDir: string, { verdict }: RunResult, loadNs = 0): Promise<void> {
  if (verdict === "invalid" || verdict === "unknown") {
    if (loadNs !== 0) await countFromLoad(runDir, loadNs, "messages");
    return;
  }
  await rm(join(runDir, "messages"), { recursive: true, force: true }).catch(() => undefined);
}

/** Returns write errors instead of throwing them, so that they cannot hide a verdict. */
async function writeAll(
  runDir: string,
  schedule: string,
  result: RunResult,
  run: ClaimRun,
): Promise<string[]> {
  try {
    await writeFile(join(runDir, "schedule.yaml"), schedule);
    await recordRate(join(runDir, "workload.yaml"), result.fittedRate?.perSecond);
    await writeResult(runDir, result);
    await saveEpisodes(runDir, run);
    await finishMasking(runDir);
    await writeReport(runDir, result);
    return [];
  } catch (error) {
    const advice = awaitsMasking(runDir) ? unmaskedAdvice(runDir) : "The history was saved.";
    return [`cannot write the report to ${runDir} (${messageOf(error)}). ${advice}`];
  }
}

async function recordRate(file: string, perSecond: number | undefined): Promise<void> {
  if (perSecond === undefined) return;
  const workload = parseDocument(await readFile(file, "utf8"));
  workload.set("rate", `${perSecond}/s`);
  if (perSecond < poissonRateMin) workload.delete("arrivals");
  await writeFile(file, String(workload));
}

async function withCluster(request: RunRequest, driver: Driver): Promise<DriverResult> {
  const { subject, workload, onProgress } = request;
  const originNs = Number(process.hrtime.bigint());
  const cluster = await driver.boot({
    run: request.run,
    subject: subject.name,
    nodes: nodeNames(workload.nodes, subject),
    deployment: subject.deployment,
    timeouts: subject.timeouts,
    ready: subject.ready,
    options: workload.options,
    // Client bugs are planted where the client is opened.
    ...(request.bug?.openClient === null && { bug: request.bug }),
    runDir: request.runDir,
    needs: request.needs,
    zoning: request.terms.topology,
    followsLogs: followsLogs(workload),
    originNs,
    seed: request.seed,
    onProgress,
    signal: request.drainSignal,
  });
  const logFolder = join(request.runDir, "logs");
  const clock = createHostClock(originNs);
  const env = { ...accessOf(cluster), clock, logFolder };
  try {
    onProgress(`waiting for all nodes to respond${subject.leaderFrom ? " and for a leader" : ""}`);
    const signal = request.drainSignal;
    const exits = await untilHealthy({ cluster, subject, env, signal });
    if (exits.length === 0 && subject.runPreflight !== undefined) {
      onProgress("preflight check: running each operation once");
      const { runPreflight } = subject;
      await whileAllLive(cluster, signal, (live) => runPreflight(env, cluster.control.nodes, live));
      await whileAllLive(cluster, signal, async (live) => {
        // Ending the clients also ends the wait for a program that starts slowly.
        const end = (): void => subject.endClients?.(env);
        live.addEventListener("abort", end, { once: true });
        try {
          await subject.startClients?.(
            env,
            cluster.control.nodes,
            workload.clients,
            pinnedNodes(workload),
          );
        } finally {
          live.removeEventListener("abort", end);
        }
      });
    }
    await cluster.syncDisks?.();
    // The load is time 0 in all output and charts, because building an image may have taken minutes before it.
    const isUp = exits.length === 0;
    const loadNs = isUp ? env.clock.now() : 0;
    const began = isUp ? { loadAtMs: Date.now() } : {};
    const clock = { ...createHostClock(originNs + loadNs), stalls: new Stalls() };
    const options = { request, cluster, env: { ...env, clock }, header: headerOf(request), loadNs };
    const load = isUp ? await recordRealLoad(options) : emptyLoad(options, exits);
    const collectedNs = clock.now();
    await collect(request, cluster, env);
    await countFromLoad(request.runDir, loadNs, "trace", "logs", "assertions", "kubernetes.jsonl");
    const clockErrorNs = cluster.clockErrorNs();
    const provenance = { ...cluster.provenance, ...startsAgain(load.exits) };
    const driverResult = { load, provenance, collectedNs, clockErrorNs, loadNs, ...began };
    const failing = (await cluster.failingSidecars?.()) ?? [];
    const release = async (isFound: boolean): Promise<string[]> => [
      ...failing,
      ...(await endCluster(request, cluster, isFound)),
    ];
    // Remove the cluster while the history is checked, unless keeping it depends on the verdict.
    const down = request.keep === "failed" ? null : release(false);
    return { ...driverResult, release: (isFound) => down ?? release(isFound) };
  } catch (error) {
    await collect(request, cluster, env);
    // A side service that failed to form the cluster is the likely cause.
    if (error instanceof ClusterError)
      error.message = [error.message, ...((await cluster.failingSidecars?.()) ?? [])].join("\n");
    const downErrors = await endCluster(request, cluster, false);
    if (downErrors.length === 0) throw error;
    throw new AggregateError([error, ...downErrors], String(error));
  }
}

function accessOf(cluster: Cluster): Omit<ClientEnv, "clock"> {
  const { requester, addresses, clientLauncher, programEnv, probeProcess, hasLeaderLabels } =
    cluster;
  return { requester, addresses, clientLauncher, programEnv, probeProcess, hasLeaderLabels };
}

async function collect(request: RunRequest, cluster: Cluster, env: ClientEnv): Promise<void> {
  const { runDir, subject, onProgress } = request;
  subject.endClients?.(env);
  onProgress("collecting logs and traces");
  await cluster.collect(runDir);
  // A full disk must not keep the cluster from being removed.
  await saveStarts(runDir, cluster.starts ?? [], subject.source?.variables).catch(() => undefined);
}

/** Removes the cluster, or leaves it running if requested. Errors are returned, never thrown. */
async function endCluster(
  { keep, abortSignal, onKept, onProgress }: RunRequest,
  cluster: Cluster,
  isFound: boolean,
): Promise<string[]> {
  const errors: string[] = [];
  if ((keep === "always" || (keep === "failed" && isFound)) && !abortSignal.aborted) {
    try {
      onKept?.(await cluster.keep());
      return [];
    } catch (error) {
      errors.push(`the cluster could not be left running: ${messageOf(error)}`);
    }
  }
  onProgress("removing the cluster");
  await cluster.down().catch((error: unknown) => {
    errors.push(`cleanup failed: ${messageOf(error)}`);
  });
  return errors;
}
