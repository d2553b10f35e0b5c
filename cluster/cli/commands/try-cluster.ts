import { randomInt } from "node:crypto";
import type { Cluster, Driver } from "../../interfaces/control.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { System } from "../../interfaces/system.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { clientEnvOf } from "../../run/lifecycle/client-env.ts";
import { untilHealthy } from "../../run/lifecycle/stages/await-health.ts";
import { whileAllLive } from "../../run/lifecycle/stages/ended-early.ts";
import type { Numbering } from "../../systems/preflight/first-check.ts";
import type { SystemFile } from "../../systems/system-file.ts";
import type { Output } from "../terminal/output.ts";

// Starts and removes a system without a run, for `try` and `init --learn`. A `trial` is one such attempt, and not one of
// `explore`.

export type TryContext = {
  readonly run: string;
  readonly runDir: string;
  readonly output: Output;
  readonly signal: AbortSignal;
};

/** A system that `try` has started. */
export type Booted = {
  readonly cluster: Cluster;
  readonly env: ClientEnv;
  readonly numbering: Numbering;
  /** Saves the logs and removes the nodes. */
  close(): Promise<void>;
};

export async function bootSystem(
  system: SystemFile,
  driver: Driver,
  trial: TryContext,
): Promise<Booted> {
  const { run, runDir, output, signal } = trial;
  const { deployment, timeouts, ready } = system;
  const originNs = Number(process.hrtime.bigint());
  const cluster = await driver.boot({
    run,
    runDir,
    originNs,
    signal,
    timeouts,
    deployment,
    ...(ready !== null && { ready }),
    ...(output.detail !== undefined && { onDetail: output.detail }),
    systemName: system.name,
    nodes: nodeNames(system.nodesDefault, system),
    needs: new Set(system.explorable?.effectRoutes.length ? ["calls"] : []),
    seed: 0,
    onProgress: output.progress,
    onRestart: output.note,
  });
  // `try` checks no assertions, so client programs get no place to write them.
  const env = { ...clientEnvOf(cluster, originNs, runDir), programEnv: undefined };
  async function close(): Promise<void> {
    output.progress("saving the logs and removing the cluster");
    await cluster.collect(runDir);
    await cluster.down();
  }
  // The stores of a local application may still have the values of an earlier try.
  const used = deployment.kind === "local" ? randomInt(900_000) : 0;
  return { cluster, env, numbering: { rounds: used, values: used }, close };
}

/** Waits until the nodes are healthy, calls `work` for as long as they all live, and ends its clients. `stage` names the work in errors. */
export async function whileHealthy(
  { cluster, env }: Booted,
  { system, output, signal, stage }: TryContext & { system: System; stage?: string },
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  try {
    output.progress("waiting for all nodes to respond");
    await untilHealthy({ cluster, system, env, signal });
    await whileAllLive(cluster, signal, work, stage);
  } catch (error) {
    await cluster.explainFailure?.(error);
    throw error;
  } finally {
    system.endClients?.(env);
  }
}
