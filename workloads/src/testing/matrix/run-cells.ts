import assert from "node:assert/strict";
import { checkers, type Op } from "porcupine-ts";
import type { Clock } from "../../../../cluster/interfaces/node-env.ts";
import type { Client, Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import { createRng, type Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import { createGenerator } from "../../clients/generator.ts";
import { createInterpreter } from "../../clients/interpreter.ts";
import { createRecorder } from "../../clients/recorder.ts";
import { type ConsistencyLevel, checksFor, type ModelName, models } from "../../models/models.ts";
import type { CheckSpec } from "../../workload.ts";
import { type Behavior, expectationsOf, transactional } from "./behaviors.ts";
import { nodes, ReplicatedStore, resurrectsAfterMs } from "./replicated-store.ts";

const budget = { stepsMax: 20_000_000, configurationsMax: 4_000_000, shouldStop: () => false };
const recoveryMs = 500;

export type CellRun = {
  readonly behavior: Behavior;
  readonly model: ModelName;
  readonly seed: number;
  /** The load runs three operations in every two milliseconds. */
  readonly durationMs: number;
  /** Checks only the isolation levels that the behavior names, and not those that follow from them. */
  readonly isQuick?: boolean;
};

/** Runs a behavior at every level of a model, and describes each cell whose verdict is not the expected one. */
export function wrongCells(trial: CellRun): string[] {
  let wrong = compare(trial);
  if (!trial.behavior.missedBy?.includes(trial.model)) return wrong;
  // A run may detect a missed defect by luck. The gap counts as closed only if many runs in a row do.
  for (let i = 1; i < 40 && wrong.length > 0; i++)
    wrong = compare({ ...trial, seed: trial.seed + i });
  return wrong;
}

function compare(trial: CellRun): string[] {
  const { behavior, model, seed, isQuick } = trial;
  const named: readonly string[] = Object.values(behavior.isolation ?? {}).flat();
  /** Levels share a run if the same checks steer its final reads. */
  const runs = new Map<string, Op[]>();
  return [...expectationsOf(behavior, model)].flatMap(([level, expected]) => {
    if (isQuick && transactional.includes(model) && !named.includes(level)) return [];
    const checks = checksAt(model, level).map((check) => ({
      ...check,
      options: {
        ...check.options,
        ...(checkers[check.checker]?.waitsForRecovery && { withinMs: recoveryMs }),
        ...(model === "semaphore" && { permits: 2 }),
        ...behavior.declares,
      },
    }));
    const steering = JSON.stringify(
      checks.filter(({ checker }) => checkers[checker]?.awaits ?? models[model].hasWatchers),
    );
    const ops = runs.get(steering) ?? historyOf(trial, checks);
    runs.set(steering, ops);
    const results = checks.map(({ checker, options }) =>
      checkers[checker]?.check(ops, options, budget),
    );
    const otherwise = expected === "undecided" ? "unknown" : "valid";
    const isRight =
      expected === "detected"
        ? results.some((result) => result?.verdict === "invalid")
        : results.every((result) => result?.verdict === otherwise);
    const got = results.map(
      (result, i) => `${checks[i]?.checker} is ${result?.verdict} (${result?.summary})`,
    );
    return isRight
      ? []
      : `${model}, ${level}, seed ${seed}: expected ${expected}, but ${got.join(", ")}`;
  });
}

function checksAt(model: ModelName, level: string): readonly CheckSpec[] {
  const isIsolation = transactional.includes(model);
  const checks = checksFor(model, isIsolation ? "linearizable" : (level as ConsistencyLevel));
  assert(typeof checks !== "string", `${model} allows ${level}`);
  if (!isIsolation) return checks;
  return checks.map((check) => ({ ...check, options: { ...check.options, consistency: level } }));
}

/** The model's default load and the final reads, in virtual time. */
export function historyOf(
  { behavior, model, seed, durationMs }: CellRun,
  check: readonly CheckSpec[],
): Op[] {
  const clock = createVirtualClock();
  const rng = createRng(seed);
  const network = { clock, rng: rng.fork("network"), lateMs: behavior.lateMs };
  const store = new ReplicatedStore(model, behavior.switches);
  const ops: Op[] = [];
  const journal = { append: (op: Op) => ops.push(op) };
  const { record } = createRecorder({ clock, originNs: 0, journal, onFailure: assert.ifError });
  const { load } = models[model];
  const interpreter = createInterpreter({
    workload: {
      clients: 6,
      clientsMax: 6,
      // A load with a rate gets the time for as many operations.
      durationMs: (durationMs * 1500) / (load.ratePerSecond ?? 1500),
      timeoutMs: 100,
      route: "pinned",
      check,
      ...load,
    },
    generator: createGenerator({ ...load, check }, model, rng.fork("generator")),
    nodes,
    clock,
    originNs: 0,
    rng,
    record,
    openClient: (process, thread, _, { home }) => {
      const node = home ?? nodes[thread % nodes.length] ?? "";
      return clientOf(network, (invocation) =>
        store.serve({ process, node, nowMs: clock.now() / 1e6, ...invocation }),
      );
    },
  });
  let hasEnded = false;
  const readBack = (): void =>
    interpreter.runFinalReads(recoveryMs, () => {
      hasEnded = true;
    });
  interpreter.start(() => clock.setTimer(resurrectsAfterMs, readBack));
  clock.run(60_000);
  interpreter.close();
  assert(hasEnded, "the final reads end");
  return ops;
}

function clientOf(
  { clock, rng, lateMs }: { clock: Clock; rng: Rng; lateMs: number | undefined },
  serve: (invocation: Invocation) => Completion,
): Client {
  return {
    invoke: (invocation, onDone) => {
      clock.setTimer(rng.int(1, 3), () => {
        const timesOut = lateMs !== undefined && rng.chance(3, 100);
        if (timesOut && rng.chance(2, 3))
          clock.setTimer(rng.int(0, lateMs), () => serve(invocation));
        const completion: Completion = timesOut
          ? { type: "info", error: "timeout" }
          : serve(invocation);
        clock.setTimer(rng.int(1, 3), () => onDone(completion));
      });
    },
    close: () => {},
  };
}
