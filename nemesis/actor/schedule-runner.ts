import type { Timer } from "../../cluster/interfaces/node-env.ts";
import type { Fault, Instance } from "../fault.ts";
import type { SimulatorTiming } from "../plan/nemesis-spec.ts";
import { isPlanned, planFaults } from "../plan/plan-faults.ts";
import type { PlannedFault } from "../plan/planned-fault.ts";
import { RetryPlanner } from "../plan/retry-planner.ts";
import { viewCluster } from "../probes/view-cluster.ts";
import type { Draw } from "./admission.ts";
import { EntryRunner } from "./entry-runner.ts";
import { replaySteps } from "./exact-replay.ts";
import { againMs, atMoment } from "./fault-run.ts";
import type { Scope } from "./scope.ts";
import { SequenceRunner } from "./sequence-runner.ts";
import { StepsRunner } from "./steps-runner.ts";

/** The minimum time to search for a target, even if the fault's window is shorter. */
const patienceMs = 1000;
/** How long before a scripted injection its baseline probe starts. */
const baselineAheadMs = 1000;

type Runner = { stop(): void };

/** Starts the planned faults of one schedule at their times, and the runners of its other faults. */
export class ScheduleRunner {
  readonly scope: Scope;
  readonly #retries: RetryPlanner;
  /** The timers of planned faults that have not begun. */
  readonly #timers = new Set<Timer>();
  readonly #runners: Runner[];
  /** The fault types of the entries that have had no turn, by their parameters. */
  readonly #untried = new Map<Draw["parameters"], string>();
  #isStopping = false;

  constructor(scope: Scope, endLoad: () => void) {
    const { options, injector } = scope;
    const { spec, durationMs } = options;
    this.scope = scope;
    this.#retries = new RetryPlanner(injector.ids, durationMs - spec.quiet.lastMs);
    for (const planned of planFaults({ ...options, ids: injector.ids })) {
      if (planned.what.kind === "draw") this.#untried.set(planned.what.parameters, planned.fault);
      const attempt = (): void => this.#attempt(planned);
      const queue = (): void => this.#later(0, attempt);
      const timing = this.#timingOf(planned);
      const aheadMs = planned.what.kind === "play" ? baselineAheadMs : 0;
      if (timing === undefined) this.#later(Math.max(0, planned.fromMs - aheadMs), attempt);
      else this.#at(planned.fromMs - timing.aheadNs / 1e6, timing.queued ? queue : attempt);
    }
    if (spec.endMs !== undefined && !Number.isFinite(durationMs)) this.#at(spec.endMs, endLoad);
    const runner = this.#runSteps() ?? this.#runSequence(endLoad) ?? this.#replaySteps();
    this.#runners = runner === null ? this.#runEntries() : [runner];
  }

  get isFinished(): boolean {
    return this.#isStopping && this.scope.active.isEmpty;
  }

  /** Starts no more faults, and heals the active ones. Idempotent. */
  stop(): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    for (const fault of this.#untried.values()) this.scope.cutShort.add(fault);
    for (const runner of this.#runners) runner.stop();
    this.scope.active.endAll();
  }

  #timingOf({ what }: PlannedFault): SimulatorTiming | undefined {
    const timing = what.kind === "play" ? what.timing : undefined;
    return timing?.seed === this.scope.options.simulated?.seed ? timing : undefined;
  }

  #runEntries(): Runner[] {
    const { spec, rng } = this.scope.options;
    return spec.faults.flatMap((entry, at) => {
      if (isPlanned(entry)) return [];
      const runner = new EntryRunner(this.scope, entry, rng.fork(`entry-${at}`));
      runner.start();
      return runner;
    });
  }

  #runSteps(): Runner | null {
    const { spec, rng } = this.scope.options;
    if (spec.steps === undefined) return null;
    const runner = new StepsRunner(this.scope, spec.steps, rng.fork("steps"));
    runner.start();
    return runner;
  }

  #replaySteps(): Runner | null {
    const { clock, simulated, spec } = this.scope.options;
    if (spec.script === undefined || simulated === undefined) return null;
    const { startedNs, started } = this.scope.injector;
    return replaySteps({ seed: simulated.seed, startedNs, started, script: spec.script, clock });
  }

  #runSequence(onEnd: () => void): Runner | null {
    const { spec, sequence, rng } = this.scope.options;
    if (spec.sequential !== true || sequence === undefined) return null;
    const runner = new SequenceRunner({
      ...this.scope.options,
      ...sequence,
      nodes: this.scope.known.nodes,
      scope: this.scope,
      rng: rng.fork("sequence"),
      onEnd,
    });
    runner.start();
    return runner;
  }

  /** Starts a scripted fault, or chooses targets for a random fault that is now due. */
  #attempt(planned: PlannedFault): void {
    const fault = this.scope.injector.faultCalled(planned.fault);
    const { what } = planned;
    if (what.kind === "draw") {
      this.#draw(planned, fault, what);
      return;
    }
    const instance = this.scope.admission.complete(fault, what.instance);
    if (typeof instance !== "string") this.#begin(planned, fault, instance);
    else this.#skip(planned, instance);
  }

  /** Searches for targets repeatedly until it finds some or the window ends. */
  #draw(planned: PlannedFault, fault: Fault, what: Draw): void {
    const { known, options, admission } = this.scope;
    viewCluster(known, options, (view) => {
      if (this.#isStopping) return;
      this.#untried.delete(what.parameters);
      const instance = admission.resolve(fault, view, what);
      const endsMs = Math.max(planned.untilMs, planned.fromMs + patienceMs);
      if (typeof instance !== "string") this.#begin(planned, fault, instance);
      else if (this.#nowMs() + againMs < endsMs) this.#later(againMs, () => this.#attempt(planned));
      else {
        this.#skip(planned, instance);
        this.#retry(planned);
      }
    });
  }

  #skip({ id, fault }: PlannedFault, reason: string): void {
    this.scope.injector.emit("skip", { id, fault, reason });
  }

  #begin(planned: PlannedFault, fault: Fault, instance: Instance): void {
    const { id, what, fromMs, untilMs } = planned;
    const timing = this.#timingOf(planned);
    const start = timing?.start ?? (what.kind === "play" ? "time" : "probe");
    const atNs = start === "step" ? "told" : what.kind === "play" ? this.scope.nsAt(fromMs) : null;
    const untilNs = this.scope.nsAt(timing?.heal === "step" ? Number.POSITIVE_INFINITY : untilMs);
    const { draws, unreserved, direct } = timing ?? {};
    const how = { start, atNs, untilNs, draws, unreserved, direct } as const;
    this.scope.begin({ id, fault, instance, ...how }, (run) => {
      if (run.isEffective) this.#retries.tookEffect(run.fault);
      else this.#retry(planned);
    });
  }

  #retry(failed: PlannedFault): void {
    if (this.#isStopping) return;
    const planned = this.#retries.planRetry(failed, this.#nowMs() + againMs);
    if (planned !== null) this.#later(againMs, () => this.#attempt(planned));
  }

  #later(delayMs: number, call: () => void): void {
    const timer = this.scope.options.clock.setTimer(delayMs, () => {
      this.#timers.delete(timer);
      call();
    });
    this.#timers.add(timer);
  }

  /** As `#later`, to the nanosecond. `atMs` counts from the start of the schedule. */
  #at(atMs: number, call: () => void): void {
    this.#timers.add(atMoment(this.scope.options.clock, this.scope.nsAt(atMs), call));
  }

  /** Measured from the start of the schedule. */
  #nowMs(): number {
    return (this.scope.options.clock.now() - this.scope.startedNs) / 1e6;
  }
}
