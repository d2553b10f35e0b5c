import { type Routine, resultOf, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { describeFittedRate } from "../../../../reports/wording/fitted-rate.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { RateLine } from "../../../../workloads/src/clients/run-lines.ts";
import { loadLimitMs } from "../../../../workloads/src/workload.ts";
import type { Burst } from "./burst-meter.ts";
import { watchCatchUp } from "./pending-work.ts";
import type { StagesOptions } from "./stages-options.ts";

// The load runs in bursts that double in size, so that the first ones leave a slow system only a small backlog. A fixed delay,
// such as a job's timer, takes the same time after each burst. Only a lack of throughput takes longer after a larger one.

const firstBurst = 20;
/** In smaller bursts, a closed loop may be slow only because its clients and the system are cold. */
const warmBurst = 160;
const burstMsMax = 2000;
/** A shorter burst says too little about what the system sustains. */
const burstMsMin = 400;
/** No burst starts after this time. */
const measureMsMax = 10_000;
/** A backlog counts if it lasts this much longer than the previous one, and shrinks in steps. A periodic batch has one step. */
const swamped = { longerMs: 500, steps: 3 };
/** The rest of the capacity lets the system catch up after a fault. */
const shareOfCapacity = 0.5;
/** The requests per second that a slow store needs for status probes, and for those that timed out during a fault. */
const spareMin = 4;
/** At a lower rate, a short fault could meet no request. */
const rateMin = 5;
/** A sequential schedule repeats for at least this long if the run lacks writes. */
const scheduleMsMin = 90_000;

type Timed = Burst & { readonly ms: number };
type Bottleneck = NonNullable<RateLine["bottleneck"]>;

/** Lowers the rate of the load if the system cannot follow it, and records the decision. Call it before the first fault. */
export function* fitRate(options: StagesOptions): Routine {
  const { actors, workload, terms, isOver, onProgress } = options;
  const bursts: Timed[] = [];
  const bottleneck =
    (yield* findBacklog(options, bursts)) ?? (yield* findQueueing(options, bursts.at(-1)));
  if (isOver()) return;
  const total = (name: keyof Timed): number => bursts.reduce((sum, one) => sum + one[name], 0);
  // The faults may block writes for half of the time.
  const seconds = Math.min(loadLimitMs(workload), scheduleMsMin) / 2000;
  const operationsPerWrite = total("served") / Math.max(1, total("writes"));
  const floor = Math.ceil((terms.writesMin * operationsPerWrite) / seconds);
  const wanted = Math.floor(shareOfCapacity * (bottleneck?.perSecond ?? Infinity));
  // A backlog can be waited for, but requests that time out would pile up and look like an outage.
  const ceiling =
    bottleneck?.of === "requests" ? Math.max(1, wanted, bottleneck.perSecond - spareMin) : Infinity;
  const perSecond = Math.min(Math.max(wanted, floor, rateMin), ceiling);
  const offered = workload.ratePerSecond ?? Infinity;
  const line = { ...(perSecond < offered && { perSecond }), ...(bottleneck && { bottleneck }) };
  actors.interpreter.setRate(line.perSecond);
  actors.recorder.record(nemesisLine("rate", line));
  onProgress?.(`rate: ${describeFittedRate(line)}`);
}

/** Measures the workers and the replicas, if the run can see their backlog. Adds each burst to `bursts`. */
function* findBacklog(options: StagesOptions, bursts: Timed[]): Routine<Bottleneck | undefined> {
  const { actors, clock, system, workload, isOver } = options;
  const endNs = clock.now() + measureMsMax * 1e6;
  const mayLag =
    actors.lookups ?? actors.effects ?? actors.replicas ?? system.commandChecks?.drained[0];
  let previousMs = 0;
  for (let size = firstBurst; clock.now() < endNs && !isOver(); size *= 2) {
    const burst = yield* runBurst(options, size);
    bursts.push(burst);
    if (mayLag === undefined) break;
    const { ms, steps, end, of } = yield* watchCatchUp(options);
    const longerMs = ms - previousMs;
    const hasGrown = size > firstBurst && longerMs >= swamped.longerMs;
    if ((hasGrown || end === "late") && steps >= swamped.steps)
      return { of, perSecond: Math.round((1000 * burst.served) / (burst.ms + ms)) };
    // A backlog that never moves may be a bug, which the full load should meet.
    if (end === "idle" && steps === 0) break;
    const isFullSpeed = workload.ratePerSecond !== undefined || size >= warmBurst;
    const follows = isFullSpeed && burst.ms >= burstMsMin && longerMs <= burst.ms / 8;
    if (follows || burst.ms >= burstMsMax) break;
    previousMs = ms;
  }
  return undefined;
}

/**
 * Slow responses are a bottleneck only if requests wait for each other. A light load is then served faster, and the full load is
 * slow again afterwards, which rules out a cold start.
 */
function* findQueueing(options: StagesOptions, last?: Timed): Routine<Bottleneck | undefined> {
  const { actors, workload, terms } = options;
  // With slower responses, all clients are busy, and a journey's steps queue behind them.
  const busyMs = terms.topology.application
    ? (1000 * workload.clientsMax) / (workload.ratePerSecond ?? 0)
    : Infinity;
  const slowMs = Math.min(workload.timeoutMs / 4, busyMs);
  if (last === undefined || last.responseMs <= slowMs) return undefined;
  // The system may still be working on the requests that timed out.
  const workOff = ({ sent, served }: Burst): Routine =>
    sleep(Math.min(measureMsMax / 2, (1000 * (sent - served)) / Math.max(1, last.perSecond)));
  yield* workOff(last);
  actors.interpreter.setRate(Math.min(rateMin, Math.max(1, shareOfCapacity * last.perSecond)));
  // Journeys often begin with their cheapest steps, so an application's first burst may be too fast.
  const first = terms.topology.application ? undefined : last;
  // At a low or unknown capacity, even a few requests may wait for each other.
  const light = yield* runBurst(options, first && first.perSecond >= 2 ? rateMin : 1);
  actors.interpreter.setRate(undefined);
  const isFasterThan = ({ responseMs }: Burst): boolean =>
    light.served > 0 && responseMs > Math.max(slowMs, 2 * light.responseMs);
  if (first && !isFasterThan(first)) return undefined;
  const full = yield* runBurst(options, firstBurst);
  yield* workOff(full);
  // Threads that share a processor time out together, although each request is served on its own.
  const alone = full.served < full.sent / 2 ? Math.min(rateMin, 1000 / light.responseMs) : 0;
  const perSecond = Math.round(Math.max(first?.perSecond ?? 0, full.perSecond, alone));
  return isFasterThan(full) ? { of: "requests", perSecond } : undefined;
}

/** Runs the load for this many operations, and returns when none is in flight. */
function* runBurst({ actors, clock, isOver }: StagesOptions, size: number): Routine<Timed> {
  const { interpreter, meter } = actors;
  const startNs = clock.now();
  const passedMs = (): number => (clock.now() - startNs) / 1e6;
  const stopIfDue = (): void => {
    // At a low rate, the first operation may be due late.
    const limitMs = meter.sent === 0 ? measureMsMax : burstMsMax;
    if (meter.sent >= size || passedMs() >= limitMs || isOver()) interpreter.stop();
    else clock.setTimer(2, stopIfDue);
  };
  meter.start();
  clock.setTimer(0, stopIfDue);
  yield* resultOf(interpreter.warmUp);
  // The load may call back while it is still stopping its groups.
  yield* sleep(0);
  return { ...meter.stop(), ms: passedMs() };
}
