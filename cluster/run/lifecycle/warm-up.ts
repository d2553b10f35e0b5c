import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../workloads/clients/recorder.ts";
import type { Demand, ServedLine } from "../../../workloads/clients/run-lines.ts";
import type { ServeEachPlan } from "../../../workloads/clients/serve-each.ts";
import { stallExcuse, startDeadline } from "./deadline.ts";
import { drainAndCheck } from "./drain.ts";
import { fitRate } from "./fit-rate.ts";
import { proveInferences } from "./prove-inferences.ts";
import type { StagesOptions } from "./stages-options.ts";

const loadMs = 4000;

/** Runs an application without faults. Returns what it served, or null if the run must end. */
export function* warmUp(options: StagesOptions): Routine<readonly Demand[] | null> {
  const { actors, subject, workload, clock, isOver, onProgress, checkWarmUp } = options;
  const { interpreter, recorder } = actors;
  const { calls } = actors.nemesis;
  const services = Object.values(options.terms.topology.roles ?? {});
  const areReplicas = (one: Demand, other: Demand): boolean =>
    services.some((nodes) => nodes.includes(one.node) && nodes.includes(other.node));
  // With several entry services, an operation may belong to only one of them.
  const isOwed = (demand: Demand, all: readonly Demand[]): boolean => {
    const served = all.filter(({ f, isServed }) => isServed && f === demand.f);
    return !demand.error || served.length === 0 || served.some((one) => areReplicas(one, demand));
  };

  onProgress?.("warming up without faults");
  const { served, ...line } = yield* untilServed(options, isOwed);
  let hasPassed = line.unserved.length === 0 && !isOver();
  if (hasPassed) {
    yield* proveInferences(options, served);
    if (options.terms.fitsRate) yield* fitRate(options);
    if (calls) yield* resultOf<void>((done) => calls.beginWarmUp(done));
    const timer = clock.setTimer(loadMs, interpreter.stop);
    if (!isOver()) yield* resultOf<void>(interpreter.warmUp);
    timer.cancel();
    if (calls) yield* resultOf<void>((done) => calls.measure(done));
    // Some pause is always needed, because the load may call back while it is still stopping its groups.
    const { drained = [], invariants = [] } = subject.commandChecks ?? {};
    const mustSettle = drained.length === 0 && invariants.length > 0;
    const untilNs = clock.now() + (mustSettle ? workload.after.settleMs * 1e6 : 0);
    do yield* sleep(100);
    while (clock.now() < untilNs && !isOver());
    hasPassed = yield* drainAndCheck(options, "warm-up");
    if (calls) yield* resultOf<void>((done) => calls.record("warm-up", done));
  }
  if (hasPassed && checkWarmUp) hasPassed = yield* resultOf(checkWarmUp);
  hasPassed &&= !isOver();
  recorder.record(nemesisLine("warm-up", { ...line, hasPassed }));
  return hasPassed ? served : null;
}

export type ServiceProbe = {
  /** Whether each entry node has served each of its operations since then. If not, it starts sending them. */
  hasServedSince(sinceNs: number): boolean;
  /** Returns when nothing is in flight. */
  stop(): Routine;
};

/** For use between faults. The load alone could take long to send a rare operation to every replica. */
export function probeService(options: StagesOptions, served: readonly Demand[]): ServiceProbe {
  let servedNs = Number.NEGATIVE_INFINITY;
  let isSending = false;
  let isStopped = false;
  return {
    hasServedSince(sinceNs) {
      if (servedNs >= sinceNs || isSending) return servedNs >= sinceNs;
      isSending = true;
      options.actors.interpreter.serveEach({
        isDue: () => false,
        isOwed: (demand) => !isStopped && isAmong(served, demand),
        onEnd: () => {
          isSending = false;
          servedNs = sinceNs;
        },
      });
      return false;
    },
    *stop() {
      isStopped = true;
      while (isSending) yield* sleep(100);
    },
  };
}

function isAmong(demands: readonly Demand[], { f, node }: Demand): boolean {
  return demands.some((one) => one.f === f && one.node === node);
}

/** After the last heal: whether the application serves everything again that it `served` in the warm-up. */
export function* recover(
  options: StagesOptions,
  served: readonly Demand[],
  unhealed: string | undefined,
): Routine<boolean> {
  const {
    withinMs,
    unserved,
    excuse = unhealed,
  } = yield* untilServed(options, (demand) => isAmong(served, demand));
  const line: ServedLine = { withinMs, unserved, excuse };
  if (!options.isOver()) options.actors.recorder.record(nemesisLine("recovered", line));
  return unserved.length === 0;
}

function* untilServed(
  options: StagesOptions,
  isWanted: ServeEachPlan["isOwed"],
): Routine<ServedLine & { served: Demand[] }> {
  const { interpreter, recoveryMs: withinMs } = options.actors;
  const deadline = startDeadline(options, withinMs);
  const isOwed: typeof isWanted = (one, all) => !options.isOver() && isWanted(one, all);
  const all = yield* resultOf<readonly Demand[]>((onEnd) =>
    interpreter.serveEach({ ...deadline, isOwed, onEnd }),
  );
  const unserved = all.filter((one) => !one.isServed && isOwed(one, all));
  const excuse = unserved.length === 0 ? undefined : stallExcuse(deadline);
  return { withinMs, unserved, excuse, served: all.filter(({ isServed }) => isServed) };
}
