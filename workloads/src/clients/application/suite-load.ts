import type { Clock, Timer } from "../../../../cluster/interfaces/node-env.ts";
import type { Suite } from "../../../../cluster/interfaces/suite.ts";
import { durationText } from "../../../../cluster/interfaces/timeouts.ts";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { Interpreter } from "../interpreter.ts";
import { nemesisLine, type Recorder } from "../recorder.ts";
import type { RoundLine } from "../run-lines.ts";
import { SuiteRequests } from "./suite-requests.ts";
import { errorsIn, hiddenFailure, newTally, type Tally } from "./suite-round.ts";

type Options = {
  readonly suite: Suite;
  readonly clock: Clock;
  readonly record: Recorder["record"];
  /** The least time that a request may take under faults. */
  readonly timeoutMs: number;
};

const warmUpLimitMs = 600_000;
/** After a fault, a test may wait for its own timeout, which is 30 s in Playwright. */
const graceMs = 45_000;
/** A command that fails at once must not take all of the CPU. */
const pauseMs = 50;

/** Runs a suite's command again and again. One execution is a round. */
export class SuiteLoad {
  /** The longest round without faults. */
  roundMs = 0;
  /** How many rounds must pass until each replica has had one. */
  readonly turns: number;
  readonly #options: Options;
  readonly #requests: SuiteRequests;
  /** The rounds without faults. A suite may test for an error, or wait for a slow response. */
  readonly #usual: Tally[] = [];
  #count = 0;
  #isInterrupted: true | undefined;
  /** When each round that passed sent its first request. */
  readonly #passes: number[] = [];
  #kill: ((failure: string) => void) | null = null;
  /** Set while the load runs. */
  #load: { readonly onEnd: () => void; readonly timer: Timer | undefined } | null = null;

  constructor(options: Options) {
    this.#options = options;
    this.#requests = new SuiteRequests(options.clock, options.record);
    this.turns = options.suite.turns;
  }

  /** A round that takes longer under faults is killed, because it may wait for ever for a lost job. */
  get limitMs(): number {
    return Math.ceil((3 * this.roundMs + graceMs) / 1000) * 1000;
  }

  get passedNs(): number {
    return this.#passes.at(-this.turns) ?? Number.NEGATIVE_INFINITY;
  }

  get askedNs(): number {
    return this.#requests.askedNs;
  }

  /** Replaces the load of an interpreter. When that load ends, the current round continues, so that it can clean up. */
  insteadOf(clients: Interpreter, durationMs: number): Interpreter {
    const unused = (): void => undefined;
    return {
      ...clients,
      backOff: unused,
      enterEpisode: unused,
      leaveEpisode: unused,
      start: (onEnd) => this.#start(durationMs, onEnd),
      extend: (onEnd) => this.#start(Infinity, onEnd),
      stop: () => this.#stop(),
      servedNs: () => this.#requests.writtenNs,
      counts: () => ({ ...this.#requests.counts, droppedArrivals: 0 }),
      close: () => this.close(),
    };
  }

  /** Runs one round while the load does not run. */
  *run(stage: RoundLine["stage"], isOver: () => boolean): Routine<RoundLine> {
    const lines: RoundLine[] = [];
    this.#begin(stage, (line) => lines.push(line));
    yield* this.untilIdle(isOver);
    return lines[0] as RoundLine;
  }

  *untilIdle(isOver: () => boolean): Routine {
    while (this.#kill !== null) {
      if (isOver()) this.#interrupt();
      yield* sleep(pauseMs);
    }
  }

  close(): void {
    this.#load = null;
    this.#interrupt();
    this.#options.suite.close();
  }

  #interrupt(): void {
    this.#isInterrupted = true;
    this.#kill?.("was interrupted");
  }

  #start(durationMs: number, onEnd: () => void): void {
    const { clock } = this.#options;
    const timer =
      durationMs < Infinity ? clock.setTimer(durationMs, () => this.#stop()) : undefined;
    this.#load = { onEnd, timer };
    const repeat = (): void => {
      if (this.#load !== null && this.#kill === null)
        this.#begin("load", () => clock.setTimer(pauseMs, repeat));
    };
    repeat();
  }

  #stop(): void {
    if (this.#load === null) return;
    this.#load.timer?.cancel();
    this.#options.clock.setTimer(0, this.#load.onEnd);
    this.#load = null;
  }

  #begin(stage: RoundLine["stage"], done: (line: RoundLine) => void): void {
    const { suite, clock, record, timeoutMs } = this.#options;
    const [number, fromNs, isWarmUp] = [++this.#count, clock.now(), stage === "warm-up"];
    const tally = newTally();
    const slowestMs = Math.max(...this.#usual.map((one) => one.slowestMs));
    const limitMs = isWarmUp ? warmUpLimitMs : this.limitMs;
    const late = `did not end within ${durationText(limitMs)}`;
    const timer = clock.setTimer(limitMs, () => this.#kill?.(late));
    this.#kill = suite.start({
      number,
      stage,
      // Only a pass moves on to the next replica, so that one which stays broken is noticed.
      turn: this.#passes.length,
      timeoutMs: isWarmUp ? limitMs : timeoutMs + 2 * slowestMs,
      onRequest: (request) => this.#requests.begin(request, tally),
      onEnd: (own) => {
        timer.cancel();
        this.#kill = null;
        const ms = Math.round((clock.now() - fromNs) / 1e6);
        if (isWarmUp) {
          this.#usual.push(tally);
          this.roundMs = Math.max(this.roundMs, ms);
        }
        const failure = own ?? hiddenFailure(tally, this.#usual);
        if (failure === undefined) this.#passes.push(tally.firstNs ?? fromNs);
        const line = { number, stage, ms, requests: tally.requests, failure };
        const errors = isWarmUp && { errors: errorsIn(tally) };
        record(nemesisLine("suite", { ...line, ...errors, isInterrupted: this.#isInterrupted }));
        done(line);
      },
    });
  }
}
