// The warm-up shows that an application passes its checks without faults. A demand is one operation at one entry node. Those that
// are served here must be served again after the faults.
import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import type { SuiteLoad } from "../../../workloads/src/clients/application/suite-load.ts";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import type { Demand, ServedLine } from "../../../workloads/src/clients/run-lines.ts";
import type { ServeEachPlan } from "../../../workloads/src/clients/serve-each.ts";
import { Deadline } from "../../interfaces/utilities/deadline.ts";
import { fitRate } from "../../run/lifecycle/stages/fit-rate.ts";
import type { ServiceProbe, StagesOptions } from "../../run/lifecycle/stages/stages-options.ts";
import { drainAndCheck } from "./drain.ts";
import { proveInferences } from "./prove-inferences.ts";
import { passesWithoutFaults, probeSuite } from "./suite-stages.ts";

const loadMs = 4000;

type WarmUpResult = { readonly line: ServedLine; readonly probe: ServiceProbe | null };

/** Runs an application without faults. Returns how to ask for the same service later, or null if the run must end. */
export function* warmUp(options: StagesOptions): Routine<ServiceProbe | null> {
  const { actors, system, workload, clock, isOver, onProgress, checkWarmUp } = options;
  const { calls } = actors.nemesis;
  onProgress?.("warming up without faults");
  const { line, probe } = yield* actors.suite
    ? trySuite(actors.suite, options)
    : tryClients(options);
  let hasPassed = probe !== null;
  if (hasPassed) {
    // Some pause is always needed, because the load may call back while it is still stopping its groups.
    const { drained = [], invariants = [] } = system.commandChecks ?? {};
    const mustSettle = drained.length === 0 && invariants.length > 0;
    const untilNs = clock.now() + (mustSettle ? workload.after.settleMs * 1e6 : 0);
    do yield* sleep(100);
    while (clock.now() < untilNs && !isOver());
    hasPassed = yield* drainAndCheck(options, "warm-up");
    if (calls) yield* resultOf<void>((done) => calls.record("warm-up", done));
  }
  if (hasPassed && checkWarmUp) hasPassed = yield* resultOf(checkWarmUp);
  hasPassed &&= !isOver();
  actors.recorder.record(nemesisLine("warm-up", { ...line, hasPassed }));
  return hasPassed ? probe : null;
}

function* tryClients(options: StagesOptions): Routine<WarmUpResult> {
  const { actors, clock, isOver } = options;
  const services = Object.values(options.terms.topology.roles ?? {});
  const areReplicas = (one: Demand, other: Demand): boolean =>
    services.some((nodes) => nodes.includes(one.node) && nodes.includes(other.node));
  // With several entry services, an operation may belong to only one of them.
  const isOwed = (demand: Demand, all: readonly Demand[]): boolean => {
    const served = all.filter(({ f, isServed }) => isServed && f === demand.f);
    return !demand.error || served.length === 0 || served.some((one) => areReplicas(one, demand));
  };
  let startNs = clock.now();
  const { served, ...line } = yield* untilServed(options, (demand, all) => {
    // Until its first success, the application may still be starting.
    if (!all.some(({ isServed }) => isServed)) startNs = clock.now();
    return isOwed(demand, all);
  });
  const probeMs = (clock.now() - startNs) / 1e6;
  if (line.unserved.length > 0 || isOver()) return { line, probe: null };
  yield* proveInferences(options, served);
  if (options.terms.fitsRate) yield* fitRate(options);
  yield* observingCalls(options, function* () {
    const timer = clock.setTimer(loadMs, actors.interpreter.stop);
    if (!isOver()) yield* resultOf<void>(actors.interpreter.warmUp);
    timer.cancel();
  });
  return { line, probe: { ...probeService(options, served), probeMs } };
}

function* trySuite(suite: SuiteLoad, options: StagesOptions): Routine<WarmUpResult> {
  const hasPassed = yield* observingCalls(options, () => passesWithoutFaults(suite, options));
  const line = { withinMs: options.actors.recoveryMs, unserved: [] };
  return { line, probe: hasPassed ? probeSuite(suite, options) : null };
}

/** Learns the call graph from a load. */
function* observingCalls<Result>(
  { actors }: StagesOptions,
  load: () => Routine<Result>,
): Routine<Result> {
  const { calls } = actors.nemesis;
  if (calls) yield* resultOf<void>((done) => calls.beginWarmUp(done));
  const result = yield* load();
  if (calls) yield* resultOf<void>((done) => calls.measure(done));
  return result;
}

/** The load alone could take long to send a rare operation to every replica. */
function probeService(options: StagesOptions, served: readonly Demand[]): ServiceProbe {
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
    recover: (unhealed) => recover(options, served, unhealed),
  };
}

function isAmong(demands: readonly Demand[], { f, node }: Demand): boolean {
  return demands.some((one) => one.f === f && one.node === node);
}

function* recover(
  options: StagesOptions,
  served: readonly Demand[],
  unhealed: string | undefined,
): Routine<boolean> {
  const {
    withinMs,
    unserved,
    excuse = unhealed,
  } = yield* untilServed(options, (demand) => isAmong(served, demand));
  const { hasFixedAccounts } = options.system;
  const line: ServedLine = {
    withinMs,
    unserved,
    excuse,
    hasFixedAccounts,
    hasAccessErrors: hasFixedAccounts,
  };
  if (!options.isOver()) options.actors.recorder.record(nemesisLine("recovered", line));
  return unserved.length === 0;
}

function* untilServed(
  options: StagesOptions,
  isWanted: ServeEachPlan["isOwed"],
): Routine<ServedLine & { served: Demand[] }> {
  const { interpreter, nemesis, recoveryMs: withinMs } = options.actors;
  const deadline = new Deadline(options.clock, withinMs);
  const isOwed: typeof isWanted = (one, all) => !options.isOver() && isWanted(one, all);
  // For a node that is gone, the limit counts from the last heal. The `recovery` check needs failed requests for that long.
  const hasFailed = ({ node, error }: Demand): boolean =>
    error !== undefined &&
    options.isGone?.(node) === true &&
    options.clock.now() > nemesis.healedNs() + (withinMs + options.workload.timeoutMs) * 1e6;
  const isAwaited: typeof isWanted = (one, all) =>
    isOwed(one, all) && !all.some((other) => other.node === one.node && hasFailed(other));
  const all = yield* resultOf<readonly Demand[]>((onEnd) =>
    interpreter.serveEach({ isDue: () => deadline.isDue(), isOwed: isAwaited, onEnd }),
  );
  const unserved = all.filter((one) => !one.isServed && isOwed(one, all));
  const excuse = unserved.some((one) => isAwaited(one, all)) ? deadline.excuse() : undefined;
  return { withinMs, unserved, excuse, served: all.filter(({ isServed }) => isServed) };
}
