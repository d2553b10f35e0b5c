// The sweep `pay@calls` learns the calls of `pay`, and then fails each one in a trial of its own. Its controls send `pay` without a
// fault, or only prepare its objects. `pay@kills` has its own controls, because a restart may change what they show.
// A rank is the priority of a fault, lowest first. Its whole part is one of `ranks`, and a fraction orders the faults within
// that.
import type { PlannedPair } from "porcupine-ts/internal";
import { familyOf, type Schedule } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import { isKillSweep } from "../plan/pairs.ts";
import { planFaults, ranks, type Target } from "../plan/plan-faults.ts";
import { repeatsMax, type Tester } from "../tester.ts";
import { followedOrders } from "../trials/follow-up.ts";
import type { Action, Conduct } from "../trials/send-trials.ts";
import type { Setups } from "../trials/setups.ts";
import type { Group, TrialRunner } from "../trials/trial-runner.ts";
import { failCall } from "./fail-call.ts";
import type { LearnedCall, Observations } from "./profile.ts";
import type { Profiler } from "./profiler.ts";

const faultsPerBatch = 12;
const orders = ["", "0"];
/** How often a fault is tried if `--only` names it. */
const namedCount = 4;
const savedCount = 2;

export class Sweep implements Tester {
  readonly group: Group;
  readonly #runner: TrialRunner;
  readonly #profiler: Profiler;
  /** By name. Undefined until the calls are known. */
  #targets: ReadonlyMap<string, Target> | undefined;
  #queue: Target[] = [];
  readonly #armed = new Set<string>();
  /** By fault: how many batches have tried to repeat its difference. */
  readonly #repeats = new Map<string, number>();
  readonly #announced = new Set<string>();

  constructor(pair: PlannedPair, runner: TrialRunner, profiler: Profiler, setups: Setups) {
    this.group = {
      pair,
      open: [],
      isKilling: isKillSweep(pair),
      scenarios: () => setups.scenariosOf(pair),
      conductOf: (one) => this.#conductOf(one),
    };
    this.#runner = runner;
    this.#profiler = profiler;
  }

  /** Call once the operation's calls are known, so that the coverage also lists the faults that the budget does not reach. */
  plan(): void {
    const { pair } = this.group;
    const { spec } = this.#runner.options;
    const learned = this.#profiler.of(pair.operations[0]).long;
    if (this.#targets || !learned) return;
    const { targets, leftOut } = planFaults(this.group, learned, spec, this.#profiler.watch.access);
    this.#targets = new Map(targets.map((one) => [one.planned.name, one]));
    const named = targets.filter(({ planned }) => spec.only?.includes(planned.name));
    const copies = named.flatMap((one) =>
      Array<Target>((spec.saved ? savedCount : namedCount) - 1).fill({ ...one, rank: ranks.other }),
    );
    this.#queue = [...targets, ...copies].sort((a, b) => a.rank - b.rank);
    const faults = targets.map(({ planned }) => planned);
    this.#runner.record(nemesisLine("sweep", { pair: pair.name, faults, leftOut }));
  }

  /** A fault like one that has brought a service down would only cost another boot, so it goes last. */
  postpone(families: readonly string[]): void {
    this.#queue = this.#queue
      .map((one) =>
        families.includes(familyOf(one.planned)) ? { ...one, rank: ranks.fatal } : one,
      )
      .sort((a, b) => a.rank - b.rank);
  }

  rank(): number {
    if (this.#targets) return this.#queue[0]?.rank ?? Infinity;
    if (this.group.isKilling) return ranks.kill;
    // Only its calls show whether an operation has changed. Otherwise the writes that are known go first.
    return this.#runner.options.spec.known?.length ? ranks.newCall + 0.4 : ranks.write + 0.5;
  }

  /** From the first write on, each call needs a fault. An operation without such a call needs one of its other faults. */
  lacksFirstTier(): boolean {
    const prefix = `${this.group.pair.operations[0]}@`;
    const trials = [...this.#runner.seen.trials.values()];
    const isTried = trials.some(({ fault }) => fault?.startsWith(prefix));
    return this.rank() < (isTried ? ranks.kill : Infinity);
  }

  trialsLeft(): number {
    return this.#queue.length;
  }

  *step(): Routine {
    if (!(yield* this.#runner.prepare(this.group, ["0"]))) return;
    if (this.#targets) yield* this.#runner.batch(this.group, orders, this.#nextBatch());
    else if (!this.#runner.options.spec.saved) yield* this.#profiler.learnCalls(this.group);
    else yield* this.#profiler.learnCalls(this.group, (early) => this.#hasSaved(early));
  }

  /** Whether these calls include those of the operation's saved tests. Its two sweeps share what either learns. */
  #hasSaved(learned: Observations<LearnedCall>): boolean {
    const { spec } = this.#runner.options;
    const { pair } = this.group;
    const names = [true, false]
      .flatMap(
        (isKilling) =>
          planFaults({ pair, isKilling }, learned, spec, this.#profiler.watch.access).targets,
      )
      .map(({ planned }) => planned.name);
    const own = spec.only?.filter((name) => name.startsWith(`${pair.operations[0]}@`)) ?? [];
    return own.every((name) => names.includes(name));
  }

  *pursue(): Routine {
    const runner = this.#runner;
    while (!runner.mustStop()) {
      const { deviations, recurring } = runner.seen.compare(this.group.pair);
      const found = recurring.map(([{ trial }]) => String(trial.fault));
      for (const name of found.filter((one) => !this.#announced.has(one))) {
        runner.options.onProgress(`${name}: a difference recurs, and is a finding if it lasts`);
        this.#announced.add(name);
      }
      // A difference gets one chance to recur even after the budget, because it would otherwise leave the run undecided.
      const open = deviations.flatMap(({ trial: { fault = "" }, doubt }) => {
        const most = doubt === undefined && runner.hasTime() ? repeatsMax : 1;
        return found.includes(fault) || (this.#repeats.get(fault) ?? 0) >= most ? [] : fault;
      });
      if (open.length === 0) return;
      const names = [...new Set(open)];
      for (const name of names) this.#repeats.set(name, (this.#repeats.get(name) ?? 0) + 1);
      yield* runner.batch(this.group, orders, names.map(actionOf));
    }
  }

  *repeat(trial: number): Routine {
    const { fault = "" } = this.#runner.seen.trials.get(trial) ?? {};
    yield* this.#runner.batch(this.group, orders, [actionOf(fault)]);
  }

  replan(): void {
    const { seen } = this.#runner;
    const recurring = seen.outages.recurring();
    const fatal = [...recurring, ...seen.outages.similar(recurring)].map(
      ({ trial }) => trial.fault,
    );
    // Settled results survive the outage, unless they still need to recur, or lack their follow-up.
    const comparison = seen.compare(this.group.pair);
    const { recurring: found, deviations } = comparison;
    const followed = followedOrders(comparison, seen);
    const passed = comparison.passed.filter((one) => one.followUp || !followed.includes(one.order));
    const decided = [...found.flat(), ...deviations.filter(({ doubt }) => doubt)];
    const complete = [...passed, ...decided.map(({ trial }) => trial)];
    const others = [
      ...complete.map(({ fault }) => fault),
      ...this.#queue.map(({ planned }) => planned.name),
    ];
    const lost = [...(this.#targets?.values() ?? [])].filter(
      ({ planned }) => !others.includes(planned.name),
    );
    // A fault that showed a difference comes first. The rest wait for the untried faults, which may cause more outages.
    const again = lost.map((one) => ({
      ...one,
      rank: this.#repeats.delete(one.planned.name)
        ? Math.floor(one.rank) - 0.1
        : Math.max(one.rank, ranks.other + 0.5),
    }));
    this.#queue = [...this.#queue, ...again]
      .filter(({ planned }) => !fatal.includes(planned.name))
      .sort((a, b) => a.rank - b.rank);
  }

  /** A fault that does not fire gets a second, careful trial. */
  *#nextBatch(): Generator<Action> {
    const rank = Math.floor(this.rank());
    // An outage can be noticed one trial late, so a likely cause must be its only suspect.
    const most = rank === ranks.fatal ? 1 : faultsPerBatch;
    for (let count = 0; count < most && Math.floor(this.rank()) === rank; count++) {
      if (count > 0 && !this.#runner.hasTime()) return;
      const { name } = (this.#queue.shift() as Target).planned;
      yield actionOf(name);
      if (!this.#hasFired(name)) yield actionOf(name);
    }
  }

  #hasFired(name: string): boolean {
    return [...this.#runner.seen.trials.values()].some(
      ({ fault, trace }) => fault === name && trace,
    );
  }

  #conductOf({ fault = "" }: Schedule): Conduct | undefined {
    const target = this.#targets?.get(fault);
    const isCareful = this.#armed.has(fault);
    this.#armed.add(fault);
    return target && failCall(target, isCareful, this.#profiler, this.#runner.options.clock);
  }
}

function actionOf(fault: string): Action {
  return { order: "0", isControl: false, fault };
}
