// A worker becomes an actor by waiting at a gate. To send that actor, a trial lets one call through, and waits for the work to end.
// An actor is one of the two sides of a race. A gate makes the proxy hold each call with which the worker starts a job.
import type { PlannedPair } from "porcupine-ts/internal";
import { inParallel, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { Aim, SeenCall } from "../../../interfaces/named-calls.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import type { Snapshot } from "../trials/responses.ts";
import type { Staging } from "../trials/send-trials.ts";
import { type CallWatch, keyOf } from "./call-watch.ts";
import { waitsMs } from "./waits.ts";

/** What a write leaves to the background. */
export type Work = {
  /** A worker polls for it, or blocks on a queue, or the request starts it in its own process. */
  readonly start: "poll" | "queue" | "request";
  readonly gate: Aim;
  /** The gate may also stop the reads of a snapshot. */
  readonly mayHoldReads: boolean;
  /** From the response to its last call. */
  readonly spanMs: number;
  /** It has ended once it has made no call for this long. */
  readonly gapMs: number;
};

type Paused = Work & { readonly step: string };

const startMs = 500;
const stepMs = 4;
/** A snapshot that takes longer may be waiting for the paused work, as on a shared connection. Its reads must not time out. */
const readMaxMs = 8000;
/** Longer than two holds, and below the timeout of a request that waits for the worker. */
const workMaxMs = 9000;

export class Pause implements Staging {
  readonly #pair: PlannedPair;
  readonly #earlier: readonly Work[];
  readonly #paused: Paused | undefined;
  readonly #watch: CallWatch;
  readonly #clock: Clock;
  #hasBegun = false;
  /** By actor, if both are workers: the call at which it waits. */
  #workers: readonly SeenCall[] = [];

  /** `earlier` must have ended before the actors start, or before the step whose work is `paused`. */
  constructor(
    pair: PlannedPair,
    earlier: readonly Work[],
    paused: Paused | undefined,
    watch: CallWatch,
    clock: Clock,
  ) {
    this.#pair = pair;
    this.#earlier = earlier;
    this.#paused = paused;
    this.#watch = watch;
    this.#clock = clock;
  }

  *before(step?: string): Routine<string | undefined> {
    const { scenario, roles = [] } = this.#pair;
    const paused = this.#paused;
    const count = roles.filter((role) => role === "work").length;
    const isDue = step === undefined || (scenario !== "early" && step === paused?.step);
    if (isDue && !this.#hasBegun) {
      this.#hasBegun = true;
      // An actor must not get the job of an earlier trial.
      const leftOver = paused && count > 0 ? [paused] : [];
      yield* settle([...this.#earlier, ...leftOver], this.#watch, this.#clock);
      if (paused) yield* this.#watch.setAim(paused.gate, true);
    }
    if (step !== undefined || paused === undefined) return undefined;
    if (scenario === "early" && paused.start !== "poll") return undefined;
    const waitMs = 2 * paused.spanMs + (paused.start === "poll" ? waitsMs.nextPoll : startMs);
    if (!(yield* this.#untilPaused(count, waitMs)))
      return `${count > 1 ? "no second" : "no"} worker came for the work of ${paused.step}`;
    this.#workers = count > 1 ? this.#watch.paused.slice(0, count) : [];
    return undefined;
  }

  *work(slot: number): Routine {
    // A request that is held may not have started its work yet.
    const { spanMs, gapMs } = this.#paused as Work;
    if (yield* this.#untilPaused(1, spanMs + gapMs)) yield* this.#release(this.#workers[slot]);
  }

  *read(snapshot: Routine<Snapshot>): Routine<Snapshot> {
    const [watch, paused] = [this.#watch, this.#paused];
    if (paused === undefined) return yield* snapshot;
    yield* watch.refresh();
    const workerCount = watch.paused.length;
    let reads: Snapshot | undefined;
    function* take(): Routine<boolean> {
      reads = yield* snapshot;
      return true;
    }
    const [, isInTime] = yield* inParallel([take(), this.#hold(paused, workerCount, () => !reads)]);
    // Reads that overlap the work show neither what the request has stored, nor what it has not.
    return isInTime ? (reads as Snapshot) : {};
  }

  /** The workers that still wait continue one by one, so that they do not race in a control. */
  *end(): Routine {
    if (this.#paused === undefined || !this.#hasBegun) return;
    yield* this.#watch.refresh();
    for (let left = Math.min(2, this.#watch.paused.length); left > 0; left--)
      yield* this.#release();
    yield* this.#open(this.#paused.gate);
  }

  /** Keeps the workers paused during a snapshot. Returns false if that took too long, and they have continued. */
  *#hold(
    { gate, mayHoldReads }: Work,
    workerCount: number,
    isReading: () => boolean,
  ): Routine<boolean> {
    const watch = this.#watch;
    for (const deadline = new Deadline(this.#clock, readMaxMs); isReading();) {
      if (deadline.isDue()) {
        yield* this.#open(gate);
        return false;
      }
      // Each call that reaches the gate after the workers may be a read of the snapshot.
      for (const { node, connection } of mayHoldReads ? watch.paused.splice(workerCount) : [])
        yield* watch.setAim({ ...gate, node, connection }, false);
      yield* sleep(stepMs);
      yield* watch.refresh();
    }
    return true;
  }

  *#open(gate: Aim): Routine {
    yield* this.#watch.setAim(gate, false);
    yield* this.#watch.refresh();
    this.#watch.paused.length = 0;
  }

  *#untilPaused(count: number, waitMs: number): Routine<boolean> {
    const watch = this.#watch;
    const deadline = new Deadline(this.#clock, waitMs);
    while (watch.paused.length < count && !deadline.isDue() && !watch.mustStop()) {
      yield* sleep(stepMs);
      yield* watch.refresh();
    }
    return watch.paused.length >= count;
  }

  *#release(given?: SeenCall): Routine {
    const [watch, clock] = [this.#watch, this.#clock];
    const at = given ? watch.paused.indexOf(given) : 0;
    [watch.released] = watch.paused.splice(at, 1);
    const { node, connection } = watch.released as SeenCall;
    const before = watch.held;
    const { gate, gapMs } = this.#paused as Work;
    yield* watch.setAim({ ...gate, node, connection }, false);
    const deadline = new Deadline(clock, workMaxMs);
    // The other actor starts only once this one is held, so the first hold is its own.
    let hold: SeenCall | undefined;
    for (let activeNs = clock.now(); !deadline.isDue() && !watch.mustStop();) {
      yield* sleep(stepMs);
      yield* watch.refresh();
      hold ??= watch.held.find((call) => !before.includes(call));
      const isWaiting = watch.pending.some((call) => !watch.looksForWork(call));
      if (isWaiting || (hold && watch.held.includes(hold))) activeNs = clock.now();
      if (clock.now() - Math.max(activeNs, watch.busyNs) > gapMs * 1e6) return;
    }
  }
}

/** Waits until work that has just been caused is done. A poll that finds nothing shows that a worker has taken it all. */
export function* settle(works: readonly Work[], watch: CallWatch, clock: Clock): Routine {
  if (works.length === 0) return;
  yield* watch.take();
  const polls = new Set(works.flatMap(({ start, gate }) => (start === "poll" ? keyOf(gate) : [])));
  const spans = works.map(({ start, spanMs }) => (start === "poll" ? 0 : 2 * spanMs));
  const [least, most] = [Math.max(...spans), waitsMs.nextPoll].map((ms) => new Deadline(clock, ms));
  while ((!least?.isDue() || (polls.size > 0 && !most?.isDue())) && !watch.mustStop()) {
    yield* sleep(stepMs);
    for (const call of yield* watch.take()) if (call.isEmpty) polls.delete(keyOf(call));
  }
  yield* watch.untilStill(Math.max(...works.map(({ gapMs }) => gapMs)));
}
