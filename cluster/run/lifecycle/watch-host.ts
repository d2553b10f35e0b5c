import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { cpus, release, totalmem, type } from "node:os";
import { dirname } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { promisify } from "node:util";
import type { NodeName } from "../../interfaces/node-env.ts";
import { projectRoot, projectVersion } from "../../interfaces/project.ts";
import { type CpuWaits, createCpuWaits } from "./cpu-waits.ts";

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
  /** Stops watching, and returns statistics for the whole period. */
  stop(): Record<string, string>;
};

const sampleMs = 100;
const samplesPerCheck = 10;
/** Shorter stalls are normal on a busy machine. */
const stallMsMin = 500;
/** Nodes that saturate two cores occasionally wait half a second, and still recover. */
const waitMsMin = 800;

/** CPU time lost by the orchestrator, or by a node in the last second. */
export type Stall = { readonly ms: number; readonly node?: NodeName };

/**
 * Watches the host, because stalls and CPU starvation make every node look slow. `onStall` receives the milliseconds by which
 * this process was late, as soon as it runs again, and the milliseconds that a node's process waited for a core.
 */
export function watchHost(
  pids: () => ReadonlyMap<NodeName, number>,
  onStall: (stall: Stall) => void,
  waits: CpuWaits = createCpuWaits(),
): HostWatch {
  const delay = monitorEventLoopDelay({ resolution: 10 });
  delay.enable();
  const stealAtStart = readStealMs();
  let expectedAt = performance.now() + sampleMs;
  let samples = 0;
  const timer = setInterval(() => {
    const lateMs = performance.now() - expectedAt;
    expectedAt = performance.now() + sampleMs;
    if (lateMs > stallMsMin) onStall({ ms: Math.round(lateMs) });
    samples += 1;
    if (samples % samplesPerCheck !== 0) return;
    for (const [node, ms] of waits.look(pids())) {
      if (ms > waitMsMin) onStall({ ms: Math.round(ms), node });
    }
  }, sampleMs);
  return {
    stop() {
      clearInterval(timer);
      delay.disable();
      const stealMs = readStealMs() - stealAtStart;
      return {
        "event-loop delay p99": `${(delay.percentile(99) / 1e6).toFixed(1)} ms`,
        "event-loop delay max": `${(delay.max / 1e6).toFixed(1)} ms`,
        "cpu steal": `${stealMs} ms`,
      };
    },
  };
}

/** Steal time (taken by the hypervisor), summed over all cores. 0 if the kernel does not report it. */
function readStealMs(): number {
  try {
    const fields = readFileSync("/proc/stat", "utf8").split("\n", 1)[0]?.trim().split(/\s+/) ?? [];
    return Number(fields[8] ?? 0) * 10; // in ticks of 10 ms (USER_HZ is 100 wherever Node runs)
  } catch {
    return 0; // no /proc outside Linux
  }
}
