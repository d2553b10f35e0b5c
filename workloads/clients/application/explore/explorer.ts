// An exploration learns what two writes do one after the other, and then sends them at once. Each trial has fresh objects.
//
// For example, the pair `edit+rename` starts with the controls `edit, rename` and `rename, edit`. Four races follow, and then both
// controls again. If a race leaves a third state, more races and controls show whether it recurs. The checker `trials` decides.
import { Exploration, hasFailed, type PlannedPair } from "porcupine-ts";
import type { ExploreSpec } from "../../../../cluster/interfaces/exploration.ts";
import { Deadline } from "../../../../cluster/interfaces/utilities/deadline.ts";
import { createRng, type Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { type JournalLine, nemesisLine } from "../../recorder.ts";
import { controls, races, racesPerBatch, serialOrders } from "./batches.ts";
import { pairsOf, setupsOf } from "./pairs.ts";
import { type Action, type SenderOptions, type SentTrial, TrialSender } from "./send-trials.ts";
import { type Snapshot, Snapshots } from "./snapshots.ts";

export type ExplorerOptions = SenderOptions & {
  readonly spec: ExploreSpec;
  readonly budgetMs: number;
  readonly drainMs: number;
  /** Waits for the `drained` commands. Null if there are none, and false if they do not hold in time. */
  drain(isLast?: boolean): Routine<boolean | null>;
  /** What the commands and the stand-ins show now. */
  readShared(): Routine<Snapshot>;
  /** Signs of damage that the last of those show, and that belong to no trial. */
  doubts(): string[];
  isOver(): boolean;
  onProgress(line: string): void;
};

type PairState = {
  readonly pair: PlannedPair;
  readonly trials: SentTrial[];
  setup?: readonly string[];
  /** How many batches have tried to repeat a difference. */
  repeats: number;
  isBroken: boolean;
  observedCount: number;
};

/** The number of batches for each pair, if the budget allows. */
const rounds = 3;
const repeatsMax = 4;
const pollMs = 250;

export class Explorer {
  readonly #options: ExplorerOptions;
  readonly #sender: TrialSender;
  readonly #snapshots: Snapshots;
  readonly #seen = new Exploration("all");
  readonly #rng: Rng;
  readonly #pairs: readonly PairState[];
  readonly #skipped: Record<string, string> = {};
  /** For each operation that has had controls of its own: whether they showed its effect. */
  readonly #hasEffect = new Map<string, boolean>();
  readonly #endNs: number;
  /** The time that the last snapshots will take. */
  #reservedNs = 0;
  #isDrained: boolean | null = null;
  #isUnreachable = false;
  /** Why the application can no longer be explored. */
  #damage: string | undefined;

  constructor(options: ExplorerOptions) {
    this.#options = options;
    this.#sender = new TrialSender(options);
    this.#snapshots = new Snapshots(options);
    this.#rng = createRng(options.seed).fork("explore");
    this.#endNs = options.clock.now() + options.budgetMs * 1e6;
    this.#pairs = this.#rng
      .shuffle(pairsOf(options, options.spec.only))
      .map((pair) => ({ pair, trials: [], repeats: 0, isBroken: false, observedCount: 0 }));
  }

  *run(): Routine {
    const { explorable, isOver, onProgress, doubts } = this.#options;
    const pairs = this.#pairs.map(({ pair }) => pair);
    this.#record(nemesisLine("exploration", { pairs, ignore: explorable.ignore }));
    const queue = Array.from({ length: rounds }, () => this.#pairs).flat();
    const isOpen = ({ pair, isBroken }: PairState) => !isBroken && !(pair.name in this.#skipped);
    for (const [at, state] of queue.entries()) {
      if (!isOpen(state) || (at > 0 && !this.#hasTime())) continue;
      const done = [...this.#seen.trials.values()].filter(({ isControl }) => !isControl).length;
      const left = queue.slice(at).filter(isOpen).length * racesPerBatch;
      onProgress(`${state.pair.name}: ${done} trials done, up to ${left} left`);
      yield* state.setup ? this.#batch(state, [], serialOrders(state.pair)) : this.#begin(state);
      yield* this.#pursue(state);
    }
    yield* this.#observeAgain();
    const all = [this.#damage ?? [], doubts()].flat();
    if (!isOver()) this.#record(nemesisLine("explored", { skipped: this.#skipped, doubts: all }));
    this.#sender.close();
    this.#snapshots.close();
  }

  #hasTime(): boolean {
    const { clock, drainMs, budgetMs } = this.#options;
    // The wait for the last trials overlaps with the snapshots of the first. It must not take all of a short budget.
    const waitNs = this.#isDrained ? 0 : Math.min(drainMs, budgetMs / 2) * 1e6;
    return !this.#mustStop() && clock.now() + Math.max(this.#reservedNs, waitNs) < this.#endNs;
  }

  #mustStop(): boolean {
    return this.#options.isOver() || this.#damage !== undefined;
  }

  /** Finds a setup after which each call succeeds on its own, and runs the first batch. */
  *#begin(state: PairState): Routine {
    const { pair } = state;
    let problem: string | undefined;
    for (const setup of setupsOf(pair, this.#options)) {
      const opening: SentTrial[] = [];
      for (const action of controls(serialOrders(pair))) {
        const sent = yield* this.#sender.send(pair, setup, action);
        const own = typeof sent === "string" ? sent : sent.first?.problem;
        problem ??= own;
        if (typeof sent === "string" || own !== undefined || this.#mustStop()) break;
        opening.push(sent);
      }
      if (this.#mustStop()) return;
      if (opening.length < serialOrders(pair).length) continue;
      state.setup = setup;
      for (const sent of opening) this.#keep(state, sent);
      // The reads may never work again after the first race.
      yield* this.#observe(state, opening[0] as SentTrial, {}, false);
      const alone = this.#ordersAlone(pair);
      return yield* this.#batch(state, alone, [...alone, ...serialOrders(pair)]);
    }
    this.#skipped[pair.name] = String(problem);
    // This pair may be impossible, or an earlier race may have broken the application.
    const known = this.#pairs.find(({ setup }) => setup);
    if (known) yield* this.#send(known, { order: "0", isControl: true });
  }

  /** The further controls that show what a new operation changes. A write with itself has the best setup for that. */
  #ordersAlone(pair: PlannedPair): string[] {
    const [one, other] = pair.operations;
    const isNew = (f: string) =>
      one === other ? !this.#hasEffect.get(f) : !this.#hasEffect.has(f);
    if (!pair.operations.some(isNew)) return [];
    return (one === other ? ["", "0"] : ["", "0", "1"]).filter(
      (order) => !serialOrders(pair).includes(order),
    );
  }

  /** Adds trials while a difference lacks its controls or its recurrence. Returns whether it added any. */
  *#pursue(state: PairState): Routine<boolean> {
    const count = state.trials.length;
    while (state.setup && !this.#mustStop()) {
      const comparison = this.#seen.compare(state.pair);
      const { deviations, lacking, recurring, learned } = comparison;
      for (const [f, effect] of this.#seen.effectsIn(comparison))
        this.#hasEffect.set(f, this.#hasEffect.get(f) || effect.length > 0);
      if (recurring.length > 0 && !state.isBroken)
        this.#options.onProgress(
          `${state.pair.name}: a difference recurs, and is a finding if it lasts`,
        );
      state.isBroken = recurring.length > 0;
      if (
        state.isBroken ||
        deviations.length + lacking.length === 0 ||
        state.repeats === repeatsMax
      )
        break;
      // A difference gets one chance to recur even after the budget, because it would otherwise leave the run undecided.
      if (state.repeats > 0 && !this.#hasTime()) break;
      state.repeats += 1;
      const wrong = state.trials.filter(({ line }) =>
        deviations.some(({ trial }) => trial.id === line.id),
      );
      const hasErrors = wrong.some(({ line }) =>
        line.calls.some(({ outcome }) => outcome !== "ok"),
      );
      const orders = [
        ...new Set([...lacking, ...(hasErrors ? learned.orders.keys() : serialOrders(state.pair))]),
      ];
      const again = wrong.slice(0, 1).flatMap(({ action }) => [action, action]);
      yield* this.#batch(state, orders, orders, again);
    }
    return state.trials.length > count;
  }

  /** Sends races between the controls `before` and `after`, and observes the new trials. */
  *#batch(
    state: PairState,
    before: readonly string[],
    after: readonly string[],
    again: readonly Action[] = [],
  ): Routine {
    const { clock, spec, drain, readShared } = this.#options;
    const tests = [...again, ...races(state.pair, state.trials, this.#rng)].map((action) =>
      spec.serial ? { order: action.order, isControl: false } : action,
    );
    for (const action of [...controls(before), ...tests, ...controls(after)]) {
      const sent = yield* this.#send(state, action);
      if (sent) this.#keep(state, sent);
    }
    if (this.#mustStop()) return;
    this.#isDrained = yield* drain();
    const shared = yield* readShared();
    const startNs = clock.now();
    for (const trial of state.trials.slice(state.observedCount))
      yield* this.#observe(state, trial, shared, this.#isDrained === true);
    state.observedCount = state.trials.length;
    this.#reservedNs += clock.now() - startNs;
  }

  /** These calls have worked before, so the application is damaged if they keep failing for `timeouts.recovery`. */
  *#send({ pair, setup = [] }: PairState, action: Action): Routine<SentTrial | undefined> {
    const deadline = new Deadline(this.#options.clock, this.#options.recoveryMs);
    while (!this.#mustStop()) {
      const isLast = deadline.isDue();
      const sent = yield* this.#sender.send(pair, setup, action);
      const problem = typeof sent === "string" ? sent : action.isControl && sent.first?.problem;
      if (!problem) return sent as SentTrial;
      const latest = [...this.#seen.trials.values()].at(-1)?.pair;
      if (isLast)
        this.#damage = `the application stopped working after the trials of ${latest}: ${problem}`;
      else yield* sleep(pollMs);
    }
    return undefined;
  }

  /** Takes the snapshots that decide, with no call in flight. A late difference gets its new trials, and their wait, afterwards. */
  *#observeAgain(): Routine {
    const { clock, drainMs, drain, readShared, isOver, onProgress } = this.#options;
    const endOf = ({ trials }: PairState) => trials.at(-1)?.objects.endNs ?? 0;
    let open = this.#pairs.filter(({ trials }) => trials.length > 0);
    while (open.length > 0 && !isOver()) {
      this.#isDrained = yield* drain(true);
      if (this.#isDrained === false) return;
      this.#snapshots.retryAll();
      onProgress(
        this.#isDrained
          ? "observing the trials again"
          : `observing each trial again ${drainMs / 1000}s after its end. To finish sooner, add \`drained\` or lower \`timeouts.drain\``,
      );
      for (const state of open.sort((a, b) => endOf(a) - endOf(b))) {
        const wait = new Deadline(clock, this.#isDrained ? 0 : drainMs, endOf(state));
        while (!wait.isDue() && !isOver()) yield* sleep(Math.min(pollMs, wait.leftMs()));
        const shared = yield* readShared();
        for (const trial of state.trials) yield* this.#observe(state, trial, shared, true);
      }
      const next: PairState[] = [];
      for (const state of this.#pairs) if (yield* this.#pursue(state)) next.push(state);
      open = next;
    }
  }

  *#observe(
    { trials }: PairState,
    trial: SentTrial,
    shared: Snapshot,
    isSettled: boolean,
  ): Routine {
    if (this.#options.isOver() || this.#isUnreachable) return;
    // The controls of one order take turns, so that the name of a replica is seen to vary.
    const alike = trials.filter(
      ({ action }) =>
        action.order === trial.action.order && action.isControl === trial.action.isControl,
    );
    const replica = alike.indexOf(trial) % 2;
    const { id } = trial.line;
    const snapshot = yield* this.#snapshots.take(trial, replica, shared);
    // A broken application must not replace the snapshots that show what happened before.
    const isUnread = Object.entries(snapshot).every(
      ([read, seen]) => read in shared || hasFailed(seen),
    );
    this.#isUnreachable ||= isUnread && this.#damage !== undefined;
    if (this.#isUnreachable) return;
    const before = this.#seen.trials.get(id)?.reads ?? {};
    const changed = Object.entries(snapshot).filter(
      ([read, seen]) => JSON.stringify(seen) !== JSON.stringify(before[read]),
    );
    this.#record(
      nemesisLine("snapshot", { trial: id, isSettled, reads: Object.fromEntries(changed) }),
    );
  }

  #keep({ trials }: PairState, sent: SentTrial): void {
    trials.push(sent);
    this.#record(nemesisLine("trial", sent.line));
  }

  #record(line: JournalLine): void {
    this.#options.recorder.record(line);
    this.#seen.push(line);
  }
}
