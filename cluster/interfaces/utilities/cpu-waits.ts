import { readdirSync, readFileSync } from "node:fs";
import { getPriority } from "node:os";
import type { NodeName } from "../node-env.ts";

export type CpuWaits = {
  /** Milliseconds that each node was runnable but waiting for a core since the last sample. A new process has no figure yet. */
  sample(pids: ReadonlyMap<NodeName, number>): ReadonlyMap<NodeName, number>;
};

type Thread = { readonly id: number; readonly ranMs: number; readonly waitedMs: number };

/** Sampling blocks the clients, so it has limits. One large process must not use up its node's share. */
const threadsMax = { ofProcess: 150, ofNode: 300 };

/** Measures how long nodes wait for CPU on a busy machine, which makes them slow through no fault of their own. */
export function createCpuWaits(read: (pid: number) => Thread[] = readThreads): CpuWaits {
  let previous: ReadonlyMap<number, Thread> = new Map();
  return {
    sample: (pids) => {
      const current = new Map<number, Thread>();
      const waits = new Map<NodeName, number>();
      for (const [node, pid] of pids) {
        const changes = read(pid).map((thread) => {
          const { id, ranMs, waitedMs } = thread;
          current.set(id, thread);
          const before = previous.get(id) ?? thread;
          return { id, ranMs: ranMs - before.ranMs, waitedMs: waitedMs - before.waitedMs };
        });
        if (previous.has(pid)) waits.set(node, longestWait(pid, changes));
      }
      previous = current;
      return waits;
    },
  };
}

/** In a node that gets plenty of CPU, the threads wait for each other, which is not the machine's fault. */
function longestWait(pid: number, threads: readonly Thread[]): number {
  const ranMs = threads.reduce((sum, thread) => sum + thread.ranMs, 0);
  const starved = threads.filter(({ id, waitedMs }) => id === pid || waitedMs > 2 * ranMs);
  return Math.max(0, ...starved.map(({ waitedMs }) => waitedMs));
}

/** The threads of a process and its descendants. A node's first process is often only an init or a shell. */
function readThreads(root: number): Thread[] {
  // This process runs the clients on this thread, and its children are nodes.
  if (root === process.pid) return unlessGone(() => readThread(root, root, "/proc/thread-self"));
  const threads: Thread[] = [];
  const pids = [root];
  for (const pid of pids) {
    const ids = unlessGone(() => readdirSync(`/proc/${pid}/task`));
    // The oldest threads run the event loops, and the newest serve the current requests.
    ids.splice(threadsMax.ofProcess / 2, ids.length - threadsMax.ofProcess);
    for (const id of ids) {
      if (threads.length === threadsMax.ofNode) return threads;
      threads.push(...unlessGone(() => readThread(pid, Number(id))));
      pids.push(...unlessGone(() => readNumbers(`/proc/${pid}/task/${id}/children`)));
    }
  }
  return threads;
}

function readThread(pid: number, id: number, path = `/proc/${pid}/task/${id}`): Thread[] {
  // A thread with a lowered priority, such as a compaction, is meant to wait.
  if (getPriority(id) > getPriority(pid)) return [];
  const [ranNs = 0, waitedNs = 0] = readNumbers(`${path}/schedstat`);
  return [{ id, ranMs: ranNs / 1e6, waitedMs: waitedNs / 1e6 }];
}

function readNumbers(file: string): number[] {
  return readFileSync(file, "utf8").match(/\d+/g)?.map(Number) ?? [];
}

function unlessGone<Item>(read: () => Item[]): Item[] {
  try {
    return read();
  } catch {
    return []; // the thread has exited, or this is not Linux
  }
}
