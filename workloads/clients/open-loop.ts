import type { Clock, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Phase } from "./closed-loop.ts";
import type { Generator } from "./generator.ts";
import type { Worker, Workers } from "./workers.ts";

export type OpenLoopOptions = {
  readonly workers: Workers;
  readonly clientsMax: number;
  readonly generator: Generator;
  readonly clock: Clock;
  readonly ratePerSecond: number;
  readonly durationMs: number;
  /** The random source for the jitter of arrivals. */
  readonly rng: Rng;
  /** Called when an arrival finds all `clientsMax` threads busy. */
  readonly onDropped: () => void;
  /** Called once, when the duration has passed and nothing is in flight any more. */
  readonly onEnd: () => void;
};

/**
 * Starts operations at a fixed rate, regardless of responses: one at a random time in each interval.
 *
 * The regular client that has been idle longest takes an arrival, so that what the threads have seen stays fresh. If all are
 * busy, an extra thread takes it, and a new one starts if necessary. An arrival that the machine is late for starts
 * immediately, and its history line records the intended time.
 */
export function runOpenLoop(options: OpenLoopOptions): Phase {
  const { workers, generator, clock, onEnd } = options;
  const startNs = clock.now();
  const intervalNs = Math.floor(1e9 / options.ratePerSecond);
  const clients = workers.list.length;
  const idle: Worker[] = [...workers.list];
  const idleBeyond: Worker[] = [];
  let arrivalsMax = Math.round((options.durationMs * options.ratePerSecond) / 1000);
  let arrivals = 0;
  let intendedNs = drawArrival();
  let active = 0;
  let timer: Timer | null = null;
  let hasEnded = false;

  /** Returns the clock time of the next interval's arrival, or null if there are no more. */
  function drawArrival(): number | null {
    if (arrivals >= arrivalsMax) return null;
    const offsetNs = arrivals * intervalNs + options.rng.int(0, intervalNs - 1);
    arrivals += 1;
    return startNs + offsetNs;
  }

  function waitForArrival(): void {
    if (intendedNs === null) endIfIdle();
    else timer = clock.setTimer(Math.max(0, (intendedNs - clock.now()) / 1e6), arrive);
  }

  function arrive(): void {
    while (intendedNs !== null && intendedNs <= clock.now()) {
      begin(intendedNs);
      intendedNs = drawArrival();
    }
    waitForArrival();
  }

  function begin(atNs: number): void {
    const worker = idle.shift() ?? idleBeyond.shift() ?? addWorker();
    if (worker === null) {
      options.onDropped();
      return;
    }
    active += 1;
    workers.perform(worker, generator.next(worker), onDone, atNs);
  }

  function onDone(worker: Worker): void {
    active -= 1;
    (worker.thread < clients ? idle : idleBeyond).push(worker);
    endIfIdle();
  }

  function addWorker(): Worker | null {
    return workers.list.length < options.clientsMax ? workers.add() : null;
  }

  function endIfIdle(): void {
    if (hasEnded || active > 0 || intendedNs !== null) return;
    hasEnded = true;
    onEnd();
  }

  waitForArrival();
  return {
    stop: () => {
      arrivalsMax = 0;
      intendedNs = null;
      timer?.cancel();
      endIfIdle();
    },
  };
}
