// A fault can leave a lock or a folder behind that no read shows. So each trial ends with a write, after its last snapshot.
import type { PlannedPair } from "porcupine-ts";
import { type Routine, sleep } from "../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../workloads/clients/recorder.ts";
import type { Invocation } from "../../interfaces/subject.ts";
import { Deadline } from "../../interfaces/utilities/deadline.ts";
import type { SentTrial } from "./send-trials.ts";
import type { TrialRunner } from "./trial-runner.ts";

const retryMs = 1000;

/** Retries each operation that had no effect, and creates each object again whose name is free. Two controls do the same first. */
export function* followUp(settled: readonly SentTrial[], runner: TrialRunner): Routine {
  const { seen } = runner;
  for (const pair of new Set(settled.map(({ objects }) => objects.pair))) {
    if (pair.kind !== "sweep") continue;
    const comparison = seen.compare(pair);
    const own = settled.filter(({ objects }) => objects.pair === pair);
    const removes = [...seen.effectsIn(comparison)].some(([, effect]) =>
      effect.some(
        ({ expected, observed }) => observed.length < expected.length || observed[0] === "404",
      ),
    );
    for (const order of removes ? ["", "0"] : [""]) {
      const tests = own.filter(({ line }) =>
        comparison.passed.some((one) => one.id === line.id && one.order === order),
      );
      const controls = own.filter(({ action }) => action.isControl && action.order === order);
      for (const trial of tests[0] ? [...controls.slice(0, 2), ...tests] : []) {
        const invocation =
          order === "" ? retryOf(trial, pair, runner) : creationOf(trial, pair, runner);
        const hasWorked = invocation && (yield* send(trial, invocation, runner));
        if (!hasWorked && trial.action.isControl) break;
      }
    }
  }
}

/** An application may keep the error under the call's idempotency key, so such a retry gets new values. */
function retryOf(
  { objects }: SentTrial,
  { operations: [f] }: PlannedPair,
  { options }: TrialRunner,
): Invocation | undefined {
  return options.customOperations.get(f)?.isIdempotent
    ? objects.add(f).invocation
    : objects.calls.at(-1)?.invocation;
}

function creationOf(
  { objects }: SentTrial,
  { operations: [f] }: PlannedPair,
  { options }: TrialRunner,
): Invocation | undefined {
  const needs = options.explorable.needs.get(f) ?? [];
  return objects.calls.findLast(
    ({ invocation }) => needs.includes(invocation.f) && invocation.value,
  )?.invocation;
}

function* send(
  { objects, action, line }: SentTrial,
  invocation: Invocation,
  runner: TrialRunner,
): Routine<boolean> {
  const { clock, recoveryMs } = runner.options;
  const deadline = new Deadline(clock, action.isControl ? 0 : recoveryMs, objects.endNs);
  for (let attempt = 1; !runner.mustStop(); attempt++) {
    const isLast = attempt > 1 && deadline.isDue();
    const { type, exchange, error } = yield* runner.sender.invoke(invocation, 0);
    if (type !== "ok" && !(yield* runner.hasSurvived(line))) return false;
    const hasWorked = type === "ok";
    if (hasWorked || isLast) {
      const problem = exchange?.status ? `status ${exchange.status}` : (error ?? type);
      const last = { f: invocation.f, ...(!hasWorked && { problem }) };
      runner.record(
        nemesisLine("snapshot", { trial: objects.id, isSettled: true, reads: {}, followUp: last }),
      );
      return hasWorked;
    }
    yield* sleep(Math.min(retryMs, deadline.leftMs()));
  }
  return false;
}
