// An exploration learns what each write does on its own. It then sends two writes at once (`race.ts`), and fails the calls of one
// write (`calls/sweep.ts`). Each trial has fresh objects. This file divides the budget, and the checker `trials` decides.
// A tester chooses the trials of one pair, and the lowest rank goes next. A lane is a kind of tester: plain pairs, scenarios or
// sweeps. The first tier is the most promising trials of each. To settle a trial is to take its last snapshot.
import { causeOf, describePair, type RunDoubt, type TrialLine } from "porcupine-ts/internal";
import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { CallWatch } from "./calls/call-watch.ts";
import { locateCalls } from "./calls/locate-calls.ts";
import { Profiler } from "./calls/profiler.ts";
import { Sweep } from "./calls/sweep.ts";
import { BackgroundWorkers } from "./calls/workers.ts";
import type { ExplorerOptions } from "./explorer-options.ts";
import { BudgetRunner, Forecast, type Lane, laneOf } from "./first-tier.ts";
import { isOrderName, plannedPairs, serialOrders } from "./plan/pairs.ts";
import { ranks } from "./plan/plan-faults.ts";
import { tiers } from "./plan/plan-orders.ts";
import { Race } from "./race.ts";
import { repeatsMax, type Tester } from "./tester.ts";
import { Casts } from "./trials/casts.ts";
import { followUp } from "./trials/follow-up.ts";
import { Setups } from "./trials/setups.ts";

/** An application that keeps breaking for no known cause would lose its trials again and again. */
const unexplainedMax = 3;
const announceNs = 1e9;

/** The parts of the time. The first tier finds most races, and the later ones get `laterShare` instead. */
const shares: Readonly<Record<Lane, number>> = { plain: 12, scenario: 3, sweep: 1 };
const laterShare = 0.5;
/** One scenario with a slow worker can take a minute, which must not use up a short budget before the plain pairs. */
const headStart = { maxMs: 20_000, part: 0.2 };

export class Explorer {
  readonly #runner: BudgetRunner;
  readonly #forecast = new Forecast();
  readonly #profiler: Profiler | undefined;
  readonly #testers: readonly Tester[];
  readonly #workers: BackgroundWorkers | undefined;
  /** By lane: its time so far, divided by its shares. */
  readonly #spentNs: Record<Lane, number> = { plain: 0, scenario: 0, sweep: 0 };
  #announcedNs = -Infinity;
  #handledOutages = 0;
  #isKilling = false;
  readonly #failedChecks: ReturnType<ExplorerOptions["failedChecks"]> = [];
  /** By fault or pair: how many batches have tried to repeat its outage. */
  readonly #repeats = new Map<string, number>();

  constructor(options: ExplorerOptions) {
    const runner = new BudgetRunner(options);
    const profiler = options.calls && new Profiler(runner, new CallWatch(runner, options.calls));
    const setups = new Setups(runner, profiler);
    this.#workers = profiler && new BackgroundWorkers(runner, profiler, setups);
    runner.workers = this.#workers;
    const shared = {
      runner,
      casts: new Casts(runner, setups, profiler, this.#workers),
      profiler,
      rng: createRng(options.seed).fork("explore"),
      hasEffect: new Map(),
    };
    const headMs = Math.min(headStart.maxMs, headStart.part * options.budgetMs);
    this.#spentNs.plain = (-headMs * 1e6) / shares.plain;
    this.#runner = runner;
    this.#profiler = profiler;
    this.#testers = shared.rng
      .shuffle(plannedPairs(options, options.spec, profiler !== undefined))
      .flatMap((pair, at, all): Tester[] => {
        const turn = all.slice(0, at).filter(({ scenario }) => scenario === pair.scenario).length;
        if (pair.kind !== "sweep") return [new Race(pair, turn, shared)];
        return profiler ? [new Sweep(pair, runner, profiler, setups)] : [];
      });
  }

  *run(): Routine {
    const runner = this.#runner;
    const { explorable, customOperations, isOver, clock, baseline, spec } = runner.options;
    const { ignore, accept } = explorable;
    const pairs = this.#testers.map(({ group }) => group.pair);
    const repeats = Object.fromEntries(explorable.repeats);
    const atMs = Math.round(clock.wallMs());
    const isPart = Boolean(spec.only ?? spec.edge ?? spec.shard ?? spec.races) || !this.#profiler;
    const replays = spec.only?.filter(isOrderName) ?? [];
    const idempotent = [...customOperations].flatMap(([f, one]) => (one.isIdempotent ? f : []));
    const plan = { pairs, ignore, accept, baseline, isPart, replays, repeats, idempotent, atMs };
    // `--serial` must find nothing, but a late write needs no overlap of the requests.
    const seeksLateWrites = !spec.serial;
    const fields = spec.fields && { fields: spec.fields };
    runner.record(nemesisLine("exploration", { ...plan, seeksLateWrites, ...fields }));
    for (let tester = this.#firstOf(this.#open()); tester; tester = this.#next()) {
      yield* this.#step(tester);
      if (this.#next() === undefined) yield* this.#conclude();
    }
    yield* this.#conclude();
    const doubts = this.#doubts();
    const end = {
      skipped: mapValues(runner.skipped, ({ reason }) => reason),
      skippedCauses: mapValues(runner.skipped, ({ cause }) => cause),
      unrelated: this.#testers.flatMap((one) =>
        one instanceof Race && one.isUnrelated ? one.group.pair.name : [],
      ),
      lateWriters: this.#workers?.unheld() ?? [],
      renamedWrites: this.#profiler?.renamedWrites() ?? {},
      unfinished: this.#open().map(({ group }) => group.pair.name),
      isSample: spec.sample === true,
      lacking: this.#lacking().map(({ group }) => group.pair.name),
      unusedStores: runner.options.calls?.unusedStores() ?? [],
      doubts: doubts.map(({ text }) => text),
      doubtCodes: doubts.map(({ code }) => code),
      isCutShort: runner.problem !== undefined,
      leftOut: this.#profiler?.leftOut() ?? ["this run could not read the calls between services"],
    };
    if (!isOver()) runner.record(nemesisLine("explored", end));
    const groups = this.#testers.map(({ group }) => group);
    if (this.#profiler) yield* locateCalls(runner, this.#profiler.watch, groups);
    runner.close();
  }

  #next(): Tester | undefined {
    const runner = this.#runner;
    if (runner.hasTime()) return this.#firstOf(this.#open());
    return runner.options.mayOverrun && !runner.hasEnded()
      ? this.#firstOf(this.#lacking())
      : undefined;
  }

  /** Plain pairs, scenarios and sweeps take turns. Kills wait for the last race. Repeated steps follow, and fatal faults come last. */
  #firstOf(testers: readonly Tester[]): Tester | undefined {
    const { repeats } = this.#runner.options.explorable;
    const sorted = testers.toSorted((a, b) => a.rank() - b.rank());
    const all = sorted.filter((one) => one.rank() < ranks.fatal);
    if (all.length === 0) return sorted[0];
    const originals = all.filter(
      ({ group }) => !group.pair.operations.every((f) => repeats.has(f)),
    );
    const open = originals.some((one) => one.rank() < ranks.tested) ? originals : all;
    const heads = (Object.keys(shares) as Lane[])
      .sort((a, b) => this.#spentNs[a] - this.#spentNs[b])
      .flatMap((lane) => open.find((one) => laneOf(one) === lane) ?? []);
    return heads.find(({ group }) => !group.isKilling) ?? heads[0];
  }

  #open(): Tester[] {
    return this.#testers.filter(
      (one) => one.rank() < Infinity && !(one.group.pair.name in this.#runner.skipped),
    );
  }

  #lacking(): Tester[] {
    return this.#testers.filter(
      (one) => one.lacksFirstTier() && !(one.group.pair.name in this.#runner.skipped),
    );
  }

  *#step(tester: Tester): Routine {
    const { seen, options } = this.#runner;
    const { isKilling = false, pair } = tester.group;
    // A restart can heal what an earlier trial has left behind, and an outage erases all that is not settled.
    if (isKilling !== this.#isKilling || tester.rank() === ranks.fatal) yield* this.#conclude();
    this.#isKilling = isKilling;
    const done = [...seen.trials.values()].filter(({ isControl }) => !isControl).length;
    const left = this.#open().reduce((sum, one) => sum + one.trialsLeft(), 0);
    // A scenario that does not apply may take no time at all.
    if (!pair.scenario || options.clock.now() > this.#announcedNs + announceNs) {
      const next = `${describePair(pair, "present")} (${pair.name})`;
      options.onProgress(`${next}: ${done} trials done, ${left} more planned`);
      this.#announcedNs = options.clock.now();
    }
    const lane = laneOf(tester);
    const share = lane === "sweep" || tester.rank() < tiers.shared ? shares[lane] : laterShare;
    const startNs = options.clock.now();
    const isFirstTier = tester.lacksFirstTier();
    yield* this.#runner.step(tester);
    yield* this.#pursueOutages();
    for (const one of this.#testers) one.plan();
    for (const sweep of this.#testers.filter((one) => one instanceof Sweep))
      sweep.postpone(seen.outages.fatalFamilies());
    const nowNs = options.clock.now();
    this.#spentNs[lane] += (nowNs - startNs) / share;
    if (isFirstTier) this.#forecast.add(tester, nowNs - startNs);
    const forecast = this.#forecast.lineAt(nowNs, this.#lacking());
    if (forecast && !options.spec.sample) options.onProgress(forecast);
  }

  /** Settles all trials. A late difference gets its new trials, and their wait, afterwards. */
  *#conclude(): Routine {
    while (!this.#runner.hasEnded()) {
      const open = this.#testers.filter(({ group }) => group.open.length > 0);
      if (open.length === 0) return;
      yield* this.#settle();
      for (const tester of open) yield* tester.pursue();
      yield* this.#pursueOutages();
    }
  }

  *#settle(): Routine {
    const settled = yield* this.#runner.settle();
    if (!this.#runner.mustStop()) this.#failedChecks.push(...this.#runner.options.failedChecks());
    yield* followUp(settled, this.#runner);
  }

  #doubts(): RunDoubt[] {
    const { problem, options } = this.#runner;
    const coded = (code: RunDoubt["code"], texts: string[]) =>
      texts.map((text) => ({ code, text }));
    return [
      ...coded("cut-short", problem === undefined ? [] : [problem]),
      ...coded("unexplained-check", this.#unexplainedChecks()),
      ...coded("missed-effects", options.doubtsAboutEffects()),
    ];
  }

  /** The failed checks with a line that belongs to no trial with a difference. */
  #unexplainedChecks(): string[] {
    const { seen, options } = this.#runner;
    if (this.#failedChecks.length === 0) return [];
    const differing = seen.plan.pairs.flatMap((pair) =>
      seen.compare(pair).deviations.map(({ trial }) => trial.id),
    );
    const isExplained = (line: string) =>
      options.values.trialsIn(line).some((id) => differing.includes(id));
    return this.#failedChecks
      .filter(({ lines }) => !lines.every(isExplained))
      .map(
        ({ text }) =>
          `${text}. No race or fault accounts for that. Make the command print a unique value of each wrong object`,
      );
  }

  /** Repeats each suspect of an outage alone in a fresh boot, and then runs the control that `Outages` needs. */
  *#pursueOutages(): Routine {
    const runner = this.#runner;
    const { outages } = runner.seen;
    if (this.#handledOutages === runner.outageCount) return;
    const testerOf = (name: string) =>
      this.#testers.find(({ group }) => group.pair.name === name) as Tester;
    const unexplained = () => outages.unexplained(outages.recurring());
    const repeatsOf = (trial: TrialLine) => this.#repeats.get(causeOf(trial)) ?? 0;
    // Two suspects get their chance even after the budget.
    for (let count = 0; count < 2 ? !runner.hasEnded() : runner.hasTime(); count++) {
      const [trial] = unexplained()
        .map((one) => one.trial)
        .sort((a, b) => repeatsOf(a) - repeatsOf(b));
      if (trial === undefined || repeatsOf(trial) === repeatsMax) break;
      this.#repeats.set(causeOf(trial), repeatsOf(trial) + 1);
      yield* testerOf(trial.pair).repeat(trial.id);
      yield* this.#settle();
    }
    for (const { trial, length } of outages.recurring())
      if (!outages.proven().some((one) => one.trial.id === trial.id)) {
        const { group } = testerOf(trial.pair);
        const [order] = serialOrders(group.pair);
        yield* runner.batch(group, Array(2 * length).fill(order), []);
      }
    if (new Set(unexplained().map((one) => one.lastTrial)).size >= unexplainedMax)
      runner.problem ??= outages.doubt();
    this.#handledOutages = runner.outageCount;
    for (const tester of this.#testers) tester.replan();
  }
}
