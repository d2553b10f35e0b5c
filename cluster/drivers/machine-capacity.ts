import { availableParallelism, freemem, release, totalmem } from "node:os";

/** The cores and memory that the nodes of a run can use. */
export type Capacity = {
  readonly cores: number;
  readonly freeBytes: number;
  /** What `freeBytes` measures: this machine's free or total memory, or the Docker host's total. */
  readonly source: "free" | "total" | "engine";
};

type Host = {
  readonly platform: NodeJS.Platform;
  readonly kernel: string;
  readonly cores: number;
  readonly freeBytes: number;
  readonly totalBytes: number;
};

/** The fields of `docker info` that describe the Docker host. */
type EngineInfo = {
  readonly KernelVersion?: string;
  readonly NCPU?: number;
  readonly MemTotal?: number;
};

/** The capacity of the machine on which this driver runs its nodes. Never throws. */
export async function machineCapacity(driver: {
  readonly usesDocker?: boolean;
}): Promise<Capacity> {
  const host = {
    platform: process.platform,
    kernel: release(),
    cores: availableParallelism(),
    freeBytes: freemem(),
    totalBytes: totalmem(),
  };
  return capacityOf(host, driver.usesDocker ? await readEngineInfo() : {});
}

export function capacityOf(host: Host, { KernelVersion, NCPU, MemTotal }: EngineInfo): Capacity {
  // Another kernel means a virtual or remote machine, and Docker reports only its total memory.
  if (KernelVersion !== host.kernel && MemTotal && NCPU) {
    return { cores: NCPU, freeBytes: MemTotal, source: "engine" };
  }
  // macOS counts reclaimable caches as used, so a healthy Mac reports almost no free memory.
  return host.platform === "darwin"
    ? { cores: host.cores, freeBytes: host.totalBytes, source: "total" }
    : { cores: host.cores, freeBytes: host.freeBytes, source: "free" };
}

async function readEngineInfo(): Promise<EngineInfo> {
  const { openEngine } = await import("./docker/engine/engine.ts");
  try {
    return await openEngine().info();
  } catch {
    return {}; // Booting the nodes reports an unavailable engine, with advice.
  }
}
