// A fault can leave a lock or a folder behind that no read shows. So each trial ends with a write, after its last snapshot.
// This concerns the trials that fail a call. The order "" is the state in which the operation did not run, and "0" that in which
// it did.
import type { Exploration, FollowUp, PlannedPair } from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Invocation } from "../../../interfaces/system.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import type { SentTrial } from "./send-trials.ts";
import type { OwnCall } from "./trial-objects.ts";
import type { TrialRunner } from "./trial-runner.ts";

const retryMs = 1000;

/** Retries each operation that had no effect, and creates each object again whose name is free. Two controls do the same first. */
export function* followUp(settled: readonly SentTrial[], runner: TrialRunner): Routine {
  const { seen } = runner;
  const retried: SentTrial[] = [];
  for (const pair of new Set(settled.map(({ objects }) => objects.pair))) {
    if (pair.kind !== "sweep") continue;
    const comparison = seen.compare(pair);
    const own = settled.filter(({ objects }) => objects.pair === pair);
    const { passed, deviations } = comparison;
    const whole = [...passed, ...deviations.map(({ trial, order }) => ({ id: trial.id, order }))];
    for (const order of followedOrders(comparison, seen)) {
      const tests = own.filter(({ line }) =>
        whole.some((one) => one.id === line.id && one.order === order),
      );
      const controls = own.filter(({ action }) => action.isControl && action.order === order);
      for (const trial of tests[0] ? [...controls.slice(0, 2), ...tests] : []) {
        const hasWorked = yield* (order === "" ? retry : createAgain)(trial, pair, runner);
        if (!hasWorked && trial.action.isControl) break;
      }
      if (order === "") retried.push(...tests);
    }
  }
  yield* readEffectsAgain(retried, runner);
}

/** A trial gets a follow-up if it has ended in the state of one of these orders. */
export function followedOrders(
  comparison: ReturnType<Exploration["compare"]>,
  seen: Exploration,
): string[] {
  const removes = [...seen.effectsIn(comparison)].some(([, effect]) =>
    effect.some(
      ({ expected, observed }) => observed.length < expected.length || observed[0]?.text === "404",
    ),
  );
  return removes ? ["", "0"] : [""];
}

function* retry(
  trial: SentTrial,
  { operations: [f] }: PlannedPair,
  runner: TrialRunner,
): Routine<boolean> {
  const { objects } = trial;
  const isIdempotent = runner.options.customOperations.get(f)?.isIdempotent;
  const { invocation } = objects.calls.at(-1) as OwnCall;
  // An application may keep the error under the call's idempotency key, so the later attempts get new values.
  const later = isIdempotent ? objects.add(f).invocation : invocation;
  const last = yield* send(trial, invocation, later, runner);
  return record(trial, last && { ...last, isIdempotent }, runner);
}

/** A retry may repeat an outside effect of the failed call, also through a background job. */
function* readEffectsAgain(retried: readonly SentTrial[], runner: TrialRunner): Routine {
  const { clock, drain, drainMs, onProgress, readEffects, values } = runner.options;
  const trialOf = ({ line }: SentTrial) => runner.seen.trials.get(line.id);
  const own = retried.filter((one) => {
    const { followUp, reads = {} } = trialOf(one) ?? {};
    return followUp && Object.values(reads).some(({ promisedBy }) => promisedBy);
  });
  const differs = ({ objects, line }: SentTrial) =>
    runner.seen.compare(objects.pair).deviations.some(({ trial }) => trial.id === line.id);
  if (own.length === 0 || runner.mustStop()) return;
  onProgress("waiting for the outside effects of the retries");
  const wait = new Deadline(clock, drain ? 0 : drainMs);
  while (!wait.isDue() && !runner.mustStop()) yield* sleep(Math.min(retryMs, wait.leftMs()));
  yield* runner.drain();
  const all = yield* readEffects();
  for (const trial of own) {
    const effects = mapValues(all, (one) => ({
      ...one,
      body: values.reduce(one.body ?? null, trial.line.id),
    }));
    const done = trialOf(trial)?.followUp as FollowUp;
    // The retry may have finished the operation that a stray effect belongs to.
    const mayHeal = done.isIdempotent && differs(trial);
    const reads = mayHeal && { reads: yield* runner.snapshotOf(trial) };
    record(trial, { ...done, effects, ...reads }, runner);
  }
}

function* createAgain(
  trial: SentTrial,
  { operations: [f] }: PlannedPair,
  runner: TrialRunner,
): Routine<boolean> {
  const needs = runner.options.explorable.needs.get(f) ?? [];
  const { invocation } =
    trial.objects.calls.findLast(
      (one) => needs.includes(one.invocation.f) && one.invocation.value,
    ) ?? {};
  return record(trial, invocation && (yield* send(trial, invocation, invocation, runner)), runner);
}

/** Undefined after an outage. */
function* send(
  { objects, action, line }: SentTrial,
  first: Invocation,
  later: Invocation,
  runner: TrialRunner,
): Routine<FollowUp | undefined> {
  const { clock, recoveryMs } = runner.options;
  const deadline = new Deadline(clock, action.isControl ? 0 : recoveryMs, objects.endNs);
  for (let attempt = 1; !runner.mustStop(); attempt++) {
    const isLast = attempt > 1 && deadline.isDue();
    const { type, exchange, error } = yield* runner.sender.calls.invoke(
      attempt === 1 ? first : later,
      [0, 0],
    );
    if (type === "ok") return { f: first.f };
    if (!(yield* runner.hasSurvived(line))) return undefined;
    if (isLast)
      return {
        f: first.f,
        problem: exchange?.status ? `status ${exchange.status}` : (error ?? type),
      };
    yield* sleep(Math.min(retryMs, deadline.leftMs()));
  }
  return undefined;
}

/** Returns whether the follow-up has worked. */
function record({ line }: SentTrial, followUp: FollowUp | undefined, runner: TrialRunner): boolean {
  if (followUp === undefined || runner.isDamaged) return false;
  runner.record(nemesisLine("snapshot", { trial: line.id, isSettled: true, reads: {}, followUp }));
  return followUp.problem === undefined;
}
