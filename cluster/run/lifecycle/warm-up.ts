import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import { nemesisLine } from "../../../workloads/clients/recorder.ts";
import type { Demand } from "../../../workloads/clients/serve-each.ts";
import { topologyOf } from "../planning/node-names.ts";
import type { PhasesOptions } from "./phases-options.ts";

/** The value of the history line `warm-up`. The workload's `duration` and the times of its schedule count from this line. */
type WarmUpLine = { readonly withinMs: number; readonly unserved: readonly Demand[] };

const loadMs = 4000;

/** Runs an application without faults. Returns what it served, or null if the run must end. */
export function* warmUp(options: PhasesOptions): Routine<readonly Demand[] | null> {
  const { actors, clock, isOver, onProgress } = options;
  const {
    interpreter,
    recorder,
    nemesis: { calls },
    recoveryMs: withinMs,
  } = actors;
  const services = Object.values(topologyOf(options).roles ?? {});
  const areReplicas = (one: Demand, other: Demand): boolean =>
    services.some((nodes) => nodes.includes(one.node) && nodes.includes(other.node));
  // With several entry services, an operation may belong to only one of them.
  const isOwed = (demand: Demand, all: readonly Demand[]): boolean => {
    const served = all.filter(({ f, isServed }) => isServed && f === demand.f);
    return !demand.error || served.length === 0 || served.some((one) => areReplicas(one, demand));
  };

  onProgress?.("warming up without faults");
  const demands = yield* resultOf<readonly Demand[]>((onEnd) =>
    interpreter.serveEach({ withinMs, isOwed, onEnd }),
  );
  const unserved = demands.filter((one) => !one.isServed && isOwed(one, demands));
  if (unserved.length === 0 && !isOver()) {
    if (calls) yield* resultOf<void>((done) => calls.beginWarmUp(done));
    const timer = clock.setTimer(loadMs, interpreter.stop);
    if (!isOver()) yield* resultOf<void>(interpreter.warmUp);
    timer.cancel();
    if (calls) yield* resultOf<void>((done) => calls.endWarmUp(done));
    // The load may call back while it is still stopping its groups.
    yield* sleep(0);
  }
  if (isOver()) return null;
  recorder.record(nemesisLine("warm-up", { withinMs, unserved } satisfies WarmUpLine));
  return unserved.length === 0 ? demands.filter(({ isServed }) => isServed) : null;
}
