import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { hostedOf } from "../../../interfaces/deployment.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { SimRun } from "../../../run/run-request.ts";
import type { SimTask } from "../sim-plan.ts";
import type { Job, JobEvent, ResultOf } from "./jobs.ts";
import { startThread, type Thread } from "./start-thread.ts";
import { stopOnSignals, stoppedError } from "./stopping.ts";

const idleMaxMs = 30_000;
/** A longer run needs a thread with other memory settings. */
const longRunMs = 300_000;

type Idle = { readonly thread: Thread; readonly isLong: boolean; readonly timer: NodeJS.Timeout };

/** Lends a thread to each job. It keeps idle threads for a while, because a run on a new thread takes ten times as long. */
export class ThreadPool {
  /** The thread that has been idle the longest comes first. */
  readonly #idle: Idle[] = [];
  #task: SimTask | null = null;
  readonly #start: typeof startThread;

  constructor(start: typeof startThread = startThread) {
    this.#start = start;
  }

  /** Lets a thread load its code while the caller prepares a short run. */
  startEarly(): void {
    if (this.#idle.length === 0) this.#keepIdle(this.#start(false), false);
  }

  /** Ends the idle threads, so that the next job loads the code again. */
  async closeIdle(): Promise<void> {
    while (this.#idle.length > 0) await this.#takeIdle()?.thread.close();
  }

  async run<Of extends Job>(
    run: SimRun,
    job: Of,
    onEvent?: (event: JobEvent) => void,
  ): Promise<ResultOf<Of>> {
    const hosted = hostedOf(run.system);
    const task = this.#taskOf(run, hosted && (await hosted.prepare()));
    const isLong = run.workload.durationMs > longRunMs;
    // A thread returns its memory only when it ends. In a sweep, the next seed needs that memory again.
    const isAlone = isLong && (job.kind === "files" || job.hasDetails === true);
    const idle = this.#takeIdle();
    const isReused = idle?.isLong === isLong && !isAlone;
    if (!isReused) await idle?.thread.close();
    const thread = isReused ? idle.thread : this.#start(isLong);
    const running = thread.run(task, job, onEvent);
    let isStopped = false;
    const cancelStop = stopOnSignals(run, () => {
      isStopped = true;
      void thread.close();
    });
    try {
      const result = await running.finally(cancelStop);
      if (isAlone || isStopped) await thread.close();
      else this.#keepIdle(thread, isLong);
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

  #keepIdle(thread: Thread, isLong: boolean): void {
    const timer = setTimeout(() => this.#idle.shift()?.thread.close(), idleMaxMs).unref();
    this.#idle.push({ thread, isLong, timer });
  }

  #takeIdle(): Idle | undefined {
    const idle = this.#idle.pop();
    clearTimeout(idle?.timer);
    return idle;
  }

  /** A thread keeps its plan for as long as it gets the same object. */
  #taskOf(
    { workload, system: { deployment }, bug: planted }: SimRun,
    prepared: SimTask["prepared"],
  ): SimTask {
    assert(deployment.kind === "program", "the simulator supports only programs");
    const { module } = deployment;
    const bug = planted?.id ?? null;
    const last = this.#task;
    if (
      last?.module === module &&
      last.prepared === prepared &&
      last.workload === workload &&
      last.bug === bug
    )
      return last;
    this.#task = { module, prepared, workload, bug };
    return this.#task;
  }
}
