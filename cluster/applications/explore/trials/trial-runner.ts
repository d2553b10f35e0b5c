// A batch is the trials of one pair that are observed together. Its controls come both before and after its tests, so that
// anything which changes with a trial's age also varies among the controls.

import {
  causeOf,
  Exploration,
  hasFailed,
  type Obstacle,
  type OutageLine,
  obstacle,
  type PlannedPair,
  type Scenario,
  type TrialLine,
} from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { type JournalLine, nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import type { ExplorerOptions } from "../explorer-options.ts";
import { differingTrials } from "./differing-trials.ts";
import { Progress } from "./progress.ts";
import type { Snapshot } from "./responses.ts";
import {
  type Action,
  type Conduct,
  mustSucceed,
  type SentTrial,
  TrialSender,
  type Workers,
} from "./send-trials.ts";
import { SharedNumbers } from "./shared-numbers.ts";
import { Snapshots } from "./snapshots.ts";

/** The trials of one pair. Its controls run in a serial order without faults, and its tests have a race or a fault. */
export type Group = {
  readonly pair: PlannedPair;
  /** Its trials kill services. */
  readonly isKilling?: boolean;
  /** Set once its setup has worked. */
  scenario?: Scenario;
  /** Those that may test it, best first. None if it does not apply, and a clause if it cannot be tested. */
  scenarios(): Routine<Scenario[] | string>;
  /** Undefined for an action that needs no proxy. */
  conductOf(action: Action): Conduct | undefined;
  /** The trials that still need their last snapshot. */
  open: SentTrial[];
};

const pollMs = 250;
/** How many of a batch's last tests may have caused an outage. An exit may be noticed one trial late. */
const suspectsMax: Record<OutageLine["kind"], number> = {
  "unfinished-work": 1,
  "crashed-service": 2,
  "stopped-working": 2,
  "unreadable-data": Infinity,
};

/** Sends and observes batches, and keeps the time. It records an outage, and boots again before the next batch. */
export class TrialRunner {
  readonly options: ExplorerOptions;
  readonly seen: Exploration = new Exploration("all");
  readonly sender: TrialSender;
  /** By pair: why it could not be tried. */
  readonly skipped: Record<string, Obstacle> = {};
  /** Why the exploration cannot continue. */
  problem: string | undefined;
  /** Absent without the proxy. */
  workers: Workers | undefined;
  outageCount = 0;
  /** Whether the current boot has had an outage. */
  isDamaged = false;
  readonly #progress: Progress;
  readonly #snapshots: Snapshots;
  readonly #numbers: SharedNumbers;
  readonly #groups = new Set<Group>();
  readonly #start: Deadline;
  readonly #endNs: number;
  /** The time that the last snapshots will take. */
  #reservedNs = 0;
  /** The tests of the latest batch that had any. */
  #suspects: TrialLine[] = [];

  constructor(options: ExplorerOptions) {
    this.#progress = new Progress(options.clock, options.onProgress);
    this.options = { ...options, onProgress: (line) => this.#progress.print(line) };
    this.sender = new TrialSender(options, this.#progress, (sent) => this.snapshotOf(sent));
    this.#snapshots = new Snapshots(options);
    this.#numbers = new SharedNumbers(options, this.#snapshots);
    this.#start = new Deadline(options.clock, options.recoveryMs);
    this.#endNs = options.clock.now() + options.budgetMs * 1e6;
  }

  hasTime(): boolean {
    const { clock, drain, drainMs, budgetMs } = this.options;
    // The wait for the last trials overlaps with the snapshots of the first. It must not take all of a short budget.
    const waitNs = drain ? 0 : Math.min(drainMs, budgetMs / 2) * 1e6;
    return !this.hasEnded() && clock.now() + Math.max(this.#reservedNs, waitNs) < this.#endNs;
  }

  hasEnded(): boolean {
    return this.options.isOver() || this.problem !== undefined;
  }

  /** Whether the current batch must end. */
  mustStop(): boolean {
    return this.hasEnded() || this.isDamaged;
  }

  /** Boots if necessary, and finds a setup after which the first call of each order succeeds. Returns whether trials can follow. */
  *prepare(group: Group, orders: readonly string[]): Routine<boolean> {
    yield* this.#bootIfDamaged();
    if (group.scenario || this.mustStop()) return !this.mustStop();
    for (let isLast = false; ;) {
      const problem = yield* this.#open(group, orders);
      if (problem === undefined || this.mustStop()) return !this.mustStop();
      if (isLast) {
        const { name, scenario } = group.pair;
        this.skipped[name] = problem;
        // Most objects are private, so many scenarios fail as they should.
        if (!scenario) this.options.onProgress(`${name} is not tested, because ${problem.reason}`);
        return false;
      }
      // This pair may be impossible. But the application may also still be starting, or recovering from an earlier trial.
      const known = [...this.#groups].find(({ pair }) => !pair.scenario);
      yield* known ? this.#probe(known) : sleep(pollMs);
      isLast = known !== undefined || this.#start.isDue();
    }
  }

  /** Sends the first controls with each setup in turn. Returns why none worked. */
  *#open(group: Group, orders: readonly string[]): Routine<Obstacle | undefined> {
    let problem: Obstacle | undefined;
    const scenarios = yield* group.scenarios();
    if (typeof scenarios === "string") return obstacle(scenarios);
    for (const scenario of scenarios) {
      const opening: SentTrial[] = [];
      for (const order of orders) {
        if (!(yield* this.isAlive())) return undefined;
        const action = { order, isControl: true };
        const { sent } = yield* this.#sendOnce(group, scenario, action, group.conductOf(action));
        const own = "cause" in sent ? sent : sent.first?.problem;
        problem ??= own;
        if ("cause" in sent || own !== undefined) break;
        opening.push(sent);
      }
      if (opening.length < orders.length) continue;
      group.scenario = scenario;
      this.#groups.add(group);
      for (const sent of opening) this.#keep(group, sent);
      // The reads may never work again after the first test.
      yield* this.#observeNew(group, 0);
      return undefined;
    }
    return problem;
  }

  /** Sends the tests between controls in these orders. The controls that ended the previous batch also begin this one. */
  *batch(group: Group, orders: readonly string[], tests: Iterable<Action>): Routine {
    yield* this.#bootIfDamaged();
    const count = group.open.length;
    const known = group.open.flatMap(({ action }) => (action.isControl ? action.order : []));
    for (const order of orders.filter((one) => !known.includes(one)))
      this.#keep(group, yield* this.send(group, { order, isControl: true }));
    if (group.pair.kind === "sweep" && group.open.length > count) yield* this.drain();
    const suspects: TrialLine[] = [];
    for (const action of tests) {
      const sent = yield* this.send(group, action);
      if (sent === undefined) return;
      const hasMissed = Boolean(action.fault ?? action.hold) && sent.line.trace === undefined;
      if (hasMissed) this.record(nemesisLine("trial", sent.line));
      else this.#keep(group, sent);
      // A forced order that has timed out may still have done damage.
      if (!action.isControl && (!hasMissed || sent.line.calls.length > 1)) {
        suspects.push(sent.line);
        this.#suspects = suspects;
      }
      // If no control follows, a failure is the only sign of an outage.
      const isUnwatched = hasMissed || orders.length === 0;
      if (group.isKilling || (isUnwatched && sent.first?.problem)) yield* this.#probe(group);
      // The next fault must not hit the recovery from this one.
      if (action.fault !== undefined) yield* this.drain();
      if (this.mustStop()) return;
    }
    for (const order of orders)
      this.#keep(group, yield* this.send(group, { order, isControl: true }));
    yield* this.#observeNew(group, count);
  }

  /** These calls have worked before, so it is an outage if they keep failing for `timeouts.recovery`. */
  *send(
    group: Group,
    action: Action,
    conduct: Conduct | undefined = group.conductOf(action),
  ): Routine<SentTrial | undefined> {
    const { pair, scenario, isKilling } = group;
    const { clock, recoveryMs, restartMs } = this.options;
    const deadline = new Deadline(clock, recoveryMs + (isKilling ? restartMs : 0));
    while (!(pair.name in this.skipped) && (yield* this.isAlive())) {
      const isLast = deadline.isDue();
      const { sent, isExpected } = yield* this.#sendOnce(
        group,
        scenario as Scenario,
        action,
        conduct,
      );
      const problem = "cause" in sent ? sent : mustSucceed(action) && sent.first?.problem;
      if (!problem) return sent as SentTrial;
      // The first controls may have been lucky, as when a cancellation came before the job.
      const isLearning = pair.kind === "sweep" && !this.seen.sweeps.has(pair.name);
      if (isExpected && (isLearning || (isLast && pair.kind !== "sweep")))
        this.skipped[pair.name] = problem;
      else if (isLast)
        yield* this.#fail("stopped-working", `the application stopped working (${problem.reason})`);
      else yield* sleep(pollMs);
    }
    return undefined;
  }

  *#sendOnce({ pair }: Group, scenario: Scenario, action: Action, conduct: Conduct | undefined) {
    const staging = this.workers?.stagingOf(pair, scenario);
    const sending = this.sender.send(pair, scenario, action, conduct, staging);
    const sent = yield* this.#numbers.around(pair, sending);
    const isRefused = this.sender.calls.wasRefused;
    const isLate = isRefused && mustSucceed(action) && !("cause" in sent) && sent.first?.problem;
    const isOvertaken = isLate && this.workers && (yield* this.workers.noteRefusal(pair, scenario));
    return { sent, isExpected: Boolean(isOvertaken || (isRefused && pair.scenario)) };
  }

  *drain(): Routine {
    const { drain } = this.options;
    const pending = drain && !this.mustStop() && (yield* drain());
    if ((yield* this.isAlive()) && pending)
      yield* this.#fail("unfinished-work", `the application did not drain (${pending})`);
  }

  /** Takes the snapshots that decide, with no call in flight. Returns their trials. */
  *settle(): Routine<SentTrial[]> {
    const { clock, drainMs, drain, onProgress } = this.options;
    const endOf = ({ open }: Group) => open.at(-1)?.objects.endNs ?? 0;
    const groups = [...this.#groups].filter(({ open }) => open.length > 0);
    if (groups.length === 0) return [];
    const last = groups.find(({ open }) => open.at(-1)?.line === this.#suspects.at(-1));
    if (last) yield* this.#probe(last);
    yield* this.drain();
    this.#snapshots.retryAll();
    onProgress(
      drain
        ? "observing the trials again"
        : `observing each trial again ${drainMs / 1000}s after its end. To finish sooner, add \`drained\` or lower \`timeouts.drain\``,
    );
    let shared = { reads: {} as Snapshot, atNs: -Infinity };
    for (const [done, group] of groups.sort((a, b) => endOf(a) - endOf(b)).entries()) {
      this.#progress.remind(`observing the trials again: ${done} of ${groups.length} groups done`);
      // `drained` knows nothing about caches.
      const differs = differingTrials(group, this.seen).length > 0;
      const wait = new Deadline(clock, drain && !differs ? 0 : drainMs, endOf(group));
      if (drain && differs && !wait.isDue())
        onProgress(
          `${group.pair.name}: waiting to see whether a difference outlasts \`timeouts.drain\``,
        );
      while (!wait.isDue() && (yield* this.isAlive()))
        yield* sleep(Math.min(pollMs, wait.leftMs()));
      // Lists of all objects are slow by now, so one late response serves all older trials.
      const isEarly = shared.atNs < endOf(group) + wait.allowedMs() * 1e6;
      if ((isEarly || Object.values(shared.reads).some(hasFailed)) && !this.mustStop())
        shared = { atNs: clock.now(), reads: yield* this.options.readShared() };
      // Concurrent reads can disturb each other, so they never decide a difference. A read may also count as a view, so the
      // controls are read as often as the tests.
      yield* this.#observe(group, 0, true, shared.reads, differs);
      if (!differs && differingTrials(group, this.seen).length > 0)
        yield* this.#observe(group, 0, true, undefined, true);
    }
    this.#reservedNs = 0;
    return groups.flatMap(({ open }) => open.splice(0));
  }

  /** Call after a later request to a trial's objects, so that a crash is blamed on that trial. */
  *hasSurvived(trial: TrialLine): Routine<boolean> {
    if (!trial.isControl) this.#suspects = [trial];
    return yield* this.isAlive();
  }

  /** A snapshot that does not replace the trial's last one. */
  *snapshotOf(sent: SentTrial): Routine<Snapshot> {
    const shared = yield* this.options.readShared();
    return (yield* this.#snapshots.takeAll([sent], 0, shared, () => false, false)).get(sent) ?? {};
  }

  record(line: JournalLine): void {
    this.options.recorder.record(line);
    this.seen.push({ ...line, time: this.options.clock.now() });
  }

  close(): void {
    this.sender.calls.close();
    this.#snapshots.close();
  }

  *#observeNew(group: Group, from: number): Routine {
    const { clock, drain } = this.options;
    yield* this.drain();
    const startNs = clock.now();
    yield* this.#observe(group, from, drain !== undefined);
    if (!this.isDamaged) this.#reservedNs += clock.now() - startNs;
    // A difference counts only after the wait in `settle`.
    for (const id of drain ? differingTrials(group, this.seen) : [])
      this.#recordChanges(id, {}, false);
  }

  /** A damaged application must not replace the snapshots that show what happened before. */
  *#observe(
    group: Group,
    from: number,
    isSettled: boolean,
    known?: Snapshot,
    isSerial = false,
  ): Routine {
    const mustStop = () => this.mustStop();
    const deadline = new Deadline(this.options.clock, this.options.recoveryMs);
    for (let shared = known; !this.mustStop(); shared = undefined) {
      const isLast = deadline.isDue();
      shared ??= yield* this.options.readShared();
      const taken = yield* this.#snapshots.takeAll(group.open, from, shared, mustStop, isSerial);
      if (!(yield* this.isAlive())) return;
      const lost = this.#snapshots.lostRead(group.pair, taken);
      if (lost === undefined) {
        for (const [{ line }, snapshot] of taken) this.#recordChanges(line.id, snapshot, isSettled);
        return;
      }
      if (isLast) yield* this.#fail("unreadable-data", `${lost} kept failing for all trials`);
      else yield* sleep(Math.min(deadline.leftMs(), this.options.recoveryMs / 3));
    }
  }

  #recordChanges(trial: number, snapshot: Snapshot, isSettled: boolean): void {
    const before = this.seen.trials.get(trial)?.reads ?? {};
    const changed = Object.entries(snapshot).filter(
      ([read, seen]) => JSON.stringify(seen) !== JSON.stringify(before[read]),
    );
    this.record(nemesisLine("snapshot", { trial, isSettled, reads: Object.fromEntries(changed) }));
  }

  *#probe(group: Group): Routine {
    yield* this.send(group, { order: "0", isControl: true });
  }

  *isAlive(): Routine<boolean> {
    for (const reason of this.options.takeRestarts())
      this.record(nemesisLine("service-restart", { reason, after: this.#suspects.at(-1)?.id }));
    const crash = this.options.crash();
    if (crash !== undefined) yield* this.#fail("crashed-service", crash.reason, crash.service);
    return !this.mustStop();
  }

  *#fail(kind: OutageLine["kind"], reason: string, service?: string): Routine {
    // A dead proxy looks like an outage.
    const log = this.options.calls && !this.mustStop() && (yield* this.options.calls.takeLog());
    if (typeof log === "string") this.problem = log;
    if (this.mustStop()) return;
    const latest = new Map(this.#suspects.map((line) => [causeOf(line), line.id]));
    const suspects = [...latest.values()].slice(-suspectsMax[kind]);
    this.record(
      nemesisLine("outage", {
        kind,
        reason,
        service,
        suspects,
        lastTrial: this.sender.count,
      }),
    );
    this.options.onProgress(reason);
    if (suspects.length === 0) this.problem = this.seen.outages.doubt();
    for (const { open } of this.#groups) open.length = 0;
    this.#suspects = [];
    this.#reservedNs = 0;
    this.outageCount += 1;
    this.isDamaged = true;
  }

  *#bootIfDamaged(): Routine {
    if (!this.isDamaged || this.hasEnded()) return;
    this.options.onProgress("booting again with empty data");
    const problem = yield* this.options.bootAgain();
    if (problem !== undefined) this.problem = `the application did not start again: ${problem}`;
    this.#snapshots.retryAll();
    this.isDamaged = false;
  }

  #keep({ open }: Group, sent: SentTrial | undefined): void {
    if (sent === undefined) return;
    open.push(sent);
    this.record(nemesisLine("trial", sent.line));
  }
}
