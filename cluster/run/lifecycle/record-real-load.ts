import { join } from "node:path";
import type { Op } from "porcupine-ts";
import { formatSchedule } from "../../../nemesis/plan/format-schedule.ts";
import { unmaskedAdvice } from "../../../reports/store/shown-history.ts";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import type { WrongData } from "../../../workloads/src/clients/run-lines.ts";
import { runTrials } from "../../applications/explore/stage/run-trials.ts";
import type { AdvisedError } from "../../interfaces/errors.ts";
import { knowsSecrets } from "../../interfaces/secrets/secrets.ts";
import { headerOf, type Load, type LoadOptions, loadOf } from "../run-request.ts";
import { type ClassifiedExit, classifyExit } from "../verdict/exits/classify-exit.ts";
import { RecentResponses } from "../verdict/explain/kept-responses.ts";
import type { Boots } from "./boots.ts";
import { openJournalFile } from "./saved/journal-file.ts";
import { finishMasking, requireMasking } from "./saved/masked-history.ts";
import { type ClientsAndNemesis, createClientsAndNemesis } from "./stages/clients-and-nemesis.ts";
import type { Extension } from "./stages/extend-load.ts";
import { checkSoFar, readLoad, runUntilEnd } from "./stages/run-until-end.ts";
import { stopOnAnomaly, watchJournal } from "./watch/live-check.ts";
import { recordRoles } from "./watch/record-roles.ts";
import { takeExits } from "./watch/watch-exits.ts";
import { watchHost } from "./watch/watch-host.ts";
import { watchStates } from "./watch/watch-states.ts";

/**
 * Runs the workload and its nemesis against a healthy cluster: load, heal, settle, final reads.
 *
 * Ends early, through the same steps, when a signal is aborted or writing the history fails. A write error is thrown after all
 * faults are healed.
 */
export async function recordRealLoad(options: LoadOptions, boots: Boots): Promise<Load> {
  const { request, cluster } = options;
  // A system file may reveal its first secret during the load, as in a login.
  if (request.system.source !== null || knowsSecrets()) requireMasking(request.runDir);
  const journal = openJournalFile(join(request.runDir, "history.jsonl"), headerOf(request));
  const stopper = stopOnAnomaly(request, options.env.clock, () => actors.nemesis);
  // The check would only cost time if an anomaly cannot stop the run.
  const checkPrefix = request.shouldStop && checkSoFar.bind(null, options);
  const live = watchJournal({ ...request, ...stopper, journal, checkPrefix });
  const responses = new RecentResponses();
  const actors: ClientsAndNemesis = createClientsAndNemesis({
    context: request,
    control: cluster.control,
    ...(cluster.runOrder !== undefined && { runOrder: cluster.runOrder }),
    runCheck: cluster.runCheck,
    env: { ...options.env, onResponse: responses.add },
    journal: live.journal,
  });
  const { unseenStalls: reason, emptied = [] } = cluster.control.pods ?? {};
  if (reason) actors.recorder.record(nemesisLine("unseen-stalls", { reason }));
  const booted = () => boots.current?.cluster;
  const watch = watchHost(booted, (stall) => {
    actors.recorder.record(nemesisLine("stall", stall));
    request.onStall?.();
  });
  const { trials } = request.workload;
  // A workload with `trials` is a run of `explore`, whose trials replace the load and the nemesis's schedule.
  const roles = trials ? undefined : recordRoles(options, actors, cluster.control);
  const loggedStates = watchStates(actors.events, request.terms.states);
  let extension: Extension = {};
  let host: Pick<Load, "machine" | "shortage">;
  const exits: ClassifiedExit[] = [];
  try {
    if (trials) await runTrials(options, boots, actors, exits);
    else extension = await runUntilEnd(options, actors, exits, { ...watch, ...stopper });
  } finally {
    await new Promise<void>((resolve) => actors.nemesis.stop(resolve));
    for (const [node, paths] of emptied)
      actors.recorder.record(nemesisLine("emptied", { node, paths }));
    roles?.stop();
    actors.events.stop();
    actors.interpreter.close();
    host = { shortage: watch.shortage(), machine: watch.stop() };
    live.stop();
    journal.close();
    // A complete history still gets its verdict. Writing the report tries the masking again, and reports its error.
    await finishMasking(request.runDir).catch(() => {
      const error: AdvisedError | null = actors.failure.error;
      if (error === null) return;
      error.withoutAdvice = error.message;
      error.message += ` ${unmaskedAdvice(request.runDir)}`;
    });
  }
  if (actors.failure.error !== null) throw actors.failure.error;

  const load = await readLoad(options);
  return {
    ...load,
    stoppedEarly: stopper.stoppedEarly(),
    schedule: actors.nemesis.schedule(),
    shortened: actors.nemesis.shortened(),
    droppedArrivals: actors.interpreter.counts().droppedArrivals,
    exits: trials ? exits : [...exits, ...takeExits(options, actors.nemesis)],
    hasLiveAnomaly: stopper.hasAnomaly(),
    logTemplates: actors.logTemplates?.list(),
    loggedStates,
    responses: responses.list(),
    ...extension,
    hasBackedOff: actors.interpreter.hasBackedOff(),
    ...host,
  };
}

/** The load of a run that ended before its clients started, because nodes crashed or the preflight check read wrong data. */
export function emptyLoad(
  { request, cluster }: LoadOptions,
  exits: readonly ClassifiedExit[],
  wrongData?: WrongData,
): Load {
  const journal = openJournalFile(join(request.runDir, "history.jsonl"), headerOf(request));
  const ops = wrongData
    ? [{ ...nemesisLine("preflight", wrongData), index: 0, time: 0 } as Op]
    : [];
  for (const op of ops) journal.append(op);
  journal.close();
  for (const { node, reason } of exits) {
    request.onProgress(`${node} crashed during startup: ${reason}`);
  }
  return {
    ...loadOf(ops, cluster.control.nodes),
    schedule: formatSchedule([], request.workload.nemesis),
    exits: [...exits, ...cluster.unexpectedExits().map((exit) => classifyExit(exit))],
  };
}
