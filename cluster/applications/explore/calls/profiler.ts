// Observes each operation on its own, and keeps its profile (`profile.ts`).

import type { PlannedPair } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { changesData } from "../plan/conflicts.ts";
import { alone } from "../plan/pairs.ts";
import { writesIn } from "../plan/steps.ts";
import type { Conduct } from "../trials/send-trials.ts";
import type { Sent } from "../trials/trial-calls.ts";
import type { Group, TrialRunner } from "../trials/trial-runner.ts";
import { type CallWatch, keyOf, type LateCall, markedIn } from "./call-watch.ts";
import { backgroundIn, waitForWork } from "./find-work.ts";
import { settle, type Work } from "./pause-workers.ts";
import {
  type Background,
  type LearnedCall,
  type NumberedCall,
  numbered,
  Observations,
  observationsMax,
  type Profile,
  recurrence,
} from "./profile.ts";
import { waitsMs } from "./waits.ts";

type Long = Observations<LearnedCall>;

/** How a long observation waits for the background work of its setup, and for that of its operation. */
type Patience = {
  before(marks: readonly string[]): Routine<unknown>;
  after(marks: readonly string[], early: readonly SeenCall[]): Routine<LateCall[]>;
};

const control = { order: "0", isControl: true };

export class Profiler {
  readonly watch: CallWatch;
  readonly #runner: TrialRunner;
  readonly #writes: readonly string[];
  /** By operation. */
  readonly #profiles = new Map<string, Profile>();
  /** The calls that may still come when an operation starts, so that its fault could hit the work of another. */
  readonly #leftOver = new Set<string>();

  constructor(runner: TrialRunner, watch: CallWatch) {
    this.watch = watch;
    this.#runner = runner;
    this.#writes = writesIn(runner.options);
  }

  of(f: string): Profile {
    const profile = this.#profiles.get(f) ?? { short: new Observations(), lateWrites: 0 };
    this.#profiles.set(f, profile);
    return profile;
  }

  /** The calls that an operation makes before its response. Undefined until they could recur. */
  usualCalls(f: string): NumberedCall[] | undefined {
    const { short } = this.of(f);
    if (short.count < recurrence) return undefined;
    return short.calls("usual").filter((call) => !this.watch.isPoll(call));
  }

  /** The operations that were seen to write soon after their response. */
  lateWriters(): string[] {
    return this.#writes.filter((f) => this.of(f).lateWrites >= recurrence);
  }

  /** By operation: one name of a write that has another name each time. */
  renamedWrites(): Record<string, string> {
    const all = [...this.#profiles].map(([f, { short }]) => [f, short.renamedWrite()?.name]);
    return Object.fromEntries(all.filter(([, name]) => name !== undefined));
  }

  /** Whether a write has followed any short observation, or there has been none. */
  mayWriteLate(f: string): boolean {
    const { lateWrites, short } = this.of(f);
    return lateWrites > 0 || short.count === 0;
  }

  mayBeLeftOver(call: SeenCall): boolean {
    return this.#leftOver.has(keyOf(call));
  }

  /** Sends a control with a short observation of its first actor, `f`, and reports the calls. */
  observing(f: string, order: string, onCalls: (calls: NumberedCall[]) => void): Conduct {
    const [first = 0, ...others] = [...order].map(Number);
    const observe = this.#observeShort.bind(this);
    return function* (send) {
      const sent = [yield* observe(f, send(first), onCalls)];
      for (const slot of others) sent.push(yield* send(slot));
      return { sent };
    };
  }

  /**
   * Sets `long` for the operation of a sweep, unless there is an outage. The waits for background work take seconds, so they are
   * left out if the calls before the response are enough.
   */
  *learnCalls(group: Group, isEnough?: (early: Long) => boolean): Routine {
    const profile = this.of(group.pair.operations[0]);
    if (profile.long) return;
    let long = isEnough && (yield* this.#repeatLong(group));
    if (!this.watch.mustStop() && !(long && isEnough?.(long))) {
      yield* this.watch.learnIdle();
      const hasDrained = this.#runner.options.drain !== undefined;
      long = yield* this.#repeatLong(group, {
        before: (marks) => this.#untilQuiet(marks, true),
        // With `drained`, each trial waits for its own work.
        after: (marks) => this.#untilQuiet(marks, !hasDrained),
      });
    }
    profile.long = long;
  }

  /** Sets `background` for a write, unless it fails. The work of its setup must be known. */
  *learnWork(f: string, setup: readonly string[], pair: PlannedPair): Routine {
    const first = yield* this.#observeWork(f, setup, pair);
    // The work of an earlier trial, or a rare timer, does not come twice.
    const second = first?.work && (yield* this.#observeWork(f, setup, pair));
    const isSame =
      first?.work && second?.work && keyOf(first.work.gate) === keyOf(second.work.gate);
    if (first) this.of(f).background = isSame ? first : { ...first, work: undefined };
  }

  workOf(f: string): Work | undefined {
    return this.of(f).background?.work;
  }

  /** The edges on which no fault can be aimed, each as a clause. */
  leftOut(): string[] {
    const used = [...this.#profiles.values()].flatMap(
      ({ long }) => long?.calls("usual").map(edgeName) ?? [],
    );
    const { spec, drain } = this.#runner.options;
    const advice = drain ? "" : ". If a worker makes them later, add `drained`";
    return [
      ...this.watch.opaque.map((edge) => `${edgeName(edge)} was not read, because ${edge.reason}`),
      ...[...this.watch.edges]
        .filter((edge) => !used.includes(edge) && !spec.only?.length && !spec.races)
        .map(
          (edge) => `no operation that got faults was seen to cause the calls on ${edge}${advice}`,
        ),
    ];
  }

  *#observeShort(
    f: string,
    sending: Routine<Sent>,
    onCalls: (calls: NumberedCall[]) => void,
  ): Routine<Sent> {
    const profile = this.of(f);
    yield* this.watch.untilStill(waitsMs.still);
    const sent = yield* sending;
    // A worker's long poll may end during the operation, but it began earlier.
    const seen = (yield* this.watch.take()).filter(({ tookMs = 0 }) => tookMs <= sent.tookMs);
    if (sent.problem !== undefined) return sent;
    // The log arrives a little after the response. The proxy's clock may differ from ours, so only its own times are compared.
    const endMs = (seen.find(({ isEmpty }) => !isEmpty)?.atMs ?? Infinity) + sent.tookMs;
    const calls = numbered(seen.filter(({ atMs }) => atMs <= endMs));
    // The first observation waits for a late write. If there is one, the next ones wait for it to recur.
    const waits = profile.short.count < observationsMax && this.mayWriteLate(f);
    profile.short.add(calls, sent.tookMs);
    onCalls(calls);
    if (!this.#writes.includes(f)) return sent;
    const later = waits ? yield* this.watch.untilStill(waitsMs.soon) : [];
    if ([...seen.slice(calls.length), ...later].some(changesData)) profile.lateWrites += 1;
    return sent;
  }

  /** Sends the only actor of a control, and reports its calls. Without `patience`, it waits for no background work. */
  #observingLong(
    onCalls: (calls: LearnedCall[], sent: Sent) => void,
    patience?: Patience,
  ): Conduct {
    const { watch } = this;
    return function* (send, marks) {
      yield* watch.take();
      if (patience) yield* patience.before(marks);
      const sent = yield* send(0);
      const early = (yield* watch.take()).filter((call) => !watch.isIdle(call, marks));
      const late =
        patience && sent.problem === undefined ? yield* patience.after(marks, early) : [];
      const calls = [...early, ...late].map((call) => ({
        lateMs: 0,
        ...call,
        differsBy: watch.wasSeenIdle(call) ? markedIn(call, marks) : undefined,
        isMarked: markedIn(call, marks) === "request",
      }));
      onCalls(numbered(calls), sent);
      return { sent: [sent] };
    };
  }

  *#repeatLong(group: Group, patience?: Patience): Routine<Long | undefined> {
    const long: Long = new Observations();
    while (long.count < (long.calls("rare")[0] ? observationsMax : recurrence)) {
      // The runner may send a trial again, and only the last attempt counts.
      let calls: LearnedCall[] = [];
      const conduct = this.#observingLong((seen) => {
        calls = seen;
      }, patience);
      const sent = yield* this.#runner.send(group, control, conduct);
      if (sent === undefined || this.watch.mustStop()) return undefined;
      long.add(calls, sent.first?.tookMs ?? 0);
    }
    return long;
  }

  *#observeWork(
    f: string,
    setup: readonly string[],
    pair: PlannedPair,
  ): Routine<Background | undefined> {
    const { watch } = this;
    const { sender, options } = this.#runner;
    const earlier = setup.flatMap((step) => this.workOf(step) ?? []);
    const patience: Patience = {
      *before() {
        yield* settle(earlier, watch, options.clock);
        yield* watch.untilStill(waitsMs.log);
      },
      // A run of a few pairs has had too few controls to hint at any work.
      after: (marks, early) => waitForWork(early, marks, watch, Boolean(options.spec.only?.[0])),
    };
    let background: Background | undefined;
    const conduct = this.#observingLong((calls, { problem }) => {
      if (problem === undefined) background = backgroundIn(calls, watch);
    }, patience);
    const scenario = { setup, actors: [{ f, user: 0, argumentsOf: 0 }] };
    if (yield* this.#runner.isAlive())
      yield* sender.send(alone(f, pair), scenario, control, conduct);
    return background;
  }

  *#untilQuiet(marks: readonly string[], mayBeLeftOver: boolean): Routine<LateCall[]> {
    const calls = yield* this.watch.untilQuiet(marks);
    if (mayBeLeftOver) for (const call of calls) this.#leftOver.add(keyOf(call));
    return calls;
  }
}
