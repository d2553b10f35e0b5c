import { Interpreter } from "../../../../../nemesis/actor/interpreter.ts";
import type { LoadOptions } from "../../../run-request.ts";
import type { ClassifiedExit } from "../../../verdict/exits/classify-exit.ts";
import type { Boots } from "../../boots.ts";
import { TrialExits } from "../../watch/trial-exits.ts";
import { type ClientsAndNemesis, withTimestamps } from "../clients-and-nemesis.ts";
import { explore } from "./explore.ts";
import { trialAccess } from "./trial-access.ts";

/** Runs an exploration in real time, and adds node exits to `exits`. A crash does not end it, because it can boot again. */
export async function runTrials(
  options: LoadOptions,
  boots: Boots,
  actors: ClientsAndNemesis,
  exits: ClassifiedExit[],
): Promise<void> {
  const { workload, subject, terms, drainSignal } = options.request;
  const { clock } = options.env;
  const onProgress = withTimestamps(clock, options.request.onProgress);
  const isOver = (): boolean =>
    drainSignal.aborted ||
    actors.failure.error !== null ||
    exits.some(({ blame }) => blame === "host");
  const stage = { actors, workload, subject, terms, clock, isOver, onProgress };
  const watched = new TrialExits(options, exits);
  const watcher = setInterval(() => watched.update(), 500);
  try {
    await new Promise((resolve, reject) => {
      const access = trialAccess(options, boots, watched, reject);
      new Interpreter(clock).spawn(explore({ ...stage, ...access }), resolve);
    });
  } finally {
    clearInterval(watcher);
    watched.follow(undefined);
  }
}
