// Measures how busy this machine is, so that a campaign can choose how many runs to start in parallel.
import { existsSync, readFileSync } from "node:fs";
import { cpus, freemem, totalmem } from "node:os";

export type Usage = {
  /** The busy share of the machine's cores, or of this process's CPU quota if that is higher. */
  readonly cpuShare: number;
  /** How much the use of memory has grown since the start. */
  readonly usedBytes: number;
  readonly spareBytes: number;
};

const cgroup = "/sys/fs/cgroup";

/** The words of a file as numbers. Empty if the file is missing. */
function numbersIn(file: string): number[] {
  return existsSync(file) ? readFileSync(file, "utf8").trim().split(/\s/).map(Number) : [];
}

/** The cores that a cgroup of version 2 or 1 allows. It can be a fraction. */
export function cpuQuota(folder: string = cgroup): number {
  const [quota = 0, period = 1] = [
    "cpu.max",
    "cpu/cpu.cfs_quota_us",
    "cpu/cpu.cfs_period_us",
  ].flatMap((name) => numbersIn(`${folder}/${name}`));
  return quota > 0 ? quota / period : Infinity;
}

/** Returns a function that measures the time since its previous call. */
export function measureUsage(cores: number): () => Usage {
  const read = () => {
    const all = cpus().map(({ times }) => times.user + times.nice + times.sys + times.irq);
    const [, ownUs = Number(numbersIn(`${cgroup}/cpuacct/cpuacct.usage`)) / 1000] = numbersIn(
      `${cgroup}/cpu.stat`,
    );
    const hostMs = all.reduce((sum, ms) => sum + ms, 0) / all.length;
    return { at: performance.now(), hostMs, ownMs: ownUs / 1000 / Math.min(cores, cpuQuota()) };
  };
  // macOS counts its caches as used.
  const free = process.platform === "darwin" ? totalmem : freemem;
  const freeAtStart = free();
  const roomBytes = Math.min(freeAtStart, process.constrainedMemory() || Infinity);
  let last = read();
  return () => {
    const [from, to] = [last, read()];
    last = to;
    const busyMs = Math.max(to.hostMs - from.hostMs, to.ownMs - from.ownMs);
    const usedBytes = freeAtStart - free();
    return { cpuShare: busyMs / (to.at - from.at), usedBytes, spareBytes: roomBytes - usedBytes };
  };
}
