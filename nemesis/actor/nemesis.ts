import type { NodeName, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import { createAdmin } from "../admin/admin.ts";
import type { Effect } from "../effect.ts";
import type { Fault, Instance, Observation } from "../fault.ts";
import { formatSchedule } from "../plan/format-schedule.ts";
import type { NemesisSpec, SimulatorTiming } from "../plan/nemesis-spec.ts";
import { planFaults } from "../plan/plan-faults.ts";
import type { PlannedFault } from "../plan/planned-fault.ts";
import { RetryPlanner } from "../plan/retry-planner.ts";
import { withoutLeader } from "../plan/sequence.ts";
import { varySchedule } from "../plan/vary-schedule.ts";
import { findLeader, type Known, viewCluster, wholeView } from "../probes/view-cluster.ts";
import { hasConnectedMajority } from "../verdict/connected-majority.ts";
import { type FaultRecord, faultRecords, type NemesisLine } from "../verdict/fault-records.ts";
import { ActiveFaults } from "./active-faults.ts";
import { Admission, type Draw } from "./admission.ts";
import { finished, recordedScript, replaySteps, type Started } from "./exact-replay.ts";
import { againMs, atMoment, FaultRun } from "./fault-run.ts";
import type { NemesisOptions } from "./nemesis-options.ts";
import { progressText } from "./progress-text.ts";
import { SequenceRunner } from "./sequence-runner.ts";
import { createSharedControl, type SharedControl } from "./shared-control.ts";
import { type Asked, StepsRunner } from "./steps-runner.ts";

/** The minimum time to search for a target, even if the fault's window is shorter. */
const patienceMs = 1000;
/** How long before a scripted injection its baseline probe starts. */
const baselineAheadMs = 1000;
const startOf = { draw: "probe", turn: "probe", play: "time", told: "step" } as const;

export type Nemesis = {
  /**
   * Starts no more faults and heals the active ones. Calls `done` when every effect is confirmed gone or has outlived its heal
   * (`healed: false` in its record). Idempotent: every caller is called back.
   */
  stop(done: () => void): void;
  /** Starts the faults of a phase, if it has any. `durationMs` is its longest duration. */
  enterPhase(name: string, durationMs: number): void;
  /** Starts no more faults of the current phase and heals its active ones. Then calls `done`, possibly synchronously. */
  leavePhase(done: () => void): void;
  /** Stops retrying failed heals. Call it when the nodes have become unreachable. */
  giveUpHealing(): void;
  /** Whether a fault is waiting for client traffic as evidence. Whitewater's status requests would be mistaken for it. */
  needsQuiet(): boolean;
  /** When the last fault was healed, in nanoseconds of the clock. */
  healedNs(): number;
  /** The faults so far, with times in nanoseconds since the nemesis started. */
  records(): FaultRecord[];
  /** The faults so far, as the text of `schedule.yaml`. */
  schedule(): string;
};

/** Starts the actor that runs a fault schedule against a booted cluster. */
export function startNemesis(options: NemesisOptions): Nemesis {
  return new Actor(options);
}

class Actor implements Nemesis {
  readonly #options: NemesisOptions;
  readonly #spec: NemesisSpec;
  readonly #known: Known & { readonly voters: readonly NodeName[] };
  readonly #startedNs: number;
  readonly #sharedControl: SharedControl;
  readonly #active = new ActiveFaults();
  readonly #admission: Admission;
  readonly #retries: RetryPlanner;
  readonly #lines: (NemesisLine & { readonly time: number })[] = [];
  /** The timers of planned faults that have not begun. */
  readonly #timers = new Set<Timer>();
  /** The callbacks to run when everything is healed. */
  readonly #stopped: (() => void)[] = [];
  /** Runs a step-by-step script or a sequential schedule. */
  readonly #runner: { stop(): void } | null;
  readonly #started = new Map<string, Started>();
  /** When the schedule ended the load. */
  #endMs: number | undefined;
  #healedNs = 0;
  #isStopping = false;
  #isGivenUp = false;
  #hasMajority = true;

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.#spec = varySchedule(options.spec, options.rng.fork("swarm"));
    this.#known = {
      nodes: options.control.nodes,
      voters: options.voters ?? options.control.nodes,
      atlas: this.#spec.atlas ?? "within",
      hasRealDisks: options.control.probeDisk !== undefined,
      effects: () => this.#active.effects(),
    };
    this.#admission = new Admission({ ...options, spec: this.#spec }, this.#known, this.#active);
    this.#startedNs = options.clock.now();
    this.#sharedControl = createSharedControl(options.control);
    const plan = planFaults({ ...options, spec: this.#spec });
    this.#retries = new RetryPlanner(plan, options.durationMs - this.#spec.quiet.lastMs);
    for (const planned of plan) {
      const attempt = (): void => this.#attempt(planned);
      const queue = (): void => this.#later(0, attempt);
      const timing = this.#timingOf(planned);
      const aheadMs = planned.what.kind === "play" ? baselineAheadMs : 0;
      if (timing === undefined) this.#later(Math.max(0, planned.fromMs - aheadMs), attempt);
      else this.#at(planned.fromMs - timing.aheadNs / 1e6, timing.queued ? queue : attempt);
    }
    const { endMs } = this.#spec;
    if (endMs !== undefined && !Number.isFinite(options.durationMs)) this.#at(endMs, this.#endLoad);
    this.#runner = this.#runSteps() ?? this.#runSequence() ?? this.#replaySteps();
  }

  stop(done: () => void): void {
    this.#isStopping = true;
    this.#stopped.push(done);
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#runner?.stop();
    this.#active.endAll();
    this.#notifyStopped();
  }

  enterPhase(): void {
    // No phase has faults yet.
  }

  leavePhase(done: () => void): void {
    done();
  }

  giveUpHealing(): void {
    this.#isGivenUp = true;
  }

  needsQuiet(): boolean {
    return this.#active.isUnproven("lose-messages");
  }

  healedNs(): number {
    return this.#healedNs;
  }

  records(): FaultRecord[] {
    return faultRecords(this.#lines);
  }

  schedule(): string {
    const ended = this.#endMs === undefined ? {} : { endMs: this.#endMs };
    const swarm = this.#options.spec.swarm === true;
    return formatSchedule(recordedScript(this.#lines, this.#started), { swarm, ...ended });
  }

  readonly #endLoad = (): void => {
    this.#endMs = this.#nowMs();
    this.#options.sequence?.onEnd();
  };

  #timingOf({ what }: PlannedFault): SimulatorTiming | undefined {
    const timing = what.kind === "play" ? what.timing : undefined;
    return timing?.seed === this.#options.simulated?.seed ? timing : undefined;
  }

  #runSteps(): StepsRunner | null {
    const { steps, everyMs, quiet } = this.#spec;
    if (steps === undefined) return null;
    const { clock, durationMs, rng: ofRun } = this.#options;
    const rng = ofRun.fork("steps");
    const player = new StepsRunner({
      steps,
      ...(everyMs && { everyMs }),
      endMs: this.#startedNs / 1e6 + (durationMs - quiet.lastMs),
      nodes: this.#known.nodes,
      clock,
      rng,
      findLeader: (but, done) =>
        findLeader({ ...this.#known, effects: this.#begun }, this.#options, but, done),
      prepare: (asked) => this.#prepare("told", { ...asked, target: asked.leader }, rng),
    });
    player.start(quiet.firstMs);
    return player;
  }

  #replaySteps(): { stop(): void } | null {
    const { clock, simulated, spec } = this.#options;
    if (spec.script === undefined || simulated === undefined) return null;
    const run = { seed: simulated.seed, startedNs: this.#startedNs, started: this.#started };
    return replaySteps({ ...run, script: spec.script, clock });
  }

  #runSequence(): SequenceRunner | null {
    const { clock, durationMs, sequence, onProgress } = this.#options;
    if (this.#spec.sequential !== true || sequence === undefined) return null;
    const rng = this.#options.rng.fork("sequence");
    const runner = new SequenceRunner({
      ...sequence,
      spec: this.#spec,
      durationMs,
      nodes: this.#known.nodes,
      clock,
      rng,
      onProgress,
      onEnd: this.#endLoad,
      begin: (id, entry, nodes) => this.#prepare("turn", { id, ...entry, ...nodes }, rng),
      skip: (id, { fault }, reason) => this.#emit("skip", { id, fault, reason }),
    });
    runner.start();
    return runner;
  }

  /** Prepares a fault that a script or sequence will heal. `target` replaces the leader in its parameters. */
  #prepare(
    kind: "told" | "turn",
    { id, fault: name, parameters, leader, target }: Asked & { readonly target: NodeName | null },
    rng: Rng,
  ): FaultRun | null {
    const fault = this.#faultCalled(name);
    const untilMs = this.#options.durationMs - this.#spec.quiet.lastMs;
    const planned = { id, fault: name, fromMs: this.#nowMs(), untilMs };
    const drawn = fault.resolve(wholeView(this.#known, target), parameters, rng.fork(id));
    const instance = typeof drawn === "string" ? drawn : this.#admission.complete(fault, drawn);
    if (typeof instance !== "string") {
      const named = target === leader ? instance : withoutLeader(instance);
      return this.#begin({ ...planned, what: { kind, instance: named, leader } }, fault, named);
    }
    this.#emit("skip", { id, fault: name, reason: instance });
    return null;
  }

  /** The effects of all injected, unhealed faults, plus the permanent effects. */
  readonly #begun = (): Effect[] => this.#active.effects({ isInjected: true });

  #faultCalled(name: string): Fault {
    const fault = this.#options.faults.get(name);
    if (fault === undefined) throw new Error(`unknown fault ${name}`);
    return fault;
  }

  /** Starts a scripted fault, or chooses targets for a random fault that is now due. */
  #attempt(planned: PlannedFault): void {
    const fault = this.#faultCalled(planned.fault);
    const { what } = planned;
    if (what.kind === "draw") {
      this.#draw(planned, fault, what);
      return;
    }
    const instance = this.#admission.complete(fault, what.instance);
    if (typeof instance !== "string") this.#begin(planned, fault, instance);
    else this.#skip(planned, instance);
  }

  /** Searches for targets repeatedly until it finds some or the window ends. */
  #draw(planned: PlannedFault, fault: Fault, what: Draw): void {
    viewCluster(this.#known, this.#options, (view) => {
      if (this.#isStopping) return;
      const instance = this.#admission.resolve(fault, view, what);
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
    this.#emit("skip", { id, fault, reason });
  }

  #begin(planned: PlannedFault, fault: Fault, instance: Instance): FaultRun {
    const { id, what } = planned;
    const fromNs = this.#startedNs + Math.round(planned.fromMs * 1e6);
    const { clock, simulated } = this.#options;
    const timing = this.#timingOf(planned);
    const start = timing?.start ?? startOf[what.kind];
    const untilMs = timing?.heal === "step" ? Number.POSITIVE_INFINITY : planned.untilMs;
    const own = simulated?.open(timing?.draws);
    const requests = own ?? this.#options;
    const { status } = requests;
    const run: FaultRun = new FaultRun({
      id,
      fault,
      instance,
      ...("leader" in what && what.leader !== null && { leader: what.leader }),
      restartMs: this.#options.restartMs,
      atNs: start === "step" ? "told" : what.kind === "play" ? fromNs : null,
      probesHidden: start === "probe",
      untilNs: this.#startedNs + Math.round(untilMs * 1e6),
      isGivenUp: () => this.#isGivenUp,
      context: {
        control: this.#sharedControl.forInstance(id),
        clock,
        status,
        admin: createAdmin(this.#known, { status, clock }, requests),
      },
      others: () => this.#active.othersThan(run),
      // Further damage gives a node another chance to start, and the evidence should show whether it did.
      gone: () => (instance.effect.damaged ? new Set() : this.#active.goneBut(id)),
      emit: (f, value) => this.#emit(f, value),
      onPhase: () => {
        if (run.phase === "finished") this.#onFinished(run, planned);
        else this.#onEffect(run);
      },
    });
    if (simulated !== undefined && own !== undefined) {
      const startedNs = clock.now() - this.#startedNs;
      const { draws, isQueued } = own;
      this.#started.set(id, { run, seed: simulated.seed, start, startedNs, draws, isQueued });
    }
    this.#active.add(run);
    run.start();
    return run;
  }

  /** Called when the effect of an instance begins or has been healed. */
  #onEffect(run: FaultRun): void {
    if (run.phase === "active") this.#active.keepLasting(run);
    const restarting = this.#options.restartMs === undefined ? [] : this.#active.restarting();
    const effects = [...this.#begun(), ...restarting.map(({ instance }) => instance.effect)];
    const majority = hasConnectedMajority(this.#known.voters, effects);
    if (majority !== this.#hasMajority) this.#emit("quorum", { majority });
    this.#hasMajority = majority;
  }

  #onFinished(run: FaultRun, planned: PlannedFault): void {
    this.#active.remove(run);
    const started = this.#started.get(run.id);
    if (started !== undefined) this.#started.set(run.id, finished(started));
    this.#healedNs = Math.max(this.#healedNs, run.healedNs ?? 0);
    if (this.#options.restartMs !== undefined) this.#onEffect(run);
    if (run.isEffective) this.#retries.tookEffect(run.fault);
    else this.#retry(planned);
    this.#notifyStopped();
  }

  #retry(failed: PlannedFault): void {
    if (this.#isStopping) return;
    const planned = this.#retries.planRetry(failed, this.#nowMs() + againMs);
    if (planned !== null) this.#later(againMs, () => this.#attempt(planned));
  }

  #notifyStopped(): void {
    if (!this.#isStopping || !this.#active.isEmpty) return;
    for (const done of this.#stopped.splice(0)) done();
  }

  #emit(f: NemesisLine["f"], value: Observation): void {
    const time = this.#options.clock.now() - this.#startedNs;
    const line = { process: "nemesis", type: "info", f, value, time } as const;
    this.#lines.push(line);
    this.#options.record(line);
    const { onProgress } = this.#options;
    const text = onProgress === null ? null : progressText(line, this.#lines);
    if (text !== null) onProgress?.(text);
  }

  #later(delayMs: number, call: () => void): void {
    const timer = this.#options.clock.setTimer(delayMs, () => {
      this.#timers.delete(timer);
      call();
    });
    this.#timers.add(timer);
  }

  /** As `#later`, to the nanosecond. `atMs` counts from the start of the nemesis. */
  #at(atMs: number, call: () => void): void {
    this.#timers.add(atMoment(this.#options.clock, this.#startedNs + Math.round(atMs * 1e6), call));
  }

  /** Measured from the start of the nemesis. */
  #nowMs(): number {
    return (this.#options.clock.now() - this.#startedNs) / 1e6;
  }
}
