import { MessageChannel, receiveMessageOnPort, type Worker } from "node:worker_threads";
import { ClusterError } from "../../../interfaces/errors.ts";
import { startWorker } from "../../../interfaces/utilities/start-worker.ts";
import { isForNode } from "./executable.ts";
import type { Order, Report, ThreadData } from "./orders.ts";

const answerMs = 60_000;

/** Talks synchronously to `thread-main.ts`, the thread that runs a user's program as real processes. */
export class ProcessThread {
  readonly #file: string;
  readonly #channel = new MessageChannel();
  readonly #unread = new Int32Array(new SharedArrayBuffer(4));
  readonly #reads = new Int32Array(new SharedArrayBuffer(4));
  readonly #inputs = new Map<number, string[]>();
  readonly #worker: Worker;

  constructor(file: string) {
    this.#file = file;
    const port = this.#channel.port2;
    const command: ThreadData["command"] = isForNode(file) ? [process.execPath, file] : [file];
    const workerData: ThreadData = { port, unread: this.#unread, reads: this.#reads, command };
    // The thread's sockets close the descriptors that it opens.
    const options = { workerData, transferList: [port], trackUnmanagedFds: false };
    this.#worker = startWorker("thread-main", import.meta.url, options);
    this.#worker.unref();
    this.#await("ready");
  }

  send(order: Order): void {
    this.#channel.port1.postMessage(order);
  }

  /** The line is sent at the next wait. An order for each line would swamp the thread. */
  write(id: number, line: string): void {
    this.#inputs.getOrInsert(id, []).push(line);
  }

  /** Returns as soon as there is an unread report. */
  wait(ms: number): void {
    for (const [id, lines] of this.#inputs) this.send({ kind: "input", id, lines });
    this.#inputs.clear();
    Atomics.wait(this.#unread, 0, 0, ms);
  }

  receive(): Report[] {
    Atomics.add(this.#reads, 0, 1);
    return Array.from({ length: Atomics.exchange(this.#unread, 0, 0) }, () => {
      const report: Report = receiveMessageOnPort(this.#channel.port1)?.message;
      return report;
    });
  }

  close(): void {
    this.send({ kind: "close" });
    this.#await("closed");
    void this.#worker.terminate();
  }

  failure(reason: string): ClusterError {
    return new ClusterError("E_NODE_EXITED", `cannot run ${this.#file}: ${reason}`);
  }

  #await(kind: "ready" | "closed"): void {
    for (const endMs = performance.now() + answerMs; performance.now() < endMs;) {
      this.wait(100);
      for (const report of this.receive()) {
        if (report.kind === kind) return;
        if (report.kind === "failed" && kind === "ready") throw this.failure(report.message);
      }
    }
    throw this.failure("the thread for its processes does not respond");
  }
}
