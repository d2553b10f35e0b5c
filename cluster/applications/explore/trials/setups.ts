// A step may rely on an earlier one without naming it, as `unstar` does on `star`. An earlier step may also make it impossible, as a
// rename does. Only the application can tell, so Whitewater finds the setup of each operation by trying it.
import type { PlannedPair, Scenario } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { keyOf } from "../calls/call-watch.ts";
import type { Profiler } from "../calls/profiler.ts";
import { changesData } from "../plan/conflicts.ts";
import { alone } from "../plan/pairs.ts";
import { earlierSteps, neededBy, relatedSteps, setupOf } from "../plan/steps.ts";
import type { TrialRunner } from "./trial-runner.ts";

type Steps = readonly string[];
type Working = { readonly steps: Steps; readonly writes: readonly string[] };

export class Setups {
  readonly #runner: TrialRunner;
  readonly #profiler: Profiler | undefined;
  /** By operation: the earlier steps that it needs, apart from those whose values it uses. */
  readonly #found = new Map<string, Steps>();
  /** The operations that have failed with every setup, although others work. */
  readonly #doubted = new Set<string>();

  constructor(runner: TrialRunner, profiler: Profiler | undefined) {
    this.#runner = runner;
    this.#profiler = profiler;
  }

  /** The scenarios that may test a pair, best first. A sweep has one actor, and a retry sends one request twice. */
  *scenariosOf(pair: PlannedPair): Routine<Scenario[]> {
    const { operations, kind } = pair;
    const actors = operations
      .slice(0, kind === "sweep" ? 1 : 2)
      .map((f, at) => ({ f, user: 0, argumentsOf: kind === "race" ? at : 0 }));
    return (yield* this.setupsOf(operations, pair)).map((setup) => ({ setup, actors }));
  }

  /** The setups after which these writes may succeed, best first. Each has the steps in `wanted`. */
  *setupsOf(writes: Steps, pair: PlannedPair, wanted: Steps = []): Routine<Steps[]> {
    const each: Steps[] = [];
    for (const f of new Set([...writes, ...wanted])) each.push(yield* this.#stepsOf(f, pair));
    const all = each.flat();
    // A write that the setup has already sent may have nothing left to do.
    const choices = [all.filter((f) => !writes.includes(f)), all, ...each, []];
    return distinct(
      choices.map((steps) => setupOf(writes, [...steps, ...wanted], this.#runner.options)),
    );
  }

  *#stepsOf(f: string, pair: PlannedPair): Routine<Steps> {
    const all = earlierSteps(f, this.#runner.options);
    // The name of a fault depends on its setup, and users keep those names.
    const related = relatedSteps(f, this.#runner.options);
    if (pair.kind === "sweep" && all[0] && (yield* this.#writesAfter(f, related, pair)))
      return related;
    if (all.length === 0 || this.#found.has(f)) return this.#found.get(f) ?? [];
    const working = yield* this.#working(f, all, pair);
    const steps = working ? yield* this.#reduced(f, working, pair) : all;
    // The application may still be starting, or recovering from a trial.
    if (working || this.#doubted.has(f)) this.#found.set(f, steps);
    else if (this.#found.size > 0) this.#doubted.add(f);
    return steps;
  }

  /** All earlier steps, less those that make a call fail. */
  *#working(f: string, all: Steps, pair: PlannedPair): Routine<Working | undefined> {
    const { options } = this.#runner;
    const deadline = new Deadline(options.clock, options.recoveryMs);
    const choices = [
      all,
      ...all.toReversed().map((step) => this.#without(step, all)),
      relatedSteps(f, options),
      ...all.map((_, at) => all.slice(0, -1 - at)),
    ];
    for (const steps of distinct(choices)) {
      const writes = yield* this.#writesAfter(f, steps, pair);
      // The first failure may have been a passing one.
      const again = writes && steps.length < all.length && (yield* this.#writesAfter(f, all, pair));
      if (writes) return again ? { steps: all, writes: again } : { steps, writes };
      if (deadline.isDue()) break;
    }
    return undefined;
  }

  /** A step on other objects is not needed if the operation makes the same changes without it. */
  *#reduced(f: string, { steps: all, writes: first }: Working, pair: PlannedPair): Routine<Steps> {
    // A write that only one run has may be background work.
    const second = first[0] && (yield* this.#writesAfter(f, all, pair));
    const due = first.filter((write) => second?.includes(write));
    const writesAfter = this.#writesAfter.bind(this);
    function* suffices(steps: Steps): Routine<boolean> {
      const writes = yield* writesAfter(f, steps, pair);
      return writes !== undefined && due.every((write) => writes.includes(write));
    }
    // A step on the same objects may set a limit that only a race exceeds, so those always stay.
    const related = relatedSteps(f, this.#runner.options);
    const least = all.filter((step) => related.includes(step));
    if (least.length === all.length || (yield* suffices(least))) return least;
    let steps = all;
    for (const step of due[0] ? all.filter((one) => !least.includes(one)).reverse() : []) {
      const fewer = this.#without(step, steps);
      if (fewer.length === steps.length - 1 && (yield* suffices(fewer))) steps = fewer;
    }
    return steps;
  }

  /** The steps that use the value of a step must go with it. */
  #without(step: string, steps: Steps): Steps {
    return steps.filter((f) => f !== step && !neededBy([f], this.#runner.options).includes(step));
  }

  /** The calls with which the operation changes data after these steps. Undefined if it fails, or one of them does. */
  *#writesAfter(f: string, steps: Steps, pair: PlannedPair): Routine<string[] | undefined> {
    const { options, sender } = this.#runner;
    if (!(yield* this.#runner.isAlive())) return undefined;
    const scenario = {
      setup: setupOf([f], steps, options),
      actors: [{ f, user: 0, argumentsOf: 0 }],
    };
    let writes: string[] = [];
    const conduct = this.#profiler?.observing(f, "0", (calls) => {
      writes = calls.filter(changesData).map(keyOf);
    });
    const sent = yield* sender.send(
      alone(f, pair),
      scenario,
      { order: "0", isControl: true },
      conduct,
    );
    return "cause" in sent || sent.first?.problem ? undefined : writes;
  }
}

export function distinct(choices: readonly Steps[]): Steps[] {
  return [...new Map(choices.map((steps) => [steps.join(), steps])).values()];
}
