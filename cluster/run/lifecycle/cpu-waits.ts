import { readFileSync } from "node:fs";
import type { NodeName } from "../../interfaces/node-env.ts";

export type CpuWaits = {
  /** Milliseconds that each node was runnable but waiting for a core since the last sample. A new process has no figure yet. */
  look(pids: ReadonlyMap<NodeName, number>): ReadonlyMap<NodeName, number>;
};

/** Measures how long nodes wait for CPU on a busy machine, which makes them slow through no fault of their own. */
export function createCpuWaits(readNs: (pid: number) => number | null = readWaitNs): CpuWaits {
  let seen: ReadonlyMap<number, number> = new Map();
  return {
    look: (pids) => {
      const now = new Map<number, number>();
      const waits = new Map<NodeName, number>();
      for (const [node, pid] of pids) {
        const ns = readNs(pid);
        if (ns === null) continue;
        now.set(pid, ns);
        const before = seen.get(pid);
        if (before !== undefined) waits.set(node, (ns - before) / 1e6);
      }
      seen = now;
      return waits;
    },
  };
}

/** Reads the second field of `schedstat` for the process's main thread, which runs JavaScript. */
function readWaitNs(pid: number): number | null {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[1]);
  } catch {
    return null; // the process has exited, or this is not Linux
  }
}
