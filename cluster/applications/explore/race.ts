// The pair `edit+rename` starts with the controls `edit, rename` and `rename, edit`, which also show the calls of both. Each of those
// calls is then held in a trial of its own. If a trial leaves a third state, more trials and controls show whether it recurs.
// A control sends the actors one after the other. In an order such as `10`, each digit is an actor. A forced order holds a call
// at the proxy, and an unforced race only sends both requests at once. The rank is the pair's tier plus its place, lowest first.
import type { PlannedPair, Schedule, TrialLine } from "porcupine-ts/internal";
import { describePair, orderName, writesOf } from "porcupine-ts/internal";
import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import type { Rng } from "../../interfaces/utilities/rng.ts";
import { awaitingWork } from "./calls/await-work.ts";
import { ForcedOrders } from "./calls/forced-orders.ts";
import type { Profiler } from "./calls/profiler.ts";
import { inConflict } from "./plan/conflicts.ts";
import { isCandidate, isDistant, serialOrders } from "./plan/pairs.ts";
import { tiers } from "./plan/plan-orders.ts";
import { placeOf } from "./plan/scenarios.ts";
import { repeatsMax, type Tester } from "./tester.ts";
import type { Casts } from "./trials/casts.ts";
import type { Action } from "./trials/send-trials.ts";
import type { Group, TrialRunner } from "./trials/trial-runner.ts";
import { watchWork } from "./trials/watch-work.ts";

type Shared = {
  readonly runner: TrialRunner;
  readonly casts: Casts;
  /** Absent without the proxy. */
  readonly profiler: Profiler | undefined;
  readonly rng: Rng;
  /** For each operation that has had controls of its own: whether they showed its effect. */
  readonly hasEffect: Map<string, boolean>;
};

const racesPerBatch = 4;
const roundsMax = 3;
const firstPlaces = 0.05;
const lastPlace = 0.95;
/** How many controls of one order may try to get equal outcomes. */
const controlsMax = 8;

export class Race implements Tester {
  readonly group: Group;
  /** Whether its scenario does not apply, or its actors share no table or key. Undefined until the calls of a candidate are known. */
  isUnrelated: boolean | undefined;
  readonly #shared: Shared;
  readonly #forced: ForcedOrders | undefined;
  /** Its place within a tier, from 0 to less than 1. */
  readonly #place: number;
  #isOpened = false;
  /** The number of batches of unforced races so far. */
  #round = 0;
  /** By forced order, or by the schedule of a control: how many batches have pursued it. */
  readonly #repeats = new Map<string, number>();
  #hasRecurred = false;
  #isFatal = false;
  #hasTests = false;
  /** Whether the budget has ended within a batch of the first tier. */
  #isCut = false;

  /** `turn` counts the earlier pairs of its scenario. */
  constructor(pair: PlannedPair, turn: number, shared: Shared) {
    const { profiler, runner, casts } = shared;
    const { options } = runner;
    this.group = {
      pair,
      open: [],
      scenarios: () => casts.scenariosOf(pair),
      conductOf: (action) =>
        action.isAfterWork
          ? awaitingWork(pair, action.order, runner, profiler)
          : this.#forced?.conductOf(action),
    };
    this.#shared = shared;
    this.#forced = profiler && new ForcedOrders(this.group, runner, profiler);
    this.isUnrelated =
      profiler && isCandidate(pair, options, options.spec.only) ? undefined : false;
    // Two changes of one object conflict more often than two creations, which return results.
    const creations = pair.operations.filter((f) => options.explorable.withResult.has(f)).length;
    const distance = isDistant(pair, options) ? 1.5 : 0;
    const isTested = options.spec.tested?.some((name) => name.startsWith(`${pair.name}@`));
    const plain = placeOfRepeat(pair, options) ?? firstPlaces + (creations + distance) / 4;
    const place = pair.scenario ? placeOf(pair.scenario, turn) : plain;
    this.#place = isTested ? lastPlace : place;
  }

  rank(): number {
    if (this.isUnrelated || this.#isFatal) return Infinity;
    // The other pairs show the calls of a candidate for free.
    if (this.isUnrelated === undefined && !this.#isOpened) return lastPlace;
    // A difference that an outage has erased comes first.
    if (!this.#isOpened) return this.#hasRecurred ? -1 : this.#place;
    return Math.min(this.#forced?.tier() ?? Infinity, this.#unforcedTier()) + this.#place;
  }

  /** A pair without a trial in the first tier needs those of its next one. */
  lacksFirstTier(): boolean {
    return this.#isCut || this.rank() < (this.#hasTests ? tiers.shared : Infinity);
  }

  trialsLeft(): number {
    // Most scenarios turn out not to apply.
    if (this.group.pair.scenario && !this.#isOpened) return 0;
    return (this.#forced?.count() ?? 0) + (this.#unforcedTier() < Infinity ? racesPerBatch : 0);
  }

  plan(): void {
    if (this.isUnrelated !== undefined) return;
    const [one, other] = this.group.pair.operations.map((f) =>
      this.#shared.profiler?.usualCalls(f),
    );
    // The proxy may not see the store that a read and a write share.
    const isBlind = this.group.pair.scenario && !(one?.[0] && other?.[0]);
    // A write with changing names is missing from the usual calls.
    const isRenamed = this.group.pair.operations.some((f) =>
      this.#shared.profiler?.of(f).short.renamedWrite(),
    );
    if (one && other) this.isUnrelated = !isBlind && !isRenamed && !inConflict(one, other);
  }

  *step(): Routine {
    const { runner } = this.#shared;
    const { group } = this;
    const orders = serialOrders(group.pair);
    if (!(yield* runner.prepare(group, orders))) return;
    if (group.scenario && !this.#isOpened) {
      yield* watchWork(group.pair, group.scenario, runner);
      yield* this.#forced?.learn() ?? [];
    }
    if (!group.scenario || (group.pair.scenario === "first" && this.#forced?.onlyReads()))
      this.isUnrelated = true;
    this.plan();
    this.#isOpened = !runner.isDamaged;
    const tier = this.#forced?.tier() ?? Infinity;
    if (this.isUnrelated) group.open.length = 0;
    if (runner.mustStop() || this.isUnrelated) return;
    const isFirstTier = this.lacksFirstTier();
    if (this.#forced && tier < this.#unforcedTier()) {
      // One control of each order is enough for the first tier. A second one shows what varies.
      const second = tier > tiers.durable && !group.pair.scenario ? this.#unlearned(orders) : [];
      const tests = this.#inTime(this.#forced.nextBatch(), isFirstTier);
      yield* runner.batch(group, [...this.#ordersAlone(), ...second], tests);
    } else {
      const controls = this.#forced?.holdsBoth() ? this.#unlearned(orders) : orders;
      const tests = this.#inTime(this.#races(), isFirstTier);
      yield* runner.batch(group, [...this.#ordersAlone(), ...controls], tests);
      if (!runner.isDamaged) this.#round += 1;
    }
  }

  /** One trial with a worker that never rests can take half a minute, so the budget also ends a batch. */
  *#inTime(tests: Iterable<Action>, isFirstTier: boolean): Generator<Action> {
    for (const test of tests) {
      if (!this.#shared.runner.hasTime()) {
        this.#isCut ||= isFirstTier;
        return;
      }
      yield test;
    }
  }

  *pursue(): Routine {
    const { runner, hasEffect } = this.#shared;
    const { group } = this;
    while (group.scenario && !runner.mustStop()) {
      const comparison = runner.seen.compare(group.pair);
      const { deviations, lacking, recurring, learned, needed } = comparison;
      this.#hasTests = comparison.tests.length > 0;
      for (const [f, effect] of runner.seen.effectsIn(comparison))
        hasEffect.set(f, hasEffect.get(f) || effect.length > 0);
      if (recurring[0] && !this.#hasRecurred)
        runner.options.onProgress(
          `${describePair(group.pair)}: a difference recurs, and is a finding if it lasts`,
        );
      this.#hasRecurred = recurring.length > 0;
      // Each schedule has its own attempts, so that failed waits leave some for the plain controls of their order.
      const mayTry = (one: Schedule) => this.#mayRepeat(JSON.stringify(one), controlsMax);
      const urgent = needed.filter(mayTry);
      const wanted = urgent[0] ? urgent : lacking.map((order) => ({ order })).filter(mayTry);
      if (wanted.length > 0) {
        // Settled trials are not read again. A new control of an old order shows what has changed since, such as a list's total.
        const old = group.open.length === 0 ? [...learned.orders.keys()].slice(0, 1) : [];
        const controls = [...wanted, ...old.map(controlOf)];
        yield* runner.batch(
          group,
          [],
          controls.map((one) => ({ ...one, isControl: true })),
        );
        continue;
      }
      // Next to a finding, only another kind of damage needs to recur.
      const unconfirmed = deviations.filter(
        (one) => !(recurring.flat().includes(one) || (recurring[0] && one.doubt)),
      );
      // A difference gets one chance to recur even after the budget, because it would otherwise leave the run undecided.
      const open = unconfirmed.find(({ trial, doubt }) => {
        const name = orderName(group.pair, trial.schedule);
        return this.#mayRepeat(name, runner.hasTime() && !(name && doubt) ? repeatsMax : 1);
      });
      if (deviations.length === 0) this.#forced?.notePass();
      if (open === undefined) return;
      const hasErrors = open.trial.calls.some(({ outcome }) => outcome !== "ok");
      const orders = [
        ...new Set([...serialOrders(group.pair), ...(hasErrors ? learned.orders.keys() : [])]),
      ];
      // Equal controls need different predecessors, because a list may show an earlier trial's object under one of their ids.
      yield* runner.batch(group, orders.reverse(), this.#again(open.trial));
    }
  }

  *repeat(trial: number): Routine {
    const { runner } = this.#shared;
    const { pair } = this.group;
    // Any race of the trial's batch may be the cause.
    const lines = [...runner.seen.trials.values()].filter(({ id }) => id <= trial);
    const start = lines.findLastIndex((one) => one.isControl || one.pair !== pair.name) + 1;
    yield* runner.batch(this.group, serialOrders(pair), lines.slice(start).map(copyOf));
  }

  replan(): void {
    const { runner, hasEffect } = this.#shared;
    const { pair } = this.group;
    const { tests, recurring } = runner.seen.compare(pair);
    this.#isFatal = runner.seen.outages.recurring().some(({ trial }) => trial.pair === pair.name);
    this.#forced?.replan(tests);
    this.#repeats.clear();
    if (tests.every(({ schedule }) => schedule?.hold)) this.#round = 0;
    if (this.#isOpened && (tests.length === 0 || (this.#hasRecurred && !recurring[0]))) {
      [this.#isOpened, this.#round] = [false, 0];
      hasEffect.clear();
    }
  }

  /** If an operation has no call to hold, the pair gets a batch of unforced races in each tier. */
  #unforcedTier(): number {
    if (this.#forced?.isReplay || this.#hasRecurred) return Infinity;
    const { operations } = this.group.pair;
    // Only unforced races reach the writes that follow a response.
    const isLate = this.#shared.profiler?.lateWriters().some((f) => operations.includes(f));
    if (!this.#forced?.holdsBoth()) return this.#round < roundsMax ? this.#round : Infinity;
    const rounds = this.group.pair.scenario ? 0 : isLate ? roundsMax : 1;
    return this.#round < rounds ? tiers.unforced + this.#round : Infinity;
  }

  /** Counts an attempt, unless there have been enough. */
  #mayRepeat(name: string, most: number): boolean {
    const count = this.#repeats.get(name) ?? 0;
    if (count < most) this.#repeats.set(name, count + 1);
    return count < most;
  }

  /** A difference recurs only if a control lies between its two trials. */
  #again(trial: TrialLine): Action[] {
    const { open, pair } = this.group;
    const hasControl = open.some(({ line }) => line.isControl && line.id > trial.id);
    const between = hasControl ? [] : serialOrders(pair).slice(0, 1).map(controlOf);
    const copy = copyOf(trial);
    return [...between, copy, ...(copy.hold ? [] : [copy, ...this.#races()])];
  }

  /** The further controls that show what a new operation changes. A write with itself has the best setup for that. */
  #ordersAlone(): string[] {
    const { pair } = this.group;
    const { hasEffect } = this.#shared;
    const [one, other] = pair.operations;
    const isBest = one === other && !pair.scenario;
    const isNew = (f: string) => (isBest ? !hasEffect.get(f) : !hasEffect.has(f));
    if (!writesOf(pair).some(isNew)) return [];
    return this.#unlearned(one === other || pair.scenario ? ["", "0"] : ["", "0", "1"]);
  }

  #unlearned(orders: readonly string[]): string[] {
    const { learned } = this.#shared.runner.seen.compare(this.group.pair);
    return orders.filter((order) => !learned.orders.has(order));
  }

  /**
   * Each call goes first twice: once with no lead, and once with a part of its usual time. A retry also follows the response.
   * Half of the races share a replica, and with it the application's memory.
   */
  #races(): Action[] {
    const { runner, rng } = this.#shared;
    const { kind, operations } = this.group.pair;
    const leadOf = (f: string) =>
      Math.floor(((runner.sender.fastestMs.get(f) ?? 0) * rng.int(5, 80)) / 100);
    const schedules = [
      { order: "01", offsetMs: 0 },
      { order: "10", offsetMs: 0 },
      kind === "retry" ? { order: "01" } : { order: "10", offsetMs: leadOf(operations[1]) },
      { order: "01", offsetMs: leadOf(operations[0]) },
    ];
    return schedules.map((schedule, at) => ({
      ...(runner.options.spec.serial ? { order: schedule.order } : schedule),
      ...((at + this.#round) % 2 === 1 && { isOnOneReplica: true }),
      isControl: false,
    }));
  }
}

/** A repeated outside effect is the worst finding, so with stand-ins each write first races itself. A journey charges or sends near its end. */
function placeOfRepeat(
  { operations: [one, other] }: PlannedPair,
  { explorable, customOperations }: TrialRunner["options"],
): number | undefined {
  if (one !== other || explorable.effectRoutes.length === 0) return undefined;
  const steps = customOperations.get(one)?.journey?.steps ?? [one];
  return firstPlaces * (1 - (steps.indexOf(one) + 1) / steps.length);
}

function controlOf(order: string): Action {
  return { order, isControl: true };
}

function copyOf({ schedule = { order: "01" } }: TrialLine): Action {
  return { ...schedule, isControl: false };
}
