import { isReadOnly } from "porcupine-ts/internal";
import type { Clock } from "../../../cluster/interfaces/node-env.ts";
import type { Generator } from "./generator.ts";
import { abandon, type Worker, type Workers } from "./workers.ts";

type Options = {
  readonly workers: Workers;
  readonly generator: Generator;
  readonly clock: Clock;
  readonly workload: { readonly clients: number; readonly timeoutMs: number };
  readonly nodes: readonly string[];
};

/** A write is abandoned once it has outlasted both the usual timeout and its faults. */
type Write = { readonly worker: Worker; isOverdue: boolean; isExcused: boolean };

/** After the last heal, a driver gets this long to reconnect and retry. */
const retryMs = 3000;
/** A client that cannot wait longer has reported its timeout by then. */
const slackMs = 100;

/**
 * Lets some clients wait for the writes that they start during a fault. An ordinary client gives up after a second, so its driver
 * never retries, and nobody checks the response that the system sends after the fault.
 */
export class PatientClients {
  /** The number of patient threads that the load asks for. */
  count = 0;
  readonly #options: Options;
  readonly #writes = new Set<Write>();
  #hasFault = false;

  constructor(options: Options) {
    this.#options = options;
  }

  readonly perform: Workers["perform"] = (worker, invocation, onDone, intendedNs) => {
    const { workers, generator, clock, workload, nodes } = this.#options;
    // Each node keeps an ordinary client, which shows when it serves requests again.
    const count = Math.min(this.count, workload.clients - nodes.length);
    if (!this.#hasFault || worker.thread >= count || isReadOnly(invocation))
      return workers.perform(worker, invocation, onDone, intendedNs);
    const write = { worker, isOverdue: false, isExcused: true };
    // An ordinary client would now close its connection, and so release its locks.
    const timer = clock.setTimer(workload.timeoutMs + slackMs, () => {
      write.isOverdue = true;
      generator.avoid?.(invocation);
      if (!write.isExcused) abandon(worker);
    });
    const end: typeof onDone = (...outcome) => {
      timer.cancel();
      this.#writes.delete(write);
      worker.isPatient = false;
      onDone(...outcome);
    };
    this.#writes.add(write);
    worker.isPatient = true;
    workers.perform(worker, invocation, end, intendedNs);
  };

  setFault(isActive: boolean): void {
    this.#hasFault = isActive;
    const writes = isActive ? [] : [...this.#writes];
    if (writes.length > 0) this.#options.clock.setTimer(retryMs, () => this.#giveUp(writes));
  }

  /** Leaves the writes in flight only their usual timeout. */
  stop(): void {
    this.count = 0;
    this.#giveUp([...this.#writes]);
  }

  #giveUp(writes: readonly Write[]): void {
    for (const write of writes) {
      write.isExcused = false;
      if (write.isOverdue && this.#writes.has(write)) abandon(write.worker);
    }
  }
}
