import { type CheckResult, checkers, type Op } from "porcupine-ts";
import { changeOf, type ExplorationStats } from "porcupine-ts/internal";
import type { Test } from "tap";
import { Interpreter, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import { createRecorder } from "../../../../workloads/src/clients/recorder.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import type { System } from "../../../interfaces/system.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { systemFromFile } from "../../../systems/system-from-file.ts";
import { readKeys } from "../../../systems/testing/web-application.ts";
import { type ExploreOptions, explore } from "../stage/explore.ts";
import { choices, drainMs, ExploredApplication, type Shape } from "./application.ts";
import { hasServerError, isLegal, type Write, writes } from "./model.ts";

type TrialResult = NonNullable<ExplorationStats["results"]>[number];

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

export function documentStore(t: Test, more: object = {}): System {
  const steps = ["create", ...writes].map((name) => ({
    name,
    http: name === "create" ? "POST /docs" : `POST /docs/\${create}/${name}`,
    ...(/create|rename|edit|comment/.test(name) && { args: { text: "unique" } }),
    ...(/create|comment/.test(name) && { value: `\${body.id}` }),
    idempotent: name === "pay",
  }));
  const reads = [`GET /docs/\${create}`, `GET /docs?page=\${page}`, `GET /comments/\${comment}`];
  const drained = { in: "n1", run: "jobs", expect: 0 };
  const keys = { compose: "compose.yaml", journeys: { doc: steps }, explore: { reads }, drained };
  return systemFromFile(readKeys(t, { ...keys, timeouts: { drain: `${drainMs}ms` }, ...more }));
}

export type Explored = {
  readonly shape: Shape;
  readonly ops: readonly Op[];
  readonly result: CheckResult;
  /** Whether some trial ended in an illegal state. */
  readonly isExposed: boolean;
  /** Whether some call of a race got a server error. */
  readonly isFailing: boolean;
};

/** Explores one pair of the application that the seed chooses. `amend` changes the options of the stage. */
export function exploreGenerated(
  system: System,
  seed: number,
  given: Partial<Shape> & { readonly only?: string[] } = {},
  amend: (options: ExploreOptions) => Partial<ExploreOptions> = () => ({}),
): Explored {
  const [rng, clock] = [createRng(seed), createVirtualClock()];
  const shape = { ...(mapValues(choices, (all) => rng.pick<unknown>(all)) as Shape), ...given };
  const { only = [rng.chance(1, 10) ? "retry:pay" : `${rng.pick(writes)}+${rng.pick(writes)}`] } =
    given;
  const application = new ExploredApplication(shape, clock, rng);
  const { ops, result } = exploreVirtually(clock, (defaults) => {
    const options: ExploreOptions = {
      ...defaults,
      system:
        shape.work === "background with drained" ? system : { ...system, commandChecks: undefined },
      workload: { trials: { only }, durationMs: 600_000 },
      seed,
      bootAgain: () => resultOf((done) => done(void application.boot())),
      runCheck: (_node, _run, done) => done({ output: `${application.jobs}` }),
      openClient: (replica) => ({
        invoke: (invocation, done) => application.serve(invocation, replica, done),
        close: () => undefined,
      }),
    };
    return { ...options, ...amend(options) };
  });
  const trials = runLines.named(ops, "trial");
  const isFailing = trials.some(({ value }) => hasServerError(value.calls));
  const isExposed = trials.some(({ value: { id, calls } }) => {
    const { before = [], doc = null } = application.stored.get(id) ?? {};
    const sent = calls.map(({ index, outcome }) => ({
      f: ops[index]?.f as Write["f"],
      value: Object(ops[index]?.value).text,
      outcome,
    }));
    return sent.length > 0 && !isLegal(before.at(-sent.length) ?? null, sent, doc);
  });
  return { shape, ops, isExposed, isFailing, result };
}

/** Runs the stage in virtual time, and checks its history. */
export function exploreVirtually(
  clock: ReturnType<typeof createVirtualClock>,
  optionsOf: (defaults: ExploreOptions) => Partial<ExploreOptions>,
  onEnd?: () => void,
): Pick<Explored, "ops" | "result"> {
  const ops: Op[] = [];
  const journal = { append: (op: Op) => ops.push(JSON.parse(JSON.stringify(op))) };
  const recorder = createRecorder({ clock, originNs: 0, journal, onFailure: () => undefined });
  const defaults = {
    actors: { recorder, recoveryMs: 10_000 },
    clock,
    seed: 1,
    isOver: () => false,
    control: () => ({}),
    exits: () => [],
    duringFault: () => undefined,
  } as unknown as ExploreOptions;
  new Interpreter(clock).spawn(explore({ ...defaults, ...optionsOf(defaults) }), onEnd);
  clock.run();
  return { ops, result: checkers["trials"]?.check(ops, {}, budget) as CheckResult };
}

/** Whether the shape of a correct application causes this undecided result, which no snapshot can tell from damage. */
function isAmbiguous({ list, index, work }: Shape, { code, text }: TrialResult): boolean {
  // The read has `${page}`, so the items beyond the end of a truncated list look erased.
  if (code === "not-compared")
    return (list === "latest" || list === "oldest") && text.startsWith("GET /docs?page=");
  if (code !== "unclear-state") return false;
  // Without `drained`, the late work of one trial changes a shared number during the next.
  if (text.includes(changeOf("GET /docs?page="))) return work === "background";
  return index !== "" && text.includes("body.index");
}

/**
 * The seeds of each outcome, such as `legal: valid`. Server errors have their own words, so that they cannot stand in for a state.
 * A legal application is `ambiguous` instead of `unknown` if its shape explains all its undecided results.
 */
export function survey(system: System, first: number, last: number): Record<string, number[]> {
  const seeds: Record<string, number[]> = {};
  for (let seed = first; seed <= last; seed++) {
    const { shape, isExposed, isFailing, result } = exploreGenerated(system, seed);
    const { results = [] } = result.stats as ExplorationStats;
    const codes = new Set(
      results.flatMap(({ outcome, code }) => (outcome === "finding" ? code : [])),
    );
    const verdict = [...codes].join() === "server-error" ? "server error" : result.verdict;
    const truth = isExposed ? "exposed" : isFailing ? "failing" : "legal";
    const undecided = results.filter(({ outcome }) => outcome === "undecided");
    const isExplained = undecided[0] && undecided.every((one) => isAmbiguous(shape, one));
    const found = `${truth}: ${verdict}`;
    const outcome = found === "legal: unknown" && isExplained ? "legal: ambiguous" : found;
    seeds[outcome] = [...(seeds[outcome] ?? []), seed];
  }
  return seeds;
}
