// Finds the background work that a write causes, and the call with which a worker starts it. A gate at that call makes the worker
// an actor (`pause-workers.ts`).
import type { PlannedPair, Scenario } from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { isWrite, mayUseWritesOf } from "../plan/conflicts.ts";
import type { Conduct, Staging, Workers } from "../trials/send-trials.ts";
import { alone, type Setups } from "../trials/setups.ts";
import type { TrialRunner } from "../trials/trial-runner.ts";
import { keyOf, pollMs, quietMs } from "./call-watch.ts";
import type { OwnCalls } from "./own-calls.ts";
import { Pause, pollWaitMs, settle, type Work } from "./pause-workers.ts";

/** One write on its own, after the work of its setup has ended. */
type Run = {
  /** The calls before its response. */
  readonly own: SeenCall[];
  /** How many calls of the background were known that may follow from those. */
  readonly leads: number;
  readonly writesLate: boolean;
  readonly work: Work | undefined;
};

/** Work that no poll and no earlier trial hints at must start this soon after the response. */
const soonMs = 100;
const workMaxMs = 5000;
const gapMinMs = 40;

export class Background implements Workers {
  readonly #runner: TrialRunner;
  readonly #own: OwnCalls;
  readonly #setups: Setups;
  /** By operation. */
  readonly #runs = new Map<string, Run>();
  /** By pair: the step whose work would otherwise come before its first call. */
  readonly #overtaking = new Map<string, string>();

  constructor(runner: TrialRunner, own: OwnCalls, setups: Setups) {
    this.#runner = runner;
    this.#own = own;
    this.#setups = setups;
  }

  /** Call `learn` first. */
  workOf(f: string): Work | undefined {
    return this.#runs.get(f)?.work;
  }

  /** The operations with writes after their response that no gate can stop. */
  unheld(): string[] {
    return this.#own.lateWriters().filter((f) => {
      const { writesLate = true, work } = this.#runs.get(f) ?? {};
      return writesLate && !work;
    });
  }

  /** Whether the gate of this work would also stop a request. A poll may fall into a request, but is no part of it. */
  wouldPause({ start, gate }: Work, f: string): boolean {
    const usual = start === "request" ? this.#own.usualCalls(f) : [];
    return usual?.some((call) => keyOf(call) === keyOf(gate)) === true;
  }

  stagingOf(pair: PlannedPair, { setup }: Scenario): Staging | undefined {
    const step = pair.roles?.includes("work") ? pair.step : this.#overtaking.get(pair.name);
    if (!step && pair.scenario !== "apart" && pair.scenario !== "first") return undefined;
    const end = step && pair.scenario !== "early" ? setup.indexOf(step) : undefined;
    const earlier = setup.slice(0, end).flatMap((f) => this.workOf(f) ?? []);
    const work = step === undefined ? undefined : this.workOf(step);
    const paused =
      step && work ? { ...(pair.scenario === "jobs" ? claimed(work) : work), step } : undefined;
    return new Pause(pair, earlier, paused, this.#own.watch, this.#runner.options.clock);
  }

  /** A race then keeps that worker waiting until its calls have ended. A fault could not, because its trial waits for all work. */
  *noteRefusal(pair: PlannedPair, { setup }: Scenario): Routine<boolean> {
    yield* this.learn(setup, pair);
    const step = setup.findLast((f) => this.workOf(f));
    const work = this.workOf(step ?? "");
    if (!step || !work) return false;
    if (pair.kind === "sweep" || pair.operations.some((f) => this.wouldPause(work, f))) return true;
    this.#overtaking.set(pair.name, step);
    return false;
  }

  *learn(steps: readonly string[], pair: PlannedPair): Routine {
    yield* this.#own.watch.learnIdle();
    for (const f of steps) {
      const known = this.#runs.get(f);
      // Later trials may have shown background work that comes too late for a short wait.
      if (known && (known.work || known.leads === this.#leadsOf(known.own).length)) continue;
      if (this.#seemsDone(f)) continue;
      const [setup = []] = yield* this.#setups.setupsOf([f], pair);
      yield* this.learn(setup, pair);
      const first = yield* this.#run(f, setup, pair);
      // The work of an earlier trial, or a rare timer, does not come twice.
      const second = first?.work && (yield* this.#run(f, setup, pair));
      const isSame =
        first?.work && second?.work && keyOf(first.work.gate) === keyOf(second.work.gate);
      if (first) this.#runs.set(f, isSame ? first : { ...first, work: undefined });
    }
  }

  /** Whether the controls so far show no sign of background work. A run of a few pairs has had too few of them. */
  #seemsDone(f: string): boolean {
    const usual = this.#own.usualCalls(f);
    const isUnsure = this.#own.mayWriteLate(f) || this.#runner.options.spec.only?.[0];
    return usual !== undefined && !isUnsure && this.#leadsOf(usual).length === 0;
  }

  *#run(f: string, setup: readonly string[], pair: PlannedPair): Routine<Run | undefined> {
    const { sender, options } = this.#runner;
    const { watch } = this.#own;
    const observe = this.#observe.bind(this);
    const earlier = setup.flatMap((step) => this.workOf(step) ?? []);
    let run: Run | undefined;
    const conduct: Conduct = function* (send, marks) {
      yield* settle(earlier, watch, options.clock);
      yield* watch.untilStill(pollMs);
      const sent = yield* send(0);
      if (sent.problem === undefined) run = yield* observe(marks);
      return { sent: [sent] };
    };
    const scenario = { setup, actors: [{ f, user: 0, argumentsOf: 0 }] };
    if (yield* this.#runner.isAlive())
      yield* sender.send(alone(f, pair), scenario, { order: "0", isControl: true }, conduct);
    return run;
  }

  /** Call right after the response. A worker may have started before it. */
  *#observe(marks: readonly string[]): Routine<Run> {
    const { clock, spec } = this.#runner.options;
    const { watch } = this.#own;
    const startNs = clock.now();
    const sinceMs = () => (clock.now() - startNs) / 1e6;
    const isWork = (call: SeenCall) =>
      call.kind !== "boundary" && !watch.isIdle(call, marks) && !watch.isPoll(call);
    const early = (yield* watch.take()).filter(isWork);
    const started = early.findIndex((call) => watch.looksForWork(call));
    const own = early.filter((call) => !watch.looksForWork(call));
    const found = early
      .slice(started < 0 ? early.length : started)
      .map((call) => ({ call, atMs: 0 }));
    const leads = this.#leadsOf(own);
    const polls = new Set(
      leads.filter((one) => watch.looksForWork(one) && !watch.isLongPoll(one)).map(keyOf),
    );
    const waitMs = leads[0] || spec.only?.[0] ? quietMs : soonMs;
    const endMs = () => {
      const last = found.at(-1);
      return last ? Math.min(workMaxMs, last.atMs + quietMs) : polls.size > 0 ? pollWaitMs : waitMs;
    };
    while (sinceMs() < endMs() && !watch.mustStop()) {
      yield* sleep(pollMs);
      for (const call of yield* watch.take())
        if (isWork(call)) found.push({ call, atMs: sinceMs() });
        else polls.delete(keyOf(call));
    }
    const writesLate = found.some(({ call }) => isWrite(call) && !call.isEmpty);
    const work = writesLate ? this.#workIn(found, own) : undefined;
    return { own, leads: leads.length, writesLate, work };
  }

  #workIn(
    found: readonly { call: SeenCall; atMs: number }[],
    own: readonly SeenCall[],
  ): Work | undefined {
    const { watch } = this.#own;
    const calls = found.map(({ call }) => call);
    const first =
      calls.find((call) => watch.looksForWork(call)) ??
      calls.find((call) => !own.some((one) => keyOf(one) === keyOf(call)));
    if (!first || !watch.access.mayFail(first)) return undefined;
    const { caller, callee, name } = first;
    const start = watch.isLongPoll(first)
      ? "queue"
      : watch.looksForWork(first)
        ? "poll"
        : "request";
    // A blocking pop is already waiting at the queue, so only its response can be held.
    const how =
      start === "queue"
        ? ({ fault: "hold-after", skipsEmpty: true } as const)
        : ({ fault: "hold-before" } as const);
    const gaps = found.slice(1).map(({ atMs }, at) => atMs - (found[at]?.atMs ?? 0));
    return {
      start,
      gate: { caller, callee, name, occurrence: 1, isGate: true, ...how },
      spanMs: found.at(-1)?.atMs ?? 0,
      gapMs: gapMinMs + 2 * Math.max(0, ...gaps),
    };
  }

  /** The calls of the background that may use what these calls write. */
  #leadsOf(own: readonly SeenCall[]): SeenCall[] {
    return [...this.#own.watch.background.values()].filter(
      (call) => call.kind !== "boundary" && mayUseWritesOf(call, own),
    );
  }
}

/** Each worker first takes a job of its own. Otherwise the two jobs would always run in the order of their requests. */
function claimed(work: Work): Work {
  const gate = { ...work.gate, fault: "hold-after", skipsEmpty: true } as const;
  return work.start === "poll" ? { ...work, gate } : work;
}
