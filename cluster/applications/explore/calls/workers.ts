// Decides which background work a trial waits for, and which it pauses (`pause-workers.ts`).
// A step's work is what a worker does after its response. A gate pauses the worker, by holding the call that starts that work.
import type { PlannedPair, Scenario } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { Staging, Workers } from "../trials/send-trials.ts";
import type { Setups } from "../trials/setups.ts";
import type { TrialRunner } from "../trials/trial-runner.ts";
import { keyOf } from "./call-watch.ts";
import { leadsOf } from "./find-work.ts";
import { Pause, type Work } from "./pause-workers.ts";
import type { Profiler } from "./profiler.ts";

export class BackgroundWorkers implements Workers {
  readonly #runner: TrialRunner;
  readonly #profiler: Profiler;
  readonly #setups: Setups;
  /** By pair: the step whose work would otherwise come before its first call. */
  readonly #overtaking = new Map<string, string>();

  constructor(runner: TrialRunner, profiler: Profiler, setups: Setups) {
    this.#runner = runner;
    this.#profiler = profiler;
    this.#setups = setups;
  }

  /** The operations with writes after their response that no gate can stop. */
  unheld(): string[] {
    return this.#profiler.lateWriters().filter((f) => {
      const { writesLate = true, work } = this.#profiler.of(f).background ?? {};
      return writesLate && !work;
    });
  }

  /** Whether the gate of this work would also stop a request. A poll may fall into a request, but is no part of it. */
  wouldPause({ start, gate }: Work, f: string): boolean {
    const usual = start === "request" ? this.#profiler.usualCalls(f) : [];
    return usual?.some((call) => keyOf(call) === keyOf(gate)) === true;
  }

  stagingOf(pair: PlannedPair, { setup }: Scenario): Staging | undefined {
    // The setup that was overtaken may have given way to one without that step.
    const overtaking = setup.find((f) => f === this.#overtaking.get(pair.name));
    const step = pair.roles?.includes("work") ? pair.step : overtaking;
    if (!step && pair.scenario !== "apart" && pair.scenario !== "first") return undefined;
    const end = step && pair.scenario !== "early" ? setup.indexOf(step) : undefined;
    const earlier = setup.slice(0, end).flatMap((f) => this.#profiler.workOf(f) ?? []);
    const work = step === undefined ? undefined : this.#profiler.workOf(step);
    const paused =
      step && work ? { ...(pair.scenario === "jobs" ? claimed(work) : work), step } : undefined;
    return new Pause(pair, earlier, paused, this.#profiler.watch, this.#runner.options.clock);
  }

  /** A race then keeps that worker waiting until its calls have ended. A fault could not, because its trial waits for all work. */
  *noteRefusal(pair: PlannedPair, { setup }: Scenario): Routine<boolean> {
    yield* this.learn(setup, pair);
    const step = setup.findLast((f) => this.#profiler.workOf(f));
    const work = this.#profiler.workOf(step ?? "");
    if (!step || !work) return false;
    if (pair.kind === "sweep" || pair.operations.some((f) => this.wouldPause(work, f))) return true;
    this.#overtaking.set(pair.name, step);
    return false;
  }

  /** Makes sure that the profiles of these steps have their background work. */
  *learn(steps: readonly string[], pair: PlannedPair): Routine {
    yield* this.#profiler.watch.learnIdle();
    for (const f of steps) {
      if (this.#isKnown(f) || this.#seemsDone(f)) continue;
      const [setup = []] = yield* this.#setups.setupsOf([f], pair);
      yield* this.learn(setup, pair);
      yield* this.#profiler.learnWork(f, setup, pair);
    }
  }

  /** Later trials may have shown background work that came too late for an earlier observation. */
  #isKnown(f: string): boolean {
    const { own = [], leads, work } = this.#profiler.of(f).background ?? {};
    return work !== undefined || leads === leadsOf(own, this.#profiler.watch).length;
  }

  /** Whether the controls so far show no sign of background work. A run of a few pairs has had too few of them. */
  #seemsDone(f: string): boolean {
    const usual = this.#profiler.usualCalls(f);
    const isUnsure = this.#profiler.mayWriteLate(f) || this.#runner.options.spec.only?.[0];
    return usual !== undefined && !isUnsure && leadsOf(usual, this.#profiler.watch).length === 0;
  }
}

/** Each worker first takes a job of its own. Otherwise the two jobs would always run in the order of their requests. */
function claimed(work: Work): Work {
  const gate = { ...work.gate, fault: "hold-after", skipsEmpty: true } as const;
  return work.start === "poll" ? { ...work, gate } : work;
}
