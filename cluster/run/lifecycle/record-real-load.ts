import { join } from "node:path";
import { checkers } from "porcupine-ts";
import { readHistory } from "porcupine-ts/node";
import type { FaultContext } from "../../../nemesis/fault.ts";
import { formatSchedule } from "../../../nemesis/plan/format-schedule.ts";
import { withShards } from "../../../nemesis/verdict/quorums.ts";
import type { RunResult } from "../../../reports/result.ts";
import { unmaskedAdvice } from "../../../reports/store/shown-history.ts";
import { formatCount } from "../../../reports/wording/describe.ts";
import { nemesisLine } from "../../../workloads/clients/recorder.ts";
import type { Cluster } from "../../interfaces/control.ts";
import type { ClientEnv, NodeName } from "../../interfaces/node-env.ts";
import { knowsSecrets } from "../../interfaces/secrets/secrets.ts";
import { membersOf, tolerates } from "../../interfaces/topology.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { type Load, type LoadOptions, loadOf, type RunRequest } from "../run-request.ts";
import { isOfWarmUp } from "../verdict/checks/check-phases.ts";
import { damagedNodes, failedRestarts } from "../verdict/checks/failed-restarts.ts";
import { type ClassifiedExit, classifyExit } from "../verdict/exits/classify-exit.ts";
import { RecentResponses } from "../verdict/explain/kept-responses.ts";
import { isStarved } from "../verdict/explain/overload.ts";
import { openJournalFile } from "./saved/journal-file.ts";
import { finishMasking, requireMasking } from "./saved/masked-history.ts";
import { checkHistory } from "./saved/saved-evidence.ts";
import {
  type ClientsAndNemesis,
  createClientsAndNemesis,
  withTimestamps,
} from "./stages/clients-and-nemesis.ts";
import { demandLiveness, livenessTerms } from "./stages/demand-liveness.ts";
import { type Extension, extendIfStarved, mustBackOff } from "./stages/extend-load.ts";
import { runStages } from "./stages/run-stages.ts";
import type { StagesOptions } from "./stages/stages-options.ts";
import { findExited } from "./watch/gone-nodes.ts";
import { stopOnAnomaly, watchJournal } from "./watch/live-check.ts";
import { exitLine, takeExits } from "./watch/watch-exits.ts";
import { type HostWatch, watchHost } from "./watch/watch-host.ts";
import { watchRoles } from "./watch/watch-roles.ts";

const statusTimeoutMs = scaled(500);

/**
 * Runs the workload and its nemesis against a healthy cluster: load, heal, settle, final reads.
 *
 * Ends early, through the same steps, when a signal is aborted or writing the history fails. A write error is thrown after all
 * faults are healed.
 */
export async function recordRealLoad(options: LoadOptions): Promise<Load> {
  const { request, cluster, header } = options;
  // A system file may reveal its first secret during the load, as in a login.
  if (request.subject.source !== null || knowsSecrets()) requireMasking(request.runDir);
  const journal = openJournalFile(join(request.runDir, "history.jsonl"), header);
  const stopper = stopOnAnomaly(request, options.env.clock, () => actors.nemesis);
  const live = watchJournal({ workload: request.workload, journal, onAnomaly: stopper.onAnomaly });
  const responses = new RecentResponses();
  const actors: ClientsAndNemesis = createClientsAndNemesis({
    context: request,
    control: cluster.control,
    ...(cluster.runOrder !== undefined && { runOrder: cluster.runOrder }),
    runCheck: cluster.runCheck,
    env: { ...options.env, onResponse: responses.add },
    journal: live.journal,
  });
  const watch = watchHost(cluster.pids, (stall) =>
    actors.recorder.record(nemesisLine("stall", stall)),
  );
  const roles = recordRoles(options, actors, cluster.control.nodes);
  let extension: Extension;
  let host: Pick<Load, "machine" | "shortage">;
  const exits: ClassifiedExit[] = [];
  try {
    extension = await runUntilEnd(options, actors, exits, { ...watch, ...stopper });
  } finally {
    await new Promise<void>((resolve) => actors.nemesis.stop(resolve));
    roles.stop();
    actors.events.stop();
    actors.interpreter.close();
    host = { shortage: watch.shortage(), machine: watch.stop() };
    live.stop();
    journal.close();
    // A complete history still gets its verdict. Writing the report tries the masking again, and reports its error.
    await finishMasking(request.runDir).catch(() => {
      if (actors.failure.error)
        actors.failure.error.message += ` ${unmaskedAdvice(request.runDir)}`;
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
    exits: [...exits, ...takeExits(options, actors.nemesis)],
    hasLiveAnomaly: stopper.hasAnomaly(),
    logTemplates: actors.logTemplates?.list(),
    responses: responses.list(),
    ...extension,
    hasBackedOff: actors.interpreter.hasBackedOff(),
    ...host,
  };
}

type Session = {
  readonly request: Pick<RunRequest, "workload" | "subject" | "terms">;
  readonly env: ClientEnv;
};

/** Writes each change of a node's role to the history, unless the nodes' traces have the roles. Episodes need them during the run. */
export function recordRoles(
  { request: { subject, workload }, env }: Session,
  { nemesis, recorder }: ClientsAndNemesis,
  nodes: readonly NodeName[],
): { stop(): void } {
  const status: FaultContext["status"] = (node, done) =>
    subject.status(env, node, statusTimeoutMs, done);
  const { roster } = nemesis;
  return watchRoles({
    nodes:
      subject.leaderFrom === "traces" && !workload.nemesis.episodes ? [] : (roster?.nodes ?? nodes),
    clock: env.clock,
    status: roster?.ofMembers(status) ?? status,
    isPaused: () => nemesis.needsQuiet(),
    onChange: (report) => recorder.record(nemesisLine("role", report)),
  });
}

/** The load of a run whose nodes crashed before any client could send a request. */
export function emptyLoad(
  { request, cluster, header }: LoadOptions,
  exits: readonly ClassifiedExit[],
): Load {
  openJournalFile(join(request.runDir, "history.jsonl"), header).close();
  for (const { node, reason } of exits) {
    request.onProgress(`${node} crashed during startup: ${reason}`);
  }
  return {
    ...loadOf([], cluster.control.nodes),
    schedule: formatSchedule([], request.workload.nemesis),
    exits: [...exits, ...cluster.unexpectedExits().map((exit) => classifyExit(exit))],
  };
}

/** Whether every node has crashed, and no fault has restarted one. */
function areAllGone(cluster: Cluster, exits: readonly ClassifiedExit[]): boolean {
  const hasEnded = (node: string) =>
    exits.some((exit) => exit.node === node && exit.blame !== "nobody");
  return cluster.control.nodes.every(hasEnded) && cluster.pids().size === 0;
}

/**
 * Adds node exits to `exits`. Stops the load if the host kills a node or all nodes are gone, because the rest would prove
 * nothing.
 */
async function runUntilEnd(
  options: LoadOptions,
  actors: ClientsAndNemesis,
  exits: ClassifiedExit[],
  observed: Observed,
): Promise<Extension> {
  const { request, cluster, env } = options;
  const { workload, drainSignal } = request;
  const onProgress = withTimestamps(env.clock, request.onProgress);
  let isDeserted = false;
  const isOver = (): boolean =>
    drainSignal.aborted || isDeserted || exits.some(({ blame }) => blame === "host");
  // After a failed restart, each further fault would only wait for the node to time out. The final reads still run.
  const mustEnd = (): boolean =>
    isOver() || failedRestarts({ records: actors.nemesis.records(), exits }).length > 0;
  const tickMs = process.stderr.isTTY === true ? 500 : 10_000;
  const ticker = setInterval(() => printOutcomes(options, actors), tickMs);
  let end = (): void => undefined;
  let endLoad = end;
  let exited: readonly NodeName[] = [];
  const watcher = setInterval(async () => {
    actors.interpreter.backOff(mustBackOff(request, observed.shortage()));
    actors.nemesis.notePods();
    for (const exit of takeExits(options, actors.nemesis)) {
      const line = exitLine(exit, exits);
      exits.push(exit);
      if (line !== null) onProgress(line);
      if (exit.restartBecause) actors.nemesis.startAgain(exit.node);
      if (exit.cause === "lost-runtime") actors.nemesis.giveUpHealing();
    }
    if (!isOver() && areAllGone(cluster, exits)) {
      isDeserted = true;
      onProgress("all nodes have exited; stopping the load");
    }
    if (isOver()) end();
    else if (mustEnd()) endLoad();
    if (request.terms.topology.application) exited = await findExited(exits, env);
  }, 500);
  let extension: Extension = {};
  const phases: StagesOptions = {
    actors,
    extendLoad: (done) =>
      extendIfStarved(extensionOf(options, actors, observed, mustEnd), (added) => {
        extension = added;
        done();
      }),
    workload,
    subject: request.subject,
    terms: request.terms,
    clock: env.clock,
    isOver,
    onProgress: request.onProgress,
    runCheck: cluster.runCheck,
    isGone: (node) => exited.includes(node),
    checkWarmUp: (done) => passesSoFar(options, exits).then(done),
    demandLiveness: (done) => demandOfIntactNodes({ request, env }, actors, isOver, done),
  };
  try {
    await new Promise<void>((resolve) => {
      ({ end, endLoad } = runStages(phases, resolve));
      drainSignal.addEventListener("abort", end, { once: true });
      if (drainSignal.aborted) end();
    });
    return extension;
  } finally {
    clearInterval(ticker);
    clearInterval(watcher);
    drainSignal.removeEventListener("abort", end);
  }
}

async function readLoad({ request, cluster }: LoadOptions): Promise<Load> {
  const { ops } = await readHistory(join(request.runDir, "history.jsonl"));
  return loadOf(ops, cluster.control.nodes);
}

/** Runs the checks whose findings no later operation can undo. */
async function passesSoFar(
  options: LoadOptions,
  exits: readonly ClassifiedExit[],
): Promise<boolean> {
  const asked = options.request.workload.check.filter(
    ({ checker }) => checkers[checker]?.soundOnPrefix && !checkers[checker].needsLogs,
  );
  // The final check reports any error.
  const results = await readLoad(options)
    .then(({ ops }) => checkHistory(options.request, asked, ops))
    .catch(() => []);
  if (exits.some(({ blame }) => blame === "system")) return false;
  return !results.some((one) => isOfWarmUp(one) && one.verdict !== "valid");
}

type Observed = Pick<HostWatch, "shortage"> & { hasAnomaly(): boolean };

function extensionOf(
  options: LoadOptions,
  actors: ClientsAndNemesis,
  { shortage, hasAnomaly }: Observed,
  mustEnd: () => boolean,
): Parameters<typeof extendIfStarved>[0] {
  const { request, env } = options;
  const { workload, isDurationFixed } = request;
  return {
    ...request.terms,
    workload,
    isDurationFixed,
    actors,
    clock: env.clock,
    onProgress: withTimestamps(env.clock, request.onProgress),
    isStarved: () => actors.interpreter.hasBackedOff() || isStarved(shortage()),
    readLoad: async (done) => {
      // The read after the load reports this error.
      const load = await readLoad(options).catch(() => null);
      done(mustEnd() || hasAnomaly() || actors.failure.error !== null ? null : load);
    },
  };
}

function printOutcomes({ request, env }: LoadOptions, { interpreter }: ClientsAndNemesis): void {
  const { endsWithSchedule, durationMs } = request.workload;
  // The duration counts from the end of a warm-up.
  const { hasWarmUp, fitsRate } = request.terms;
  const isOpen = hasWarmUp || fitsRate || endsWithSchedule || env.clock.now() > durationMs * 1e6;
  const length = isOpen ? "" : ` (load ends at ${durationMs / 1000}s)`;
  withTimestamps(env.clock, request.onProgress)(describeOutcomes(interpreter.counts()) + length);
}

/** A node with damaged files may stay away, so the liveness check leaves it out. */
export function demandOfIntactNodes(
  { request: { workload, subject, terms }, env }: Session,
  { interpreter, recorder, nemesis, leadership }: ClientsAndNemesis,
  isOver: () => boolean,
  done: () => void,
): void {
  const damaged = [...damagedNodes(nemesis.records())];
  const { topology } = terms;
  const seats = nemesis.roster?.electorates(leadership.seats()) ?? leadership.seats();
  const excused = tolerates(withShards(topology, seats), damaged) ? damaged : [];
  const core = membersOf(topology).filter((node) => !excused.includes(node));
  const limits = livenessTerms(workload);
  const { record } = recorder;
  const cluster = { core, topology, isDivided: leadership.isDivided };
  demandLiveness({ ...cluster, ...limits, subject, env, interpreter, record, isOver }, done);
}

function describeOutcomes({ ok, fail, info }: RunResult["operations"]): string {
  return `${formatCount(ok)} ok, ${formatCount(fail)} failed, ${formatCount(info)} unknown`;
}
