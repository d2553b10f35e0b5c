import { execFile } from "node:child_process";
import { cpus, release, totalmem, type } from "node:os";
import { dirname } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { promisify } from "node:util";
import { overloadSentence, shortageFigures } from "../../../../reports/wording/overload.ts";
import type { RunValues } from "../../../../workloads/src/clients/run-lines.ts";
import type { Cluster } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import { type CpuWaits, createCpuWaits } from "../../../interfaces/utilities/cpu-waits.ts";
import { projectRoot, projectVersion } from "../../../interfaces/utilities/project.ts";
import { timeoutScale, timeoutScaleVariable } from "../../../interfaces/utilities/timeout-scale.ts";
import { isStarved } from "../../verdict/explain/overload.ts";
import { type CpuMeter, measureCpuShortage, readStealMs } from "./cpu-shortage.ts";

let provenance: Promise<Record<string, string>> | undefined;

/** The host and versions of a run, for `result.json`. Computed once, because this process's code does not change. */
export function hostProvenance(): Promise<Record<string, string>> {
  provenance ??= describeHost();
  return provenance;
}

async function describeHost(): Promise<Record<string, string>> {
  const describe = ["describe", "--always", "--dirty", "--abbrev=12"];
  const commit = await promisify(execFile)("git", describe, {
    cwd: projectRoot,
    // An installed package may be inside the user's repository, whose commit says nothing about the package.
    env: { ...process.env, GIT_CEILING_DIRECTORIES: dirname(projectRoot) },
  }).then(
    ({ stdout }) => stdout.trim(),
    () => "not a git checkout",
  );
  return {
    whitewater: String(projectVersion),
    commit,
    node: process.version,
    kernel: `${type()} ${release()}`,
    machine: `${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GiB`,
  };
}

export type HostWatch = {
  shortage: CpuMeter["read"];
  /** Stops watching, and returns statistics for the whole period. */
  stop(): Record<string, string>;
};

/** The errors that a missed time limit can cause. */
const timedCodes = new Set([
  "E_AGENT",
  "E_DOCKER",
  "E_DOCKER_UNAVAILABLE",
  "E_NODE_UNHEALTHY",
  "E_PROXY",
]);
/** Stands for this process among the nodes. Many short waits slow its clients as much as one long wait. */
const ownName = "";
const ticksPerCheck = 10;
/** Shorter stalls are normal on a busy machine. */
const stallMsMin = 500;
/** Nodes that saturate two cores occasionally wait half a second, and still recover. */
const waitMsMin = 800;

export type Stall = RunValues["stall"];

/**
 * Watches the host, because stalls and CPU starvation make every node look slow. `onStall` receives the milliseconds by which
 * this process was late, as soon as it runs again, and the milliseconds that it or a node waited for a core.
 */
export function watchHost(
  cluster: () => Pick<Cluster, "pids" | "askCpuWaits"> | undefined,
  onStall: (stall: Stall) => void,
  waits: CpuWaits = createCpuWaits(),
): HostWatch {
  const delay = monitorEventLoopDelay({ resolution: 10 });
  delay.enable();
  const stealAtStart = readStealMs();
  let ticks = 0;
  let isStopped = false;
  const stall = (ms: number, node = ownName): void => {
    meter.addStall(ms);
    onStall({ ms: Math.round(ms), ...(node !== ownName && { node }) });
  };
  let lateStallsMs = 0;
  const meter = measureCpuShortage((lateMs) => {
    if (lateMs > stallMsMin) {
      stall(lateMs);
      lateStallsMs += lateMs;
    }
    ticks += 1;
    if (ticks % ticksPerCheck !== 0) return;
    // The driver reports a lost agent.
    for (const [node, wait] of cluster()?.askCpuWaits?.() ?? [])
      void wait.catch(() => 0).then((ms) => ms > waitMsMin && !isStopped && stall(ms, node));
    for (const [node, ms] of waits.sample(new Map(cluster()?.pids()).set(ownName, process.pid))) {
      const newMs = node === ownName ? ms - lateStallsMs : ms;
      if (newMs > waitMsMin) stall(newMs, node);
    }
    lateStallsMs = 0;
  });
  return {
    shortage: meter.read,
    stop() {
      isStopped = true;
      meter.stop();
      delay.disable();
      const shortage = meter.read();
      return {
        "event-loop delay p99": `${(delay.percentile(99) / 1e6).toFixed(1)} ms`,
        "event-loop delay max": `${(delay.max / 1e6).toFixed(1)} ms`,
        "cpu steal": `${readStealMs() - stealAtStart} ms`,
        ...(shortage && { "cpu shortage": shortageFigures(shortage) }),
      };
    },
  };
}

/** Adds a line about the overload to an environment error, if the machine was starved during `work`. */
export async function namingOverload<Result>(
  work: Promise<Result>,
  meter: CpuMeter = measureCpuShortage(),
): Promise<Result> {
  try {
    return await work;
  } catch (error) {
    const cause = error instanceof AggregateError ? error.errors[0] : error;
    const shortage = meter.read();
    const isTimed = cause instanceof ClusterError && timedCodes.has(cause.code);
    if (isTimed && shortage !== undefined && isStarved(shortage)) {
      const advice = `If a time limit was missed, raise ${timeoutScaleVariable} (now ${timeoutScale()}).`;
      for (const one of new Set([cause, error as Error]))
        one.message += `\n  ${overloadSentence(shortage)} ${advice}`;
    }
    throw error;
  } finally {
    meter.stop();
  }
}
