import { setTimeout as sleep } from "node:timers/promises";
import type { Capability } from "../../../interfaces/control.ts";
import type { MemoryLimit, ResourceState } from "../../../interfaces/resources.ts";
import type { Engine } from "../engine/engine.ts";
import { engineError, statusOf } from "../engine/engine-error.ts";
import type { NodeContainer } from "./node-container.ts";
import type { Pod } from "./pod.ts";
import type { Container } from "./pod-software.ts";

const periodUs = 100_000;
/** Docker refuses a lower memory limit. */
const bytesMin = 6 * 2 ** 20;
/** Each attempt halves the range in which the lowest accepted limit lies. */
const attemptsMax = 8;

/** For each resource fault that this engine does not support, the reason and a remedy. */
export async function findResourceProblems(
  engine: Pick<Engine, "info">,
): Promise<Map<Capability, string>> {
  const info = await engine.info();
  const problem = (what: string, controller: string): string =>
    `the engine reports that it cannot limit ${what}; it needs the cgroup controller "${controller}". A rootless engine needs cgroup v2 with that controller delegated to its user`;
  const problems = new Map<Capability, string>();
  if (info.CpuCfsQuota !== true) problems.set("throttle-cpu", problem("CPU time", "cpu"));
  if (info.MemoryLimit !== true) problems.set("limit-memory", problem("memory", "memory"));
  return problems;
}

/** Limits one node's CPU time and memory. The caller serializes the changes. */
export class NodeResources {
  readonly #pod: Pick<Pod, "node" | "container">;
  readonly #node: Pick<NodeContainer, "allowExit">;
  readonly #machineBytes: number;
  /** The start times of the processes that ran out of memory. */
  readonly #oomKills = new Set<string>();
  /** The limits that the container was created with. 0 means none. */
  #own: { nanoCpus: number; bytes: number; withSwap: number } | null = null;
  #cpus: number | null = null;
  #memory: { bytes: number; requestedBytes: number } | null = null;

  constructor(
    pod: Pick<Pod, "node" | "container">,
    node: Pick<NodeContainer, "allowExit">,
    machineBytes: number,
  ) {
    this.#pod = pod;
    this.#node = node;
    this.#machineBytes = machineBytes;
  }

  get isThrottled(): boolean {
    return this.#cpus !== null;
  }

  async limitCpu(cpus: number | null): Promise<void> {
    if (cpus === null && this.#cpus === null) return;
    const { nanoCpus } = await this.#ownLimits();
    // Set first, so that the heal also undoes an update whose response was lost.
    this.#cpus = cpus ?? this.#cpus;
    // Docker refuses a quota next to `NanoCpus`, and cannot unset `NanoCpus`.
    const change =
      nanoCpus > 0
        ? { NanoCpus: Math.min(nanoCpus, Math.round((cpus ?? Number.POSITIVE_INFINITY) * 1e9)) }
        : { CpuPeriod: periodUs, CpuQuota: cpus === null ? -1 : Math.round(cpus * periodUs) };
    await this.#update("CPU", change);
    this.#cpus = cpus;
  }

  async limitMemory(limit: MemoryLimit | null): Promise<void> {
    if (limit === null) return this.#restoreMemory();
    const ceiling = (await this.#ownLimits()).bytes || this.#machineBytes;
    const { isRunning, usedBytes } = await this.probe();
    if (!isRunning) throw new Error(`${this.#pod.node} is not running`);
    const wanted = "bytes" in limit ? limit.bytes : (usedBytes * limit.permille) / 1000;
    const requestedBytes = Math.min(ceiling, Math.round(wanted));
    this.#node.allowExit("memory limit", true);
    const memory = { bytes: ceiling, requestedBytes };
    this.#memory = memory;
    // On cgroup v1 the kernel refuses a limit that it cannot meet by dropping caches, so search for the lowest one.
    let refused = Math.max(requestedBytes, bytesMin);
    let bytes = refused;
    let failure: unknown = null;
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      try {
        await this.#setMemory(bytes, bytes);
        memory.bytes = bytes;
        if (bytes === refused) return;
      } catch (error) {
        if (statusOf((error as Error).cause) === null) throw error;
        [refused, failure] = [bytes, error];
      }
      if (!(await this.#inspect()).State.Running) return;
      const upper = Math.min(memory.bytes, 2 * Math.max(usedBytes, refused));
      bytes = Math.round((refused + upper) / 2);
    }
    if (memory.bytes === ceiling) throw failure;
  }

  /** Applies the active limits to a container that has replaced the node's earlier one. */
  async reapply(): Promise<void> {
    this.#own = null;
    await this.#ownLimits();
    await this.limitCpu(this.#cpus);
    if (this.#memory !== null) await this.#setMemory(this.#memory.bytes, this.#memory.bytes);
  }

  /** The counters come from the node's cgroup, through the engine's statistics. */
  async probe(): Promise<ResourceState> {
    const { State: state, HostConfig: host } = await this.#inspect();
    const { cpu_stats: cpu, memory_stats: memory } = state.Running
      ? await readStats(this.#pod.container)
      : {};
    const isRunning = Boolean(memory?.limit || cpu?.cpu_usage?.total_usage);
    if (state.Running && !isRunning) await this.#untilExitIsRecorded();
    const { total_inactive_file: ofV1, inactive_file: ofV2 } = memory?.stats ?? {};
    const cachedBytes = ofV1 ?? ofV2 ?? 0;
    const quota = (host.CpuQuota ?? 0) > 0 ? (host.CpuQuota ?? 0) / periodUs : null;
    const { bytes = 0, requestedBytes = 0 } = this.#memory ?? {};
    return {
      isRunning,
      startedAt: state.StartedAt,
      cpus: host.NanoCpus ? host.NanoCpus / 1e9 : quota,
      throttledPeriods: cpu?.throttling_data?.throttled_periods ?? 0,
      usedBytes: (memory?.usage ?? 0) - cachedBytes,
      cachedBytes,
      limitBytes: Math.min(memory?.limit ?? 0, this.#machineBytes),
      limitHits: memory?.failcnt ?? 0,
      oomKills: this.#oomKills.size,
      ...(bytes > requestedBytes && { requestedBytes }),
    };
  }

  /** The statistics are empty as soon as the process has exited. The state shows the exit and an OOM kill only later. */
  async #untilExitIsRecorded(): Promise<void> {
    for (let polls = 0; polls < 10; polls++) {
      const { Running, OOMKilled } = (await this.#inspect()).State;
      if (!Running || OOMKilled) return;
      await sleep(100);
    }
  }

  async #restoreMemory(): Promise<void> {
    if (this.#memory === null) return;
    // The next start clears the record of an out-of-memory kill.
    await this.#inspect();
    const { bytes, withSwap } = await this.#ownLimits();
    // Docker cannot unset a memory limit, and some versions ignore "unlimited" swap in an update.
    const unlimited = 2 ** 50;
    await this.#setMemory(bytes || unlimited, withSwap > 0 ? withSwap : unlimited);
    this.#memory = null;
    this.#node.allowExit("memory limit", false);
  }

  /** With equal numbers, the node cannot evade the limit by swapping. */
  #setMemory(bytes: number, withSwap: number): Promise<void> {
    return this.#update("memory", { Memory: bytes, MemorySwap: withSwap });
  }

  async #update(what: string, change: object): Promise<void> {
    const { container, node } = this.#pod;
    await container.update(change).catch((error: unknown) => {
      throw engineError(`cannot change the ${what} limit of ${node}`, error);
    });
  }

  async #ownLimits() {
    if (this.#own !== null) return this.#own;
    const { NanoCpus = 0, Memory = 0, MemorySwap = 0 } = (await this.#inspect()).HostConfig;
    this.#own = { nanoCpus: NanoCpus, bytes: Memory, withSwap: MemorySwap };
    return this.#own;
  }

  async #inspect() {
    const found = await this.#pod.container.inspect();
    if (found.State.OOMKilled) this.#oomKills.add(found.State.StartedAt);
    return found;
  }
}

/** The fields differ between cgroup versions, and are absent once the process has exited. */
type Stats = {
  readonly cpu_stats?: {
    readonly cpu_usage?: { readonly total_usage?: number };
    readonly throttling_data?: { readonly throttled_periods?: number };
  };
  readonly memory_stats?: {
    readonly usage?: number;
    readonly limit?: number;
    readonly failcnt?: number;
    readonly stats?: { readonly total_inactive_file?: number; readonly inactive_file?: number };
  };
};

/** Without `one-shot`, the engine waits for a second sample. */
function readStats(container: Container): Promise<Stats> {
  return container.stats({ stream: false, "one-shot": true });
}
