import { join } from "node:path";
import { checkers } from "porcupine-ts";
import { readHistory } from "porcupine-ts/node";
import { withShards } from "../../../../nemesis/verdict/quorums.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { formatCount } from "../../../../reports/wording/describe.ts";
import type { CheckSpec } from "../../../../workloads/src/workload.ts";
import type { ClientEnv, NodeName } from "../../../interfaces/node-env.ts";
import { membersOf, tolerates } from "../../../interfaces/topology.ts";
import { type Load, type LoadOptions, loadOf, type RunRequest } from "../../run-request.ts";
import { isOfWarmUp } from "../../verdict/checks/check-phases.ts";
import { damagedNodes, failedRestarts } from "../../verdict/checks/failed-restarts.ts";
import type { ClassifiedExit } from "../../verdict/exits/classify-exit.ts";
import { isStarved } from "../../verdict/explain/overload.ts";
import { checkHistory } from "../saved/saved-evidence.ts";
import { findExited } from "../watch/gone-nodes.ts";
import { crashLoops, exitLine, takeExits } from "../watch/watch-exits.ts";
import type { HostWatch } from "../watch/watch-host.ts";
import { type ClientsAndNemesis, withTimestamps } from "./clients-and-nemesis.ts";
import { demandLiveness, livenessTerms } from "./demand-liveness.ts";
import { type Extension, extendIfStarved, mustBackOff } from "./extend-load.ts";
import { runStages } from "./run-stages.ts";
import type { StagesOptions } from "./stages-options.ts";

/**
 * Runs the stages in real time, and adds node exits to `exits`. Stops the load if the host kills a node or the cluster is lost, because the rest
 * would prove nothing.
 */
export async function runUntilEnd(
  options: LoadOptions,
  actors: ClientsAndNemesis,
  exits: ClassifiedExit[],
  observed: Observed,
): Promise<Extension> {
  const { request, cluster, env } = options;
  const { workload, drainSignal } = request;
  const onProgress = withTimestamps(env.clock, request.onProgress);
  /** Whether too few nodes are left to serve requests. */
  let isDeserted = false;
  /** The nodes that crash again whenever they start. */
  let looping: readonly NodeName[] = [];
  const isOver = (): boolean =>
    drainSignal.aborted || isDeserted || exits.some(({ blame }) => blame === "host");
  // After a failed restart, each further fault would only wait for the node to time out. The final reads still run.
  const mustEnd = (): boolean =>
    isOver() ||
    looping.length > 0 ||
    failedRestarts({ records: actors.nemesis.records(), exits }).length > 0;
  const tickMs = process.stderr.isTTY === true ? 500 : 10_000;
  const ticker = setInterval(() => printOutcomes(options, actors), tickMs);
  let end = (): void => undefined;
  let endLoad = end;
  let exited: readonly NodeName[] = [];
  const watcher = setInterval(async () => {
    actors.interpreter.backOff(mustBackOff(request, observed.shortage()));
    actors.nemesis.notePods();
    looping = handleExits(options, actors, exits);
    const loss = isOver() ? null : whyLost(options, actors, exits, looping);
    if (loss !== null) onProgress(`${loss}; stopping the load`);
    if (loss !== null && looping.length > 0) actors.nemesis.giveUpHealing();
    isDeserted ||= loss !== null;
    actors.nemesis.giveUpOn(isDeserted && looping.length > 0 ? cluster.control.nodes : looping);
    if (isOver()) end();
    else if (mustEnd()) endLoad();
    const damaged = actors.nemesis.records().flatMap(({ effect }) => effect.damaged ?? []);
    exited = await findExited(request.terms.topology.application ? exits : [], env, damaged);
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
    system: request.system,
    terms: request.terms,
    clock: env.clock,
    isOver,
    onProgress: request.onProgress,
    runCheck: cluster.runCheck,
    isGone: (node) => exited.includes(node) || looping.includes(node),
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

/** An operator would restart a store's node, and the next bug often shows only then. Other systems declare their own restarts. */
function restartsCrashes({ request: { system, terms } }: LoadOptions): boolean {
  return system.source !== null && !terms.topology.application && !terms.hasPods;
}

/** Adds the new exits to `exits`, and restarts their nodes. Returns the nodes that it has given up, because they always crash again. */
function handleExits(
  options: LoadOptions,
  { nemesis }: ClientsAndNemesis,
  exits: ClassifiedExit[],
): NodeName[] {
  const restarts = restartsCrashes(options);
  for (const exit of takeExits(options, nemesis)) {
    const line = exitLine(exit, exits);
    exits.push(exit);
    if (line !== null) withTimestamps(options.env.clock, options.request.onProgress)(line);
    const mayRecover =
      restarts && exit.blame === "system" && !crashLoops(exits).includes(exit.node);
    if (exit.restartBecause || mayRecover) nemesis.startAgain(exit.node);
    if (exit.cause === "lost-runtime") nemesis.giveUpHealing();
  }
  return restarts ? crashLoops(exits) : [];
}

/** Null while the nodes that are left can serve requests. */
function whyLost(
  options: LoadOptions,
  { nemesis }: ClientsAndNemesis,
  exits: readonly ClassifiedExit[],
  looping: readonly NodeName[],
): string | null {
  const { cluster, request } = options;
  if (restartsCrashes(options)) {
    const topology = nemesis.roster?.topology() ?? request.terms.topology;
    const isLost = looping.length > 0 && !tolerates(topology, looping);
    return isLost ? `the cluster is lost, because ${looping.join(", ")} kept crashing` : null;
  }
  const hasEnded = (node: string) =>
    exits.some((exit) => exit.node === node && exit.blame !== "nobody");
  const areAllGone = cluster.control.nodes.every(hasEnded) && cluster.pids().size === 0;
  return areAllGone ? "all nodes have exited" : null;
}

export async function readLoad({ request, cluster }: LoadOptions): Promise<Load> {
  const { ops } = await readHistory(join(request.runDir, "history.jsonl"));
  return loadOf(ops, cluster.control.nodes);
}

/** Runs those of the checks whose findings no later operation can undo. The final check reports any error. */
export function checkSoFar(
  options: LoadOptions,
  checks: readonly CheckSpec[],
): Promise<CheckerResult[]> {
  const asked = checks.filter(
    ({ checker }) => checkers[checker]?.soundOnPrefix && !checkers[checker].needsLogs,
  );
  return readLoad(options)
    .then(({ ops }) => checkHistory(options.request, asked, ops))
    .catch(() => []);
}

async function passesSoFar(
  options: LoadOptions,
  exits: readonly ClassifiedExit[],
): Promise<boolean> {
  const results = await checkSoFar(options, options.request.workload.check);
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
  const { ok, fail, info } = interpreter.counts();
  const outcomes = `${formatCount(ok)} ok, ${formatCount(fail)} failed, ${formatCount(info)} unknown`;
  withTimestamps(env.clock, request.onProgress)(outcomes + length);
}

export type Session = {
  readonly request: Pick<RunRequest, "workload" | "system" | "terms">;
  readonly env: ClientEnv;
};

/** A node with damaged files may stay away, so the liveness check leaves it out. */
export function demandOfIntactNodes(
  { request: { workload, system, terms }, env }: Session,
  { interpreter, recorder, nemesis, leadership }: ClientsAndNemesis,
  isOver: () => boolean,
  done: () => void,
): void {
  const damaged = [...damagedNodes(nemesis.records())];
  const { topology } = terms;
  // A seat is the position of one leader, such as that of a shard. Each must keep a quorum without the damaged nodes.
  const seats = nemesis.roster?.electorates(leadership.seats()) ?? leadership.seats();
  const excused = tolerates(withShards(topology, seats), damaged) ? damaged : [];
  const core = membersOf(topology).filter((node) => !excused.includes(node));
  const limits = livenessTerms(workload);
  const { record } = recorder;
  const cluster = { core, topology, isDivided: leadership.isDivided };
  demandLiveness({ ...cluster, ...limits, system, env, interpreter, record, isOver }, done);
}
