import { join } from "node:path";
import { messageOf, Stalls } from "porcupine-ts";
import { pinnedNodes } from "../../../workloads/groups-and-phases.ts";
import type { Cluster, Driver } from "../../interfaces/control.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { followsLogs } from "../planning/triggers.ts";
import { type DriverResult, headerOf, type RunRequest } from "../run-request.ts";
import { startsAgain } from "../verdict/checks/node-exits.ts";
import { emptyLoad, recordRealLoad } from "./record-real-load.ts";
import { countFromLoad } from "./saved/count-from-load.ts";
import { saveStarts } from "./saved/saved-starts.ts";
import { untilHealthy } from "./stages/await-health.ts";
import { whileAllLive } from "./stages/ended-early.ts";

/** Boots the cluster, runs the load and collects the logs. After an error, it also ends the cluster. Otherwise `release` does. */
export async function withCluster(request: RunRequest, driver: Driver): Promise<DriverResult> {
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
