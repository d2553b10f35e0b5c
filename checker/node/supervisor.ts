import type { Worker } from "node:worker_threads";
import type { CheckResult } from "../contracts/checker.ts";
import { endedBy } from "./check-safely.ts";
import { graceMs, isOutOfMemory } from "./limits.ts";

/** Node's timers fire immediately if the delay exceeds this (24 days). */
const delayMsMax = 2 ** 31 - 1;

/** Watches a worker thread that runs checks, and terminates it when it is done or exceeds a limit. */
export class Supervisor {
  /** The running check's verdict, if it is already certain. It survives the worker's termination. */
  certain: CheckResult | null = null;
  /** How long the last check had run when the supervision ended. */
  checkMs = 0;
  readonly #worker: Worker;
  #startedAt = performance.now();
  #timer: NodeJS.Timeout | undefined;
  #settle: ((outcome: CheckResult | Error) => void) | null = null;

  constructor(worker: Worker) {
    this.#worker = worker;
  }

  get isOver(): boolean {
    return this.#settle === null;
  }

  /**
   * Passes on the worker's messages until the supervision ends, and then terminates the worker unless `keep` returns true.
   * Returns the outcome given to `finish`, the result of an interrupted check, or the error that the worker threw.
   */
  async run<Message>(
    onMessage: (message: Message) => void,
    memoryReason: () => string,
    keep: () => boolean = () => false,
  ): Promise<CheckResult | Error> {
    const receive = (message: Message): void => {
      if (!this.isOver) onMessage(message);
    };
    const onError = (error: Error): void =>
      isOutOfMemory(error) ? this.giveUp(memoryReason()) : this.finish(error);
    const onExit = (code: number): void =>
      this.giveUp(`the checker's worker thread exited with code ${code}`);
    const outcome = await new Promise<CheckResult | Error>((resolve) => {
      this.#settle = resolve;
      this.#worker.on("message", receive).on("error", onError).on("exit", onExit);
    });
    clearTimeout(this.#timer);
    if (keep()) this.#worker.off("message", receive).off("error", onError).off("exit", onExit);
    else await this.#worker.terminate();
    return outcome;
  }

  /** Starts the time limit of a check. `detail` is appended to the summary if the check overruns it. */
  startCheck(timeoutMs: number, detail = ""): void {
    clearTimeout(this.#timer);
    this.#startedAt = performance.now();
    const end = this.#startedAt + timeoutMs + graceMs(timeoutMs);
    const giveUp = (): void => this.giveUp(`timed out after ${Math.round(timeoutMs)} ms${detail}`);
    const wait = (): void => {
      const left = end - performance.now();
      this.#timer = left > delayMsMax ? setTimeout(wait, delayMsMax) : setTimeout(giveUp, left);
    };
    wait();
  }

  giveUp(why: string): void {
    this.finish(endedBy(why, this.certain));
  }

  /** Ends the supervision. Only the first call counts. */
  finish(outcome: CheckResult | Error): void {
    if (this.#settle === null) return;
    this.checkMs = performance.now() - this.#startedAt;
    this.#settle(outcome);
    this.#settle = null;
  }
}
