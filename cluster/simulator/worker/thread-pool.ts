import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { ClusterError } from "../../interfaces/errors.ts";
import type { SimRun } from "../../run/run-request.ts";
import type { SimTask } from "../sim-plan.ts";
import type { Job, JobEvent, ResultOf } from "./jobs.ts";
import { isLong, startThread, type Thread } from "./start-thread.ts";
import { stopOnSignals, stoppedError } from "./stopping.ts";

/** Lends a thread to each job. A thread starts only when a job finds no idle thread. */
export class ThreadPool {
  /** Null outside `keep`. A thread then ends with its job, because it would keep the process alive. */
  #idle: Thread[] | null = null;
  #task: SimTask | null = null;
  readonly #start: typeof startThread;

  constructor(start: typeof startThread = startThread) {
    this.#start = start;
  }

  /** Reuses the threads until `use` has ended, because code runs slowly on a new thread. */
  async keep<Result>(use: () => Promise<Result>): Promise<Result> {
    const idle: Thread[] = [];
    this.#idle = idle;
    try {
      return await use();
    } finally {
      this.#idle = null;
      await Promise.all(idle.map((thread) => thread.close()));
    }
  }

  async run<Of extends Job>(
    run: SimRun,
    job: Of,
    onEvent?: (event: JobEvent) => void,
  ): Promise<ResultOf<Of>> {
    const task = this.#taskOf(run);
    // A thread returns its memory only when it ends. In a sweep, the next seed needs that memory again.
    const isAlone = isLong(task) && (job.kind === "files" || job.hasDetails === true);
    if (isAlone) await this.#idle?.pop()?.close();
    const thread = (isAlone ? null : this.#idle?.pop()) ?? this.#start(isLong(task));
    const running = thread.run(task, job, onEvent);
    let isStopped = false;
    const cancelStop = stopOnSignals(run, () => {
      isStopped = true;
      void thread.close();
    });
    try {
      const result = await running.finally(cancelStop);
      if (this.#idle === null || isAlone || isStopped) await thread.close();
      else this.#idle.push(thread);
      return result;
    } catch (error) {
      await thread.close();
      if (!isStopped) throw error;
      if (job.kind === "files" && existsSync(join(job.runDir, "history.jsonl"))) {
        throw stoppedError(job.runDir);
      }
      throw new ClusterError("E_INTERRUPTED", "the simulation was stopped without a verdict");
    }
  }

  /** A thread keeps its plan for as long as it gets the same object. */
  #taskOf({ workload, subject: { deployment }, bug: planted }: SimRun): SimTask {
    assert(deployment.kind === "program", "the simulator supports only programs");
    const { module } = deployment;
    const bug = planted?.id ?? null;
    const last = this.#task;
    if (last?.module === module && last.workloads[0] === workload && last.bug === bug) return last;
    this.#task = { module, workloads: [workload], bug };
    return this.#task;
  }
}
