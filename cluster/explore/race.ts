// The pair `edit+rename` starts with the controls `edit, rename` and `rename, edit`. Four races follow, and then both controls
// again. If a race leaves a third state, more races and controls show whether it recurs.
import type { PlannedPair } from "porcupine-ts";
import type { Schedule } from "porcupine-ts/internal";
import type { Routine } from "../../nemesis/actor/interpreter.ts";
import type { Rng } from "../interfaces/utilities/rng.ts";
import type { CallWatch } from "./calls/call-watch.ts";
import { holdCall, holdsOf } from "./calls/hold-call.ts";
import { isDistant, serialOrders } from "./plan/pairs.ts";
import { repeatsMax, type Tester } from "./tester.ts";
import type { Action } from "./trials/send-trials.ts";
import type { Group, TrialRunner } from "./trials/trial-runner.ts";

type Shared = {
  readonly runner: TrialRunner;
  readonly watch: CallWatch | undefined;
  readonly rng: Rng;
  /** For each operation that has had controls of its own: whether they showed its effect. */
  readonly hasEffect: Map<string, boolean>;
};

/** The number of batches, if the budget allows. With the proxy, the second one holds calls. */
const rounds = 3;
const racesPerBatch = 4;

export class Race implements Tester {
  readonly group: Group;
  readonly #shared: Shared;
  #round = 0;
  #repeats = 0;
  #hasRecurred = false;

  constructor(pair: PlannedPair, shared: Shared) {
    const { watch, runner } = shared;
    const conductOf = (schedule: Schedule) =>
      watch && holdCall(pair, schedule, watch, runner.options.clock);
    this.group = { pair, open: [], conductOf };
    this.#shared = shared;
  }

  rank(): number {
    // A difference that an outage has erased comes first.
    if (this.#round === 0 && this.#hasRecurred) return -1;
    // Two changes of one object conflict more often than two creations, which return results.
    const [{ options }, { pair }] = [this.#shared.runner, this.group];
    const creations = pair.operations.filter((f) => options.explorable.withResult.has(f)).length;
    const distance = isDistant(pair, options) ? 1.5 : 0;
    return this.#round < rounds ? this.#round + (creations + distance) / 4 : Infinity;
  }

  trialsLeft(): number {
    return (rounds - this.#round) * racesPerBatch;
  }

  *step(): Routine {
    const orders = serialOrders(this.group.pair);
    if (!(yield* this.#shared.runner.prepare(this.group, orders))) return;
    const holds = this.#round === 1 ? yield* this.#holds() : [];
    const alone = this.#round === 0 ? this.#ordersAlone() : [];
    if (holds[0] || !this.#hasRecurred || this.#round === 0)
      yield* this.#batch([...alone, ...orders], holds[0] ? holds : this.#races());
    if (!this.#shared.runner.isDamaged) this.#round += 1;
  }

  *pursue(): Routine {
    const { runner, hasEffect } = this.#shared;
    const { pair } = this.group;
    while (this.group.scenario && !runner.mustStop()) {
      const comparison = runner.seen.compare(pair);
      const { deviations, lacking, recurring, learned } = comparison;
      for (const [f, effect] of runner.seen.effectsIn(comparison))
        hasEffect.set(f, hasEffect.get(f) || effect.length > 0);
      if (recurring.length > 0) return this.#conclude();
      if (deviations.length + lacking.length === 0 || this.#repeats === repeatsMax) return;
      // A difference gets one chance to recur even after the budget, because it would otherwise leave the run undecided.
      if (this.#repeats > 0 && !runner.hasTime()) return;
      this.#repeats += 1;
      const hasErrors = deviations.some(({ trial }) =>
        trial.calls.some(({ outcome }) => outcome !== "ok"),
      );
      const orders = new Set([
        ...lacking,
        ...(hasErrors ? learned.orders.keys() : serialOrders(pair)),
      ]);
      yield* this.#batch([...orders], this.#races(deviations[0]?.trial.id));
    }
  }

  *repeat(trial: number): Routine {
    const { runner } = this.#shared;
    const { pair } = this.group;
    // Any race of the trial's batch may be the cause.
    const actions = runner.sender.actions.slice(0, trial);
    const batch = actions.slice(actions.findLastIndex(({ isControl }) => isControl) + 1);
    yield* runner.batch(this.group, serialOrders(pair), batch);
  }

  replan(): void {
    const { runner, hasEffect } = this.#shared;
    const { pair } = this.group;
    if (runner.seen.outages.recurring().some(({ trial }) => trial.pair === pair.name))
      this.#round = rounds;
    else if (this.#round > 0 && runner.seen.compare(pair).tests.length === 0) {
      [this.#round, this.#repeats] = [0, 0];
      hasEffect.clear();
    }
  }

  /** Only the holds are left, which show the interleaving that does the damage. */
  #conclude(): void {
    const { onProgress } = this.#shared.runner.options;
    if (!this.#hasRecurred)
      onProgress(`${this.group.pair.name}: a difference recurs, and is a finding if it lasts`);
    this.#hasRecurred = true;
    if (this.#round > 1) this.#round = rounds;
  }

  *#holds(): Routine<Action[]> {
    const { watch } = this.#shared;
    return watch ? yield* holdsOf(this.group, watch) : [];
  }

  *#batch(orders: readonly string[], tests: readonly Action[]): Routine {
    const { runner } = this.#shared;
    const serial = tests.map(({ order }) => ({ order, isControl: false }));
    if (!runner.mustStop())
      yield* runner.batch(this.group, orders, runner.options.spec.serial ? serial : tests);
  }

  /** The further controls that show what a new operation changes. A write with itself has the best setup for that. */
  #ordersAlone(): string[] {
    const { pair } = this.group;
    const { hasEffect } = this.#shared;
    const [one, other] = pair.operations;
    const isNew = (f: string) => (one === other ? !hasEffect.get(f) : !hasEffect.has(f));
    if (!pair.operations.some(isNew)) return [];
    return (one === other ? ["", "0"] : ["", "0", "1"]).filter(
      (order) => !serialOrders(pair).includes(order),
    );
  }

  /**
   * Each call goes first twice: once with no lead, and once with a part of its usual time. A retry also follows the response.
   * Two copies of the trial `again` come first.
   */
  #races(again = 0): Action[] {
    const { runner, rng } = this.#shared;
    const { kind, operations } = this.group.pair;
    const withLead = (order: string, f: string): Action => {
      const usualMs = runner.sender.fastestMs.get(f) ?? 0;
      return { order, isControl: false, offsetMs: Math.floor((usualMs * rng.int(5, 80)) / 100) };
    };
    const copy = runner.sender.actions[again - 1];
    return [
      ...(copy ? [copy, copy] : []),
      { order: "01", isControl: false, offsetMs: 0 },
      { order: "10", isControl: false, offsetMs: 0 },
      withLead("01", operations[0]),
      kind === "retry" ? { order: "01", isControl: false } : withLead("10", operations[1]),
    ];
  }
}
