// A forced order is a race in which the proxy holds one request at a call while the other runs. The two requests are the actors
// in slots 0 and 1, and the order `10` starts slot 1 first. A control runs them one after the other, which shows their calls.
// Tiers sort the orders by how likely they find a race. A `miss` says why an order did not happen.
import type { TrialLine } from "porcupine-ts/internal";
import { exactName, orderName, partsOfName, replaysOf } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { labelOf } from "../../../interfaces/named-calls.ts";
import { isWrite } from "../plan/conflicts.ts";
import { isWhole, serialOrders } from "../plan/pairs.ts";
import { holdBeforeLocks, type PlannedOrder, planOrders, tiers } from "../plan/plan-orders.ts";
import { type Action, type Conduct, plainly } from "../trials/send-trials.ts";
import type { Group, TrialRunner } from "../trials/trial-runner.ts";
import { holdCall } from "./hold-call.ts";
import { idOf, indexOfHold, type NumberedCall } from "./profile.ts";
import type { Profiler } from "./profiler.ts";
import { waitsMs } from "./waits.ts";

const ordersPerBatch = 16;
/** How often an order is tried if `--only` names it. */
const replayCount = 10;
/** That many trials show whether an order has changed, and a saved test gets no more. */
const changedCount = 3;
const carefulMs = 200;

/** The forced orders of one pair that are still to be tried. */
export class ForcedOrders {
  /** Whether only the orders that `--only` names are left. */
  isReplay = false;
  readonly #group: Group;
  readonly #runner: TrialRunner;
  readonly #profiler: Profiler;
  /** By actor: its calls in the first two controls in which it went first. */
  readonly #runs: NumberedCall[][][] = [[], []];
  /** By actor: the calls that are its own. */
  #calls: NumberedCall[][] = [];
  #planned: PlannedOrder[] = [];
  #queue: PlannedOrder[] = [];

  constructor(group: Group, runner: TrialRunner, profiler: Profiler) {
    this.#group = group;
    this.#runner = runner;
    this.#profiler = profiler;
  }

  /** Undefined for a control whose calls are known. */
  conductOf(action: Action): Conduct | undefined {
    const { order, hold, isControl } = action;
    const { pair, scenario } = this.#group;
    const slot = Number(order[0]);
    if (hold) {
      const name = orderName(pair, { order, hold });
      const isCareful = this.#lines().some(
        ({ miss, schedule }) => miss && orderName(pair, schedule) === name,
      );
      const isBusy = scenario?.setup.some((f) => this.#profiler.mayWriteLate(f));
      const gapMs = isCareful ? carefulMs : isBusy ? waitsMs.still : 0;
      const forced = { pair, slot, hold, calls: this.#calls, stillMs: gapMs };
      return this.#withFailure(holdCall(forced, this.#profiler, this.#runner.options.clock));
    }
    if (!isControl) return this.#withFailure(this.#unforced(action));
    const [f, runs] = [pair.operations[slot], this.#runs[slot]];
    if (!f || !runs || (scenario && runs.length === 2) || this.#isIdle(slot)) return undefined;
    // Until the pair has a scenario, an earlier control belongs to a setup that has failed.
    return this.#profiler.observing(f, order, (calls) =>
      runs.splice(0, scenario ? 0 : Infinity, calls),
    );
  }

  #unforced(action: Action): Conduct {
    const { watch } = this.#profiler;
    return function* (...given) {
      yield* watch.take();
      watch.forgetFailure();
      return yield* plainly(action)(...given);
    };
  }

  /** Adds the failed call that may explain a server error. */
  #withFailure(conduct: Conduct): Conduct {
    const { watch } = this.#profiler;
    return function* (send, marks, resume) {
      const conducted = yield* conduct(send, marks, resume);
      if (conducted.sent.every(({ call }) => (call.status ?? 0) < 500)) return conducted;
      yield* watch.refresh();
      const call = watch.failed;
      return {
        ...conducted,
        ...(call && { failure: `${call.failure?.text} in ${labelOf(call)}` }),
      };
    };
  }

  /** A worker that goes before its own request has nothing to do, so it shows no calls. */
  #isIdle(slot: number): boolean {
    return slot === 1 && this.#group.pair.scenario === "early";
  }

  /** Call after the first controls. */
  *learn(): Routine {
    const { pair } = this.#group;
    const { spec } = this.#runner.options;
    const unsure = serialOrders(pair).filter((order) => !this.#isSure(Number(order[0])));
    const controls = unsure.map((order) => ({ order, isControl: true }));
    if (controls[0]) yield* this.#runner.batch(this.#group, [], controls);
    this.#calls = [0, pair.kind === "race" ? 1 : 0].map((slot) => this.#callsOf(slot));
    this.#planned = planOrders(pair, this.#calls, spec.tested).sort((a, b) => a.rank - b.rank);
    const named = this.#named();
    this.isReplay = !isWhole(pair, spec.only);
    this.#queue = [...named, ...(this.isReplay ? [] : this.#planned)];
    const count = new Set(named.map(({ name }) => name)).size;
    if (this.isReplay && count < new Set(this.#replays().map(orderIn)).size) this.#tryAll();
  }

  /** Infinity if no order is left. */
  tier(): number {
    return Math.floor(this.#queue[0]?.rank ?? Infinity);
  }

  count(): number {
    return this.#queue.length;
  }

  /** Whether the proxy sees the calls of the first actor, and none of them writes. */
  onlyReads(): boolean {
    const [calls = []] = this.#calls;
    return calls.length > 0 && !calls.some(isWrite);
  }

  holdsBoth(): boolean {
    if (this.#group.pair.scenario) return this.#planned.length > 0;
    return this.#calls.every((calls) => calls.some(({ kind }) => kind === "write"));
  }

  /** An order that does not happen gets a second, careful trial. */
  *nextBatch(): Generator<Action> {
    const tier = this.tier();
    for (let count = 0; count < ordersPerBatch && this.tier() === tier; count++) {
      if (count > 0 && tier > tiers.durable && !this.#runner.hasTime()) return;
      const { schedule } = this.#queue.shift() as PlannedOrder;
      yield { ...schedule, isControl: false };
      if (this.#lines().at(-1)?.miss) yield { ...schedule, isControl: false };
      if (this.isReplay && this.#hasChanged()) return this.#tryAll();
      this.#advanceAfterBlock(tier);
    }
  }

  /** If the latest hold has blocked the other actor, the hold before that transaction comes next. */
  #advanceAfterBlock(tier: number): void {
    const { order = "", hold } = this.#lines().at(-1)?.schedule ?? {};
    if (!hold?.blocked?.length) return;
    const [own = [], others = []] = [...order].map((slot) => this.#calls[Number(slot)]);
    const call = holdBeforeLocks(own, indexOfHold(own, hold), others);
    const next = this.#queue.find(
      ({ schedule, rank }) =>
        rank > tier && schedule.order === order && own[indexOfHold(own, schedule.hold)] === call,
    );
    if (call && next)
      this.#queue = [{ ...next, rank: tier }, ...this.#queue.filter((one) => one !== next)];
  }

  /** Whether a named order has had a few trials, and none went as named. */
  #hasChanged(): boolean {
    const { pair } = this.#group;
    return this.#replays().some((name) => {
      const { order, blocked } = partsOfName(name);
      const own = this.#lines().filter(({ schedule }) => orderName(pair, schedule) === order);
      const isAsNamed = ({ schedule, miss }: TrialLine) =>
        !miss && (!blocked || exactName(pair, schedule) === name);
      return own.length >= changedCount && !own.some(isAsNamed);
    });
  }

  /** Plans the orders again that have no trial among these. */
  replan(tests: readonly TrialLine[]): void {
    const kept = tests.map(({ schedule }) => orderName(this.#group.pair, schedule));
    const all = this.isReplay ? this.#named() : this.#planned;
    this.#queue = all.filter(({ name }) => !kept.includes(name));
  }

  /** An incomplete fix may only have moved the race to another call. */
  notePass(): void {
    if (this.isReplay && this.#queue.length === 0) this.#tryAll("that order does no damage");
  }

  #tryAll(reason = "the application's calls have changed"): void {
    const { name } = this.#group.pair;
    this.#runner.options.onProgress(
      `${name}: ${reason}, so Whitewater tries all orders of this pair`,
    );
    this.isReplay = false;
    this.#queue = [...this.#planned];
  }

  /** A write that is unusual for its operation may be background work, so it needs a second control. */
  #isSure(slot: number): boolean {
    const [first = [], second] = this.#runs[slot] ?? [];
    const usual = this.#profiler.usualCalls(this.#group.pair.operations[slot] ?? "")?.map(idOf);
    const writes = first.filter(
      (call) => call.kind === "write" && !this.#profiler.watch.isPoll(call),
    );
    const isUsual = usual && writes.every((call) => usual.includes(idOf(call)));
    return Boolean(second ?? isUsual) || this.#isIdle(slot);
  }

  #callsOf(slot: number): NumberedCall[] {
    const [first = [], second = []] = this.#runs[slot] ?? [];
    const usual = this.#profiler.usualCalls(this.#group.pair.operations[slot] ?? "") ?? [];
    const confirmed = new Set([...second, ...usual].map(idOf));
    const { watch } = this.#profiler;
    return first.filter(
      (call) => confirmed.has(idOf(call)) && watch.access.mayFail(call) && !watch.isPoll(call),
    );
  }

  #replays(): string[] {
    return replaysOf(this.#group.pair, this.#runner.seen.plan);
  }

  /** The trials of the orders that `--only` names. A fix often adds a lock, so a saved test does not wait for the named locks. */
  #named(): PlannedOrder[] {
    const { saved } = this.#runner.options.spec;
    return this.#replays().flatMap((wanted) => {
      const { order, blocked } = partsOfName(saved ? orderIn(wanted) : wanted);
      const found = this.#planned.find(({ name }) => name === order);
      const hold = found?.schedule.hold && { ...found.schedule.hold, ...(blocked && { blocked }) };
      if (found === undefined || hold === undefined) return [];
      const schedule = { ...found.schedule, hold };
      return Array<PlannedOrder>(saved ? changedCount : replayCount).fill({
        name: order,
        schedule,
        rank: tiers.durable,
      });
    });
  }

  #lines(): TrialLine[] {
    return [...this.#runner.seen.trials.values()].filter(
      ({ pair }) => pair === this.#group.pair.name,
    );
  }
}

function orderIn(name: string): string {
  return partsOfName(name).order;
}
