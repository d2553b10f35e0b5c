import {
  type Routine,
  Interpreter as Routines,
  resultOf,
} from "../../../../nemesis/actor/interpreter.ts";
import { marked } from "../../../../nemesis/effect.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { ReadBackContext } from "../../../../workloads/src/clients/read-back.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { EndOfRun, FinalReadsOutcome } from "../../../../workloads/src/clients/run-lines.ts";
import { drainAndCheck } from "../../../applications/stages/drain.ts";
import { provokeExpiry } from "../../../applications/stages/prove-inferences.ts";
import { resumesWork } from "../../../applications/stages/resumed-work.ts";
import { warmUp } from "../../../applications/stages/warm-up.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { owesService, whatIsUnhealed } from "../../verdict/checks/availability.ts";
import { failedRestarts } from "../../verdict/checks/failed-restarts.ts";
import { withTimestamps } from "./clients-and-nemesis.ts";
import { awaitMembers, holdWrites, type Service, untilServed } from "./final-service.ts";
import { fitRate } from "./fit-rate.ts";
import type { ServiceProbe, StagesOptions } from "./stages-options.ts";
import { runWorkloadPhases } from "./workload-phases.ts";

/** The last fault outlasts the load by this long, or the pending retries of the last writes would repair the replicas. */
const retriesEndMs = 3000;

export type Stages = {
  /** Call once `isOver` is true. No new operation starts, and those in flight end. */
  end(): void;
  /** Ends the load if it is still running. The later phases run as usual. */
  endLoad(): void;
};

/**
 * The stages of a run, in order: warm-up (of an application, or to fit the rate), load under faults, heal, wait for service, settle, liveness (if
 * checked), drain, final reads, last writes. Calls `done` once, when nothing is in flight. The caller closes the actors.
 */
export function runStages(given: StagesOptions, done: () => void): Stages {
  const { actors, clock } = given;
  const options = {
    ...given,
    isOver: () => given.isOver() || actors.failure.error !== null,
    onProgress: given.onProgress && withTimestamps(clock, given.onProgress),
  };
  let current: Stages = { end: actors.interpreter.stop, endLoad: () => undefined };

  function* run(): Routine {
    const { fitsRate, hasWarmUp } = options.terms;
    if (fitsRate && !hasWarmUp) yield* fitRate(options);
    const probe = hasWarmUp ? yield* warmUp(options) : undefined;
    if (probe === null || (fitsRate && options.isOver())) return done();
    const { calls } = actors.nemesis;
    current = runFromLoad(options, probe, () => (calls ? calls.record("end", done) : done()));
  }
  new Routines(clock).spawn(run());
  const end = (): void => {
    actors.lookups?.stop();
    current.end();
  };
  return { end, endLoad: () => current.endLoad() };
}

const beyondPromise = "the faults exceeded what it promises to survive";

/** Only an application has a `probe`. */
function runFromLoad(
  options: StagesOptions,
  probe: ServiceProbe | undefined,
  done: () => void,
): Stages {
  const { actors, workload, clock, isOver, onProgress, extendLoad = (next) => next() } = options;
  const { interpreter, nemesis, recorder, recoveryMs } = actors;
  const checksLiveness = workload.check.some(({ checker }) => checker === "liveness");
  // A fault that lasts until the end may leave the replicas different, so they are compared before any further write.
  const mayDiverge = actors.replicas && workload.nemesis.faults.at(-1)?.until === "end";
  let endSettling: (() => void) | undefined;
  let isLoading = true;
  let endPhases: (() => void) | undefined;

  function* afterLoad(): Routine {
    isLoading = false;
    options.onLoadEnd?.();
    endPhases?.();
    if (mayDiverge && !isOver()) yield* resultOf((next) => settle(retriesEndMs, next));
    onProgress?.("healing all faults");
    yield* resultOf((next) => nemesis.stop(next));
    if (probe) yield* probe.stop();
    actors.events.stop();
    const records = nemesis.records();
    const healedAt = Math.round(clock.now());
    const recovery = new Deadline(options.clock, recoveryMs);
    // Service is owed if the system must serve requests, which it need not after faults that exceed what it survives.
    const isOwed =
      !nemesis.roster?.isChanging && owesService({ ...options.terms, workload }, records);
    const excuse = isOwed ? (whatIsUnhealed(records) ?? undefined) : beyondPromise;
    const held = isOwed && mayDiverge ? yield* holdWrites(options) : undefined;
    let service = held ?? { isServing: null };
    // One write satisfies the `liveness` check, which says nothing about the other shards or operations.
    const isOpen = probe || !checksLiveness || actors.leadership.isDivided;
    if (!isOver() && isOwed && !held && isOpen) {
      onProgress?.("waiting until the system serves requests");
      service = probe
        ? { isServing: yield* probe.recover(excuse) }
        : yield* resultOf<Service>((next) => untilServed(options, healedAt, next));
    }
    const isDown = service.isServing === false;
    const missed = isDown && clock.stalls && { wait: { fromNs: healedAt, toNs: clock.now() } };
    if (service.isServing && excuse === undefined) yield* awaitMembers(options);
    // This comes after the wait for service, because checks of eventual consistency need a pause after the last write.
    if (!isOver()) yield* resultOf((next) => settle(isDown ? 0 : workload.after.settleMs, next));
    if (!isOver() && checksLiveness) {
      onProgress?.("checking liveness");
      yield* resultOf((next) => options.demandLiveness(next));
    }
    const hasFailed = isDown && (excuse ?? recovery.excuse()) === undefined;
    yield* drainAndCheck(hasFailed ? withoutUnready(options, records) : options, "end", excuse);
    const context = afterFaults(records, healedAt, isOwed && !isDown, options);
    const reads = yield* readLast(options, context, isDown);
    const end: EndOfRun = { healedAt, withinMs: recoveryMs, ...service, ...missed, reads };
    // The line `recovered` already says whether an application serves requests.
    const isKnown = probe !== undefined && (isDown || reads === null);
    if (isOwed && !isOver() && !isKnown) recorder.record(nemesisLine("availability", end));
    if (excuse === undefined && !isDown && !reads?.failed) yield* writeLast(options);
    if (service.isServing) yield* provokeExpiry(options);
  }

  function settle(ms: number, next: () => void): void {
    endSettling = () => {
      endSettling = undefined;
      timer.cancel();
      next();
    };
    const timer = clock.setTimer(ms, endSettling);
  }

  if (nemesis.isHeld)
    nemesis.start(
      probe && {
        hasServedSince: probe.hasServedSince,
        probeMs: probe.probeMs,
        resumesWork: () => resumesWork(options),
      },
    );
  interpreter.start(() => extendLoad(() => new Routines(clock).spawn(afterLoad(), done)));
  const { phases } = workload;
  if (phases !== undefined) endPhases = runWorkloadPhases(options, phases);
  return {
    endLoad: () => (isLoading ? interpreter.stop() : undefined),
    end: () => {
      interpreter.stop();
      endSettling?.();
    },
  };
}

/** A node that never became ready is also gone, once the system has missed its limit for the recovery too. */
function withoutUnready(options: StagesOptions, records: readonly FaultRecord[]): StagesOptions {
  const unready = failedRestarts({ records, exits: [] }).map(({ node }) => node);
  return {
    ...options,
    isGone: (node) => unready.includes(node) || options.isGone?.(node) === true,
  };
}

/** Null if the run has no final reads. */
function* readLast(
  options: StagesOptions,
  context: ReadBackContext,
  isDown: boolean,
): Routine<FinalReadsOutcome | null> {
  const { workload, terms, onProgress, isOver } = options;
  const { interpreter, lostSessions, recorder, recoveryMs } = options.actors;
  if (isOver() || !workload.after.readEveryKey) return null;
  onProgress?.("running the final reads");
  for (const line of lostSessions?.lines() ?? []) recorder.record(line);
  // A system that has already missed the limit gets one more try, not the whole limit again.
  const withinMs = isDown ? Math.min(workload.timeoutMs, recoveryMs) : recoveryMs;
  const plan = { ...context, onProgress, followsProgress: terms.isRealCluster };
  return yield* resultOf<FinalReadsOutcome>((next) =>
    interpreter.runFinalReads(withinMs, next, plan),
  );
}

/** Writes once more to the objects that the faults interrupted, because nothing else may ever need a lock that they left behind. */
function* writeLast(options: StagesOptions): Routine {
  const { interpreter, interrupted, recorder, recoveryMs: withinMs } = options.actors;
  if (interrupted === undefined || options.isOver()) return;
  const targets = interrupted.targets();
  if (targets.length > 0)
    options.onProgress?.("writing to the objects that the faults interrupted");
  const deadline = new Deadline(options.clock, withinMs);
  const endNs = options.clock.now() + 2 * withinMs * 1e6;
  const isOver = (): boolean => options.isOver() || options.clock.now() > endNs;
  const outcome = yield* interpreter.runLastWrites({
    targets,
    isDue: () => deadline.isDue(),
    isOver,
  });
  const excuse = outcome.stuck.length > 0 ? deadline.excuse() : undefined;
  if (!options.isOver())
    recorder.record(nemesisLine("last-write", { ...outcome, withinMs, excuse }));
}

/** Which replicas need not catch up, and whether the faults excuse the others. */
function afterFaults(
  records: readonly FaultRecord[],
  healedAt: number,
  hasRecovered: boolean,
  { isGone = () => false }: StagesOptions,
): ReadBackContext {
  const excuse = hasRecovered
    ? whatIsUnhealed(records)
    : "the system may not have recovered from the faults";
  const effects = records.map(({ effect }) => effect);
  const [retired, damaged] = [marked(effects, "retired"), marked(effects, "damaged")];
  return {
    heal: { healedAt, ...(excuse !== null && { excuse }) },
    isRetired: (node) => retired.includes(node) || (damaged.includes(node) && isGone(node)),
  };
}
