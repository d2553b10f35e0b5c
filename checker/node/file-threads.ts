import type { Worker } from "node:worker_threads";
import { startWorker } from "./start-worker.ts";

/** A worker thread of `checkFile`. `rssBytes` is the resident size of the process when the thread started. */
export type FileThread = {
  readonly worker: Worker;
  readonly memoryBytes: number;
  readonly rssBytes: number;
};

/** Garbage from earlier files does not count against the next file's memory limit, so a thread that has much is not reused. */
const growthBytesMax = 96 * 2 ** 20;

/** Starting a thread takes a hundred times as long as checking a small file. */
let idle: FileThread | null = null;

/** Returns the idle thread if `mayReuse` is set and it has this limit, and otherwise a new thread. */
export function takeThread(memoryBytes: number, mayReuse: boolean): FileThread {
  if (mayReuse && idle?.memoryBytes === memoryBytes) {
    const thread = idle;
    idle = null;
    thread.worker.ref();
    return thread;
  }
  // The heap is part of the monitored resident size. This limit catches growth that is too fast for sampling.
  const worker = startWorker("check-file-worker", null, memoryBytes);
  const forget = (): void => {
    if (idle?.worker === worker) idle = null;
  };
  worker.on("error", forget).on("exit", forget);
  return { worker, memoryBytes, rssBytes: process.memoryUsage.rss() };
}

/** Keeps a thread that has finished its file, if it is worth keeping. An idle thread does not keep the process alive. */
export function keepThread(thread: FileThread): boolean {
  const growth = process.memoryUsage.rss() - thread.rssBytes;
  if (growth > Math.min(growthBytesMax, thread.memoryBytes / 4)) return false;
  void idle?.worker.terminate();
  idle = thread;
  thread.worker.unref();
  return true;
}
