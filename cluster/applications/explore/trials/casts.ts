// Finds the setup and the actors for each pair of `plan/scenarios.ts`.
// A cast is the two actors of a race, with the steps that prepare their objects (the setup). The last place is the last use of
// something limited, such as a seat. Fillers are the calls that use up all other places first.
import type { PlannedPair } from "porcupine-ts/internal";
import { type Actor, type Scenario, writesOf } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { Profiler } from "../calls/profiler.ts";
import type { BackgroundWorkers } from "../calls/workers.ts";
import { inConflict } from "../plan/conflicts.ts";
import { hasSeveralUsers, racedReads, sourcesOf } from "../plan/scenarios.ts";
import { neededBy, setupOf, writesIn } from "../plan/steps.ts";
import { distinct, type Setups } from "./setups.ts";
import type { TrialRunner } from "./trial-runner.ts";

type Steps = readonly string[];

/** The last place is found only if a write succeeds at most this often. */
const placesMax = 20;

export class Casts {
  readonly #runner: TrialRunner;
  readonly #setups: Setups;
  readonly #profiler: Profiler | undefined;
  readonly #workers: BackgroundWorkers | undefined;

  constructor(
    runner: TrialRunner,
    setups: Setups,
    profiler?: Profiler,
    workers?: BackgroundWorkers,
  ) {
    this.#profiler = profiler;
    this.#workers = workers;
    this.#runner = runner;
    this.#setups = setups;
  }

  /** Best first. None if the scenario does not apply, and a clause if it cannot be tested. */
  *scenariosOf(pair: PlannedPair): Routine<Scenario[] | string> {
    if (pair.scenario === undefined) return yield* this.#setups.scenariosOf(pair);
    if (pair.roles?.includes("work")) return yield* this.#withWorker(pair);
    const setups = yield* this.#setupsOf(pair);
    switch (pair.scenario) {
      case "twice":
        return setups.map((setup) => cast(pair, setup, { argumentsOf: 0 }));
      case "shared":
        return this.#sharing(pair, setups);
      case "last":
        return yield* this.#lastPlace(pair, setups);
      case "read":
        return setups.map((setup) => cast(pair, setup));
      default: {
        yield* this.#workers?.learn(setups[0] ?? [], pair) ?? [];
        const user = Number(hasSeveralUsers(this.#runner.options));
        const isApart = pair.scenario === "apart";
        return setups.map((setup) => cast(pair, setup, isApart ? { steps: setup, user } : {}));
      }
    }
  }

  *#setupsOf(pair: PlannedPair): Routine<Steps[]> {
    const writes = writesOf(pair);
    const read = racedReads(this.#runner.options).get(pair.operations[1]);
    const wanted = read ? sourcesOf(read).filter((f) => !writes.includes(f)) : [];
    const setups = yield* this.#setups.setupsOf(writes, pair, wanted);
    if (pair.scenario !== "apart" || !read) return setups;
    return distinct([...this.#furnished(pair.operations[1], setups[0] ?? []), ...setups]);
  }

  /** Two empty lists look alike, so the objects of a read first get some unique values. A step without a result may rename them. */
  #furnished(read: string, setup: Steps): Steps[] {
    const { options } = this.#runner;
    const { needs, withResult } = options.explorable;
    const adding = writesIn(options).filter((f) => {
      const own = needs.get(f) ?? [];
      const { args = {} } = options.customOperations.get(f) ?? {};
      const [ofRead, ofWrite] = [read, f].map((one) => this.#profiler?.usualCalls(one));
      return (
        Object.values(args).some(({ kind }) => kind === "unique") &&
        (own[0] ? own.every((one) => setup.includes(one)) : !setup[0]) &&
        !(ofRead?.[0] && ofWrite && !inConflict(ofRead, ofWrite))
      );
    });
    const choices = [
      setup[0] ? adding.filter((f) => withResult.has(f)) : adding,
      adding.slice(0, 1),
    ];
    return choices.flatMap((steps) =>
      steps[0] ? [setupOf([], [...setup, ...steps], options)] : [],
    );
  }

  /** The second actor repeats the rest of the setup, or as much as the application lets it. It is another user if possible. */
  #sharing(pair: PlannedPair, setups: readonly Steps[]): Scenario[] {
    const { options } = this.#runner;
    const { step = "", operations } = pair;
    const isStep = options.customOperations.has(step);
    const setup = setups.find((one) => !isStep || one.includes(step));
    if (setup === undefined) return [];
    const shared = [step, ...neededBy([step], options)];
    const needed = neededBy(operations, options);
    const isOnShared = (f: string) => neededBy([f], options).every((one) => shared.includes(one));
    const rest = setup.filter((f) => !shared.includes(f));
    const choices = distinct([
      rest,
      rest.filter((f) => needed.includes(f) || !isOnShared(f)),
      rest.filter((f) => needed.includes(f)),
    ]);
    const users = hasSeveralUsers(options) && step !== "user" ? [1, 0] : [0];
    return users.flatMap((user) =>
      choices
        .filter((steps) => user > 0 || steps.some((f) => needed.includes(f)))
        .map((steps) => cast(pair, setup, { steps, user })),
    );
  }

  /** A write that succeeds only once has its last place in the plain or the shared pair. */
  *#lastPlace(pair: PlannedPair, setups: readonly Steps[]): Routine<Scenario[]> {
    const choices = pair.step ? this.#sharing(pair, setups) : [cast(pair, setups[0] ?? [])];
    for (const scenario of choices) {
      if (!(yield* this.#runner.isAlive())) break;
      const { count, refused } = yield* this.#runner.sender.countPlaces(pair, scenario, placesMax);
      // A failed login leaves an earlier call as the last one, as when the accounts have run out.
      if (count < 2 || refused?.outcome === "ok") continue;
      const { outcome, status = outcome === "rejected" ? 409 : 500 } = refused ?? {};
      return status < 500 && status !== 429 ? [{ ...scenario, fillers: count - 1 }] : [];
    }
    return [];
  }

  *#withWorker(pair: PlannedPair): Routine<Scenario[] | string> {
    const { scenario, step = "" } = pair;
    const workers = this.#workers as BackgroundWorkers;
    yield* workers.learn([step], pair);
    const work = this.#profiler?.workOf(step);
    // A queue hands each job to one worker, so only workers that poll can both find it.
    if (work === undefined || (scenario === "workers" && work.start !== "poll")) return [];
    const writes = writesOf(pair);
    const setups = yield* this.#setups.setupsOf(writes, pair, scenario === "early" ? [] : [step]);
    yield* workers.learn(setups[0] ?? [], pair);
    const clash = writes.find((f) => workers.wouldPause(work, f));
    if (clash) return `${clash} makes the call with which the work of ${step} starts`;
    return setups.map((setup) => cast(pair, scenario === "jobs" ? [...setup, step] : setup));
  }
}

function cast({ operations }: PlannedPair, setup: Steps, second: Partial<Actor> = {}): Scenario {
  const actors = operations.map((f, at) => ({ f, user: 0, argumentsOf: at, ...(at && second) }));
  return { setup, actors };
}
