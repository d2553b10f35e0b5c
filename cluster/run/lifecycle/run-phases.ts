import { type Routine, Interpreter as Routines } from "../../../nemesis/actor/interpreter.ts";
import type { FaultRecord } from "../../../nemesis/verdict/fault-records.ts";
import type { FinalReadsOutcome } from "../../../workloads/clients/final-reads.ts";
import type { ReadBackContext } from "../../../workloads/clients/read-back.ts";
import { nemesisLine } from "../../../workloads/clients/recorder.ts";
import type { Timer } from "../../interfaces/node-env.ts";
import { topologyOf } from "../planning/node-names.ts";
import { type EndOfRun, owesService, whatIsUnhealed } from "../verdict/availability.ts";
import { withTimestamps } from "./clients-and-nemesis.ts";
import type { PhasesOptions } from "./phases-options.ts";
import { runLoadPhases } from "./run-load-phases.ts";
import { warmUp } from "./warm-up.ts";

export type Phases = {
  /** Call once `isOver` is true. No new operation starts, and those in flight end. */
  end(): void;
  /** Ends the load if it is still running. The later phases run as usual. */
  endLoad(): void;
};

/**
 * The phases of a run, in order: load under faults, heal, wait for service, settle, liveness (if checked), final reads. Calls
 * `done` once, when nothing is in flight. The caller closes the actors.
 */
export function runPhases(given: PhasesOptions, done: () => void): Phases {
  const { actors, clock } = given;
  const options = {
    ...given,
    isOver: () => given.isOver() || actors.failure.error !== null,
    onProgress: given.onProgress && withTimestamps(clock, given.onProgress),
  };
  if (topologyOf(options).application === undefined) return runFromLoad(options, done);
  let current: Phases = { end: actors.interpreter.stop, endLoad: () => undefined };

  function* run(): Routine {
    if ((yield* warmUp(options)) === null) return done();
    actors.nemesis.start();
    const { calls } = actors.nemesis;
    current = runFromLoad(options, () => (calls ? calls.finish(done) : done()));
  }
  new Routines(clock).spawn(run());
  return { end: () => current.end(), endLoad: () => current.endLoad() };
}

function runFromLoad(options: PhasesOptions, done: () => void): Phases {
  const { actors, workload, clock, isOver, onProgress, extendLoad = (next) => next() } = options;
  const { interpreter, nemesis, recorder, recoveryMs } = actors;
  const checksLiveness = workload.check.some(({ checker }) => checker === "liveness");
  let settling: Timer | null = null;
  let isLoading = true;
  let endPhases: (() => void) | undefined;
  let healedAt = 0;
  let isOwed = false;
  let service: Service = { isServing: null };

  function heal(): void {
    isLoading = false;
    options.onLoadEnd?.();
    endPhases?.();
    onProgress?.("healing all faults");
    nemesis.stop(awaitService);
  }

  /** This comes before the settling time, because checks of eventual consistency need a pause after the last write. */
  function awaitService(): void {
    actors.events.stop();
    const records = nemesis.records();
    healedAt = Math.round(clock.now());
    isOwed = owesService(options, records);
    // One write satisfies the `liveness` check, which says nothing about the other shards.
    if (isOver() || !isOwed || (checksLiveness && !actors.leadership.isDivided)) {
      settle();
      return;
    }
    onProgress?.("waiting until the system serves requests");
    untilServed(options, healedAt, (outcome) => {
      service = outcome;
      settle();
    });
  }

  function settle(): void {
    if (isOver()) done();
    else
      settling = clock.setTimer(
        service.isServing === false ? 0 : workload.after.settleMs,
        afterSettling,
      );
  }

  function afterSettling(): void {
    settling = null;
    if (isOver()) done();
    else if (!checksLiveness) readEveryKey();
    else {
      onProgress?.("checking liveness");
      options.demandLiveness(readEveryKey);
    }
  }

  function readEveryKey(): void {
    if (isOver() || !workload.after.readEveryKey) {
      finish(null);
      return;
    }
    onProgress?.("running the final reads");
    // A system that has already missed the limit gets one more try, not the whole limit again.
    const withinMs =
      service.isServing === false ? Math.min(workload.timeoutMs, recoveryMs) : recoveryMs;
    const context = afterFaults(nemesis.records(), healedAt, isOwed && service.isServing !== false);
    interpreter.runFinalReads(withinMs, finish, { ...context, onProgress });
  }

  function finish(reads: FinalReadsOutcome | null): void {
    const end: EndOfRun = { healedAt, withinMs: recoveryMs, ...service, reads };
    if (isOwed && !isOver()) recorder.record(nemesisLine("availability", end));
    done();
  }

  interpreter.start(() => extendLoad(heal));
  const { phases } = workload;
  if (phases !== undefined) endPhases = runLoadPhases({ actors, phases, clock, onProgress });
  return {
    endLoad: () => {
      if (isLoading) interpreter.stop();
    },
    end: () => {
      interpreter.stop();
      if (settling === null) return;
      settling.cancel();
      afterSettling();
    },
  };
}

type Service = Pick<EndOfRun, "isServing" | "unwritten">;

/** Continues the load until the system, and each shard whose writes were failing, has served a write. */
function untilServed(
  { actors, clock, isOver }: PhasesOptions,
  healedAt: number,
  done: (service: Service) => void,
): void {
  const { interpreter, nemesis, outages, recoveryMs } = actors;

  function awaitShards(): void {
    const waiting = outages.unwrittenSince(healedAt);
    const failedAfter = (ms: number) => waiting.find(({ toNs }) => toNs >= healedAt + ms * 1e6);
    const stuck = failedAfter(recoveryMs);
    // A rarely used shard may have recovered unnoticed, so its first request after the limit decides.
    const limitMs = recoveryMs * (failedAfter(recoveryMs / 2) ? 1.5 : 1);
    const withinMs = limitMs - (clock.now() - healedAt) / 1e6;
    if (stuck === undefined && waiting.length > 0 && withinMs > 0 && !isOver())
      interpreter.runUntilServed({ sinceNs: clock.now() + 1, withinMs }, awaitShards);
    else if (stuck === undefined) done({ isServing: true });
    else
      done({
        isServing: false,
        unwritten: { shard: stuck.shard, last: stuck.last?.request.index },
      });
  }
  interpreter.runUntilServed({ sinceNs: nemesis.healedNs(), withinMs: recoveryMs }, (isServing) =>
    isServing ? awaitShards() : done({ isServing }),
  );
}

/** Which replicas need not catch up, and whether the faults excuse the others. */
function afterFaults(
  records: readonly FaultRecord[],
  healedAt: number,
  hasRecovered: boolean,
): ReadBackContext {
  const excuse = hasRecovered
    ? whatIsUnhealed(records)
    : "the system may not have recovered from the faults";
  const retired = records.flatMap(({ effect }) => effect.retired ?? []);
  return { heal: { healedAt, ...(excuse !== null && { excuse }) }, retired };
}
