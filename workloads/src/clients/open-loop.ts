import type { Clock, Timer } from "../../../cluster/interfaces/node-env.ts";
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import { exponential, type Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Range } from "../../../nemesis/plan/nemesis-spec.ts";
import type { Contention } from "../groups-and-phases.ts";
import type { JoinableLoop } from "./closed-loop.ts";
import type { Collisions } from "./collisions.ts";
import type { Worker, Workers } from "./workers.ts";

export type OpenLoopOptions = {
  readonly workers: Workers;
  /** False for a thread that was added because all others were busy. */
  readonly isRegular: (worker: Worker) => boolean;
  /** Returns null if no more threads are allowed. */
  readonly addThread: () => Worker | null;
  readonly draw: (worker: Worker) => Invocation;
  /** The source of `draw`, if the load has collisions. */
  readonly collisions?: Collisions | undefined;
  readonly arrivals?: Contention["arrivals"];
  readonly clock: Clock;
  /** The operations per second at `startNs` and after `durationMs`. The rate changes linearly. */
  readonly rate: Range;
  readonly startNs: number;
  readonly durationMs: number;
  /** Whether extra threads take only a few arrivals. On a starved machine, more requests in flight would all time out. */
  readonly backsOff?: () => boolean;
  /** The random source for the jitter of arrivals. */
  readonly rng: Rng;
  /** Called when an arrival finds all threads busy. */
  readonly onDropped: () => void;
  /** After `stop`: called for each thread, as soon as it is idle. */
  readonly onFree: (worker: Worker) => void;
  /** Called once and never synchronously from the start, when the duration has passed and nothing is in flight any more. */
  readonly onEnd: () => void;
};

/** Even a loop that backs off sends this often, so that every fault meets requests. */
const backOffNs = 250e6;
/** A collision moves later arrivals forward by at most this, so that a low rate leaves no fault without requests. */
const borrowedNsMax = 1e9;

/** The gap before an arrival, in units of the mean. `staggered` has the distribution of Jepsen's `stagger`. */
const gaps = {
  even: undefined,
  poisson: exponential,
  staggered: (rng: Rng, isFirst: boolean) => (isFirst ? 0 : rng.int(0, 2e6) / 1e6),
};

/**
 * Starts operations at a given rate, regardless of responses: one at a random time in each interval, or after random gaps.
 * The rivals of a collision take the place of the next arrivals, so the mean rate stays the same.
 *
 * The regular client that has been idle longest takes an arrival, so that what the threads have seen stays fresh. If all are
 * busy, an extra thread takes it, and a new one starts if necessary. An arrival that the machine is late for starts
 * immediately, and its history line records the intended time. The loop has no threads until they join it.
 * An arrival that finds no thread is dropped. A staggered one waits instead, and delays all later ones.
 */
export function runOpenLoop(options: OpenLoopOptions): JoinableLoop {
  const { workers, clock, collisions, startNs, durationMs, onEnd, arrivals = "even" } = options;
  const nextArrival = arrivalTimes(options);
  const drawArrival = (lateNs = 0): number | null => (isStopped ? null : nextArrival(lateNs));
  const idle: Worker[] = [];
  const idleBeyond: Worker[] = [];
  let isStopped = false;
  /** The last of these arrivals may come long before the end, which would cut the faults short. */
  const endNs = collisions || gaps[arrivals] ? startNs + durationMs * 1e6 : -Infinity;
  const isEarly = (): boolean => !isStopped && clock.now() < endNs;
  let intendedNs = drawArrival();
  let active = 0;
  let timer: Timer | null = null;
  let hasEnded = false;
  let sentNs = startNs;
  let waitingSinceNs: number | null = null;

  function waitForArrival(): void {
    if (intendedNs !== null)
      timer = clock.setTimer(Math.max(0, (intendedNs - clock.now()) / 1e6), arrive);
    else if (isEarly()) timer = clock.setTimer(Math.ceil((endNs - clock.now()) / 1e6), arrive);
    else endIfIdle();
  }

  function arrive(): void {
    while (intendedNs !== null && intendedNs <= clock.now()) {
      const atNs: number = intendedNs;
      const lateNs = atNs - (waitingSinceNs ?? atNs);
      waitingSinceNs = null;
      const hasBegun = begin(atNs);
      if (!hasBegun && arrivals === "staggered") waitingSinceNs = atNs - lateNs;
      else if (!hasBegun) options.onDropped();
      intendedNs = waitingSinceNs === null ? drawArrival(lateNs) : null;
      // A rival that finds no thread leaves its arrival where it was.
      while (collisions?.isOpen && (intendedNs ?? Infinity) - atNs <= borrowedNsMax && begin(atNs))
        intendedNs = drawArrival();
      collisions?.close();
    }
    waitForArrival();
  }

  /** Returns false if no thread is available. */
  function begin(atNs: number): boolean {
    const backsOff = options.backsOff?.() === true;
    const isHeldBack = backsOff && atNs - sentNs < backOffNs;
    const at = collisions?.isOpen ? idle.findIndex(collisions.addsNode) : 0;
    const worker =
      (at > 0 ? idle.splice(at, 1)[0] : idle.shift()) ??
      (isHeldBack ? null : (idleBeyond.shift() ?? options.addThread()));
    if (worker === null) return false;
    active += 1;
    if (backsOff) sentNs = clock.now();
    workers.perform(worker, options.draw(worker), onDone, atNs);
    return true;
  }

  function onDone(worker: Worker): void {
    active -= 1;
    join(worker);
    endIfIdle();
  }

  function join(worker: Worker): void {
    if (isStopped) options.onFree(worker);
    else (options.isRegular(worker) ? idle : idleBeyond).push(worker);
    if (waitingSinceNs === null || !isEarly()) return;
    intendedNs = clock.now();
    timer?.cancel();
    waitForArrival();
  }

  function endIfIdle(): void {
    if (hasEnded || active > 0 || intendedNs !== null || isEarly()) return;
    hasEnded = true;
    onEnd();
  }

  if (intendedNs === null) timer = clock.setTimer(0, waitForArrival);
  else waitForArrival();
  return {
    join,
    stop: () => {
      isStopped = true;
      intendedNs = null;
      timer?.cancel();
      for (const worker of [...idle.splice(0), ...idleBeyond.splice(0)]) options.onFree(worker);
      endIfIdle();
    },
  };
}

/** Returns a function that gives the clock time of the next arrival, or null if there are no more. `lateNs` delays it and all later ones. */
function arrivalTimes(options: OpenLoopOptions): (lateNs: number) => number | null {
  const { rate, startNs, durationMs, arrivals = "even", rng } = options;
  const drawGap = gaps[arrivals];
  const intervalStartNs = intervalStarts(rate, durationMs);
  const arrivalsMax = Math.round((durationMs * (rate.from + rate.to)) / 2000);
  let position = 0;
  let count = 0;
  let delayNs = 0;
  return (lateNs) => {
    delayNs += lateNs;
    position += drawGap?.(rng, count++ === 0) ?? 0;
    if (position >= arrivalsMax) return null;
    const fromNs = intervalStartNs(position);
    if (delayNs > 0 && fromNs + delayNs >= durationMs * 1e6) return null;
    if (drawGap) return startNs + Math.floor(fromNs + delayNs);
    position += 1;
    return startNs + fromNs + rng.int(0, Math.max(1, intervalStartNs(position) - fromNs) - 1);
  };
}

/** Returns a function that gives the start of an arrival's interval, in nanoseconds after the start of the loop. */
function intervalStarts({ from, to }: Range, durationMs: number): (arrival: number) => number {
  const intervalNs = Math.floor(1e9 / from);
  if (from === to) return (arrival) => arrival * intervalNs;
  const slope = ((to - from) * 1000) / durationMs;
  // Solves `arrival = from * t + slope * t * t / 2` for t.
  return (arrival) => {
    const rateThen = Math.sqrt(Math.max(0, from * from + 2 * slope * arrival));
    return Math.floor(Math.min(durationMs / 1000, (rateThen - from) / slope) * 1e9);
  };
}
