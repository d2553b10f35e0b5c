import { Interpreter } from "../../../../nemesis/actor/interpreter.ts";
import type { Boots } from "../../../run/lifecycle/boots.ts";
import {
  type ClientsAndNemesis,
  withTimestamps,
} from "../../../run/lifecycle/stages/clients-and-nemesis.ts";
import type { LoadOptions } from "../../../run/run-request.ts";
import type { ClassifiedExit } from "../../../run/verdict/exits/classify-exit.ts";
import { wantedStarts, withoutStarts } from "../plan/plan-starts.ts";
import { bootAndTry } from "../starts/boot-and-try.ts";
import { interruptStarts } from "../starts/interrupt-starts.ts";
import { explore } from "./explore.ts";
import { trialAccess } from "./trial-access.ts";
import { TrialExits } from "./trial-exits.ts";

/** Runs an exploration in real time, and adds node exits to `exits`. A crash does not end it, because it can boot again. */
export async function runTrials(
  options: LoadOptions,
  boots: Boots,
  actors: ClientsAndNemesis,
  exits: ClassifiedExit[],
): Promise<void> {
  const { workload, system, terms, seed, drainSignal } = options.request;
  const { clock } = options.env;
  const onProgress = withTimestamps(clock, options.request.onProgress);
  const isOver = (): boolean =>
    drainSignal.aborted ||
    actors.failure.error !== null ||
    exits.some(({ blame }) => blame === "host");
  const { trials: spec = {}, durationMs: budgetMs } = workload;
  const [trials, wanted] = [withoutStarts(spec), wantedStarts(spec, system)];
  // Interrupted starts, which kill a service during its first boot, run last and get a third of the budget.
  const shareMs = wanted.length > 0 ? budgetMs / 3 : 0;
  const rest = trials && { ...workload, trials, durationMs: budgetMs - shareMs };
  const stage = rest && { actors, workload: rest, system, terms, clock, isOver, onProgress };
  const watched = new TrialExits(options, exits);
  const watcher = setInterval(() => watched.update(), 500);
  await new Promise((resolve, reject) => {
    if (stage === undefined) return resolve(undefined);
    const access = trialAccess(options, boots, watched, reject);
    new Interpreter(clock).spawn(explore({ ...stage, ...access }), resolve);
  }).finally(() => clearInterval(watcher));
  watched.follow(undefined);
  if (wanted.length === 0 || isOver()) return;
  // The starts keep their share if the other trials are late, and get the time that those leave.
  const endNs = Math.max(clock.now() + shareMs * 1e6, budgetMs * 1e6);
  const usual = new Map();
  await interruptStarts({
    ...spec,
    wanted,
    seed,
    boot: (write) => bootAndTry(options.request, boots, write, usual),
    record: actors.recorder.record,
    hasTime: () => workload.endsWithSchedule ?? clock.now() < endNs,
    isOver,
    onProgress,
  });
}
