import type { Control, RunOrder } from "../../cluster/interfaces/control.ts";
import type { Clock, NodeName, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import { createAdmin, type SendOrder } from "../admin/admin.ts";
import { type Effect, marked } from "../effect.ts";
import type { ClusterView, Fault, FaultContext, Instance, Observation } from "../fault.ts";
import type { NemesisSpec } from "../plan/nemesis-spec.ts";
import { planFaults } from "../plan/plan-faults.ts";
import type { PlannedFault } from "../plan/planned-fault.ts";
import { RetryPlanner } from "../plan/retry-planner.ts";
import { withoutLeader } from "../plan/sequence.ts";
import { varySchedule } from "../plan/vary-schedule.ts";
import { askLeader, type Known, viewCluster, wholeView } from "../probes/view-cluster.ts";
import { hasConnectedMajority } from "../verdict/connected-majority.ts";
import { type FaultRecord, faultRecords, type NemesisLine } from "../verdict/fault-records.ts";
import type { Leadership } from "../verdict/leadership.ts";
import { whyNotRestarted, whyNotSurvivable } from "../verdict/survivable.ts";
import { ActiveFaults } from "./active-faults.ts";
import { againMs, FaultRun } from "./fault-run.ts";
import { SequenceRunner } from "./sequence-runner.ts";
import { createSharedControl, type SharedControl } from "./shared-control.ts";
import { type Asked, StepsPlayer } from "./steps-player.ts";

/** A window shorter than this looks for a target so long nevertheless. */
const patienceMs = 1000;
/** So long before a script injects something it is looked at. */
const lookAheadMs = 1000;
/** A restart that takes longer than this no longer holds up every other fault. */
const slowRestartMs = 10_000;

export type NemesisOptions = {
  readonly spec: NemesisSpec;
  /** Length of the run from now on. Infinite: a sequential schedule ends it. */
  readonly durationMs: number;
  /** The `timeouts.restart` of a system file. With it, a killed node counts as down until it is ready again. */
  readonly restartMs?: number | undefined;
  /** What a sequential schedule needs in addition. */
  readonly sequence?: {
    readonly leadership: Leadership;
    readonly recoveryMs: number;
    /** Ends the load. */
    readonly onEnd: () => void;
  };
  readonly rng: Rng;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly control: Control;
  /** Who votes when all is well; all nodes when absent. */
  readonly voters?: readonly NodeName[];
  readonly clock: Clock;
  readonly status: FaultContext["status"];
  readonly order: SendOrder;
  readonly runOrder: RunOrder;
  /** Into the history, which adds `index` and `time`. */
  readonly record: (line: NemesisLine) => void;
  /** One short line each; null when nobody watches. */
  readonly onProgress: ((line: string) => void) | null;
};

export type Nemesis = {
  /**
   * Begins nothing more and heals everything; `done` when every effect is seen to be gone, or has
   * outlived its heal (`healed: false` in its record). Idempotent: every caller is called back.
   */
  stop(done: () => void): void;
  /** Nobody can reach the nodes any more: what cannot be healed at the first try is given up. */
  giveUpHealing(): void;
  /** Whether a fault is waiting for client traffic as its proof. Requests of our own would then be mistaken for it. */
  needsQuiet(): boolean;
  /** When the last fault was healed, in nanoseconds of the clock. */
  healedNs(): number;
  /** What happened so far; times in nanoseconds since the nemesis started. */
  records(): FaultRecord[];
};

type Draw = Extract<PlannedFault["what"], { readonly kind: "draw" }>;

/** Starts the actor that plays a schedule of faults against a booted cluster. */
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
  readonly #retries: RetryPlanner;
  readonly #lines: (NemesisLine & { readonly time: number })[] = [];
  /** Of planned faults that have not begun. */
  readonly #timers = new Set<Timer>();
  /** Whom to call when everything is healed. */
  readonly #stopped: (() => void)[] = [];
  /** Of a script that goes step by step, or of a sequential schedule. */
  readonly #player: StepsPlayer | SequenceRunner | null;
  #healedNs = 0;
  #isStopping = false;
  #isGivenUp = false;
  #hasMajority = true;

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.#spec = varySchedule(options.spec, options.rng.fork("swarm"));
    const { nodes } = options.control;
    this.#known = {
      nodes,
      voters: options.voters ?? nodes,
      atlas: this.#spec.atlas ?? "within",
      effects: () => this.#active.effects(),
    };
    this.#startedNs = options.clock.now();
    this.#sharedControl = createSharedControl(options.control);
    const plan = planFaults({ ...options, spec: this.#spec });
    this.#retries = new RetryPlanner(plan, options.durationMs - this.#spec.quiet.lastMs);
    for (const planned of plan) {
      const aheadMs = planned.what.kind === "play" ? lookAheadMs : 0;
      this.#later(Math.max(0, planned.fromMs - aheadMs), () => this.#attempt(planned));
    }
    this.#player = this.#playSteps() ?? this.#runSequence();
  }

  stop(done: () => void): void {
    this.#isStopping = true;
    this.#stopped.push(done);
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#player?.stop();
    this.#active.endAll();
    this.#tellStopped();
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

  #playSteps(): StepsPlayer | null {
    const { steps, everyMs, quiet } = this.#spec;
    if (steps === undefined) return null;
    const { clock, durationMs, rng: ofRun } = this.#options;
    const rng = ofRun.fork("steps");
    const player = new StepsPlayer({
      steps,
      ...(everyMs && { everyMs }),
      endMs: this.#startedNs / 1e6 + (durationMs - quiet.lastMs),
      nodes: this.#known.nodes,
      clock,
      rng,
      askLeader: (but, done) =>
        askLeader({ ...this.#known, effects: this.#begun }, this.#options, but, done),
      prepare: (asked) => this.#prepare("told", { ...asked, target: asked.leader }, rng),
    });
    player.start(quiet.firstMs);
    return player;
  }

  #runSequence(): SequenceRunner | null {
    const { clock, durationMs, sequence, onProgress } = this.#options;
    if (this.#spec.sequential !== true || sequence === undefined) return null;
    const rng = this.#options.rng.fork("sequence");
    const runner = new SequenceRunner({
      ...{ ...sequence, spec: this.#spec, durationMs, nodes: this.#known.nodes, clock, rng },
      onProgress,
      begin: (id, entry, nodes) => this.#prepare("turn", { id, ...entry, ...nodes }, rng),
      skip: (id, { fault }, reason) => this.#emit("skip", { id, fault, reason }),
    });
    runner.start();
    return runner;
  }

  /** A fault that a script or a sequence heals itself. `target` stands for the leader in its parameters. */
  #prepare(
    kind: "told" | "turn",
    { id, fault: name, parameters, leader, target }: Asked & { readonly target: NodeName | null },
    rng: Rng,
  ): FaultRun | null {
    const fault = this.#faultCalled(name);
    const untilMs = this.#options.durationMs - this.#spec.quiet.lastMs;
    const planned = { id, fault: name, fromMs: this.#nowMs(), untilMs };
    const drawn = fault.resolve(wholeView(this.#known, target), parameters, rng.fork(id));
    const instance = typeof drawn === "string" ? drawn : this.#complete(fault, drawn);
    if (typeof instance !== "string") {
      const named = target === leader ? instance : withoutLeader(instance);
      return this.#begin({ ...planned, what: { kind, instance: named, leader } }, fault, named);
    }
    this.#emit("skip", { id, fault: name, reason: instance });
    return null;
  }

  /** The effects of all that has begun and is not healed, and what lasts. */
  readonly #begun = (): Effect[] => this.#active.effects({ isInjected: true });

  #faultCalled(name: string): Fault {
    const fault = this.#options.faults.get(name);
    if (fault === undefined) throw new Error(`no fault ${name}`);
    return fault;
  }

  /** Begins what a script says, or draws targets now that the time has come. */
  #attempt(planned: PlannedFault): void {
    const fault = this.#faultCalled(planned.fault);
    const { what } = planned;
    if (what.kind === "draw") {
      this.#draw(planned, fault, what);
      return;
    }
    const instance = this.#complete(fault, what.instance);
    if (typeof instance !== "string") this.#begin(planned, fault, instance);
    else this.#skip(planned, instance);
  }

  /** An instance of a script with all that it does to the cluster, or why it is not played. */
  #complete(fault: Fault, instance: Instance): Instance | string {
    const effect = fault.effectOf?.(instance, this.#known) ?? instance.effect;
    if (typeof effect === "string") return effect;
    // A run's schedule.yaml does not tell its atlas: only what is said to be within the limits is held to them.
    const whyNot =
      this.#spec.atlas === "within"
        ? this.#whyNot(effect)
        : whyNotRestarted(this.#known.effects(), effect);
    return whyNot ?? this.#fit(fault, { ...instance, effect });
  }

  #fit(fault: Fault, instance: Instance): Instance | string {
    return fault.fit?.(instance, this.#options.control.capabilities) ?? instance;
  }

  /** Looks for targets again and again until there are some or the window ends. */
  #draw(planned: PlannedFault, fault: Fault, what: Draw): void {
    viewCluster(this.#known, this.#options, (view) => {
      if (this.#isStopping) return;
      const instance = this.#resolve(fault, view, what);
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

  /** An instance, or in a few words why there is none at this moment. */
  #resolve(fault: Fault, view: ClusterView, { parameters, rng }: Draw): Instance | string {
    const slow = this.#spec.overlap ? [] : this.#slowRestarts();
    if (!this.#spec.overlap && this.#active.size > slow.length) return "another fault was active";
    const drawn = fault.resolve(view, parameters, rng);
    const instance = typeof drawn === "string" ? drawn : this.#fit(fault, drawn);
    // A schedule without overlap did not ask for two faults that together take the majority away.
    if (typeof instance !== "string" && slow.length > 0) {
      if (!hasConnectedMajority(this.#known.voters, [...slow, instance.effect])) {
        return `${marked(slow, "down").join(", ")} had not finished restarting`;
      }
    }
    if (typeof instance === "string" || this.#known.atlas === "beyond") return instance;
    return this.#whyNot(instance.effect) ?? instance;
  }

  #slowRestarts(): Effect[] {
    const beforeNs = this.#options.clock.now() - slowRestartMs * 1e6;
    return this.#active
      .restarting()
      .flatMap(({ healedNs, instance }) => ((healedNs ?? 0) < beforeNs ? instance.effect : []));
  }

  #whyNot(effect: Effect): string | null {
    return whyNotSurvivable(this.#known.voters, this.#known.effects(), effect);
  }

  #begin(planned: PlannedFault, fault: Fault, instance: Instance): FaultRun {
    const { id, what } = planned;
    const fromNs = this.#startedNs + Math.round(planned.fromMs * 1e6);
    const { clock, status } = this.#options;
    const run: FaultRun = new FaultRun({
      id,
      fault,
      instance,
      ...("leader" in what && what.leader !== null && { leader: what.leader }),
      restartMs: this.#options.restartMs,
      atNs: { draw: null, turn: null, play: fromNs, told: "told" as const }[what.kind],
      untilNs: this.#startedNs + Math.round(planned.untilMs * 1e6),
      isGivenUp: () => this.#isGivenUp,
      context: {
        control: this.#sharedControl.forInstance(id),
        clock,
        status,
        admin: createAdmin(this.#known, this.#options, this.#options),
      },
      others: () => this.#active.othersThan(run),
      gone: () => this.#active.goneBut(id),
      emit: (f, value) => this.#emit(f, value),
      onPhase: () => {
        if (run.phase === "finished") this.#onFinished(run, planned);
        else this.#onEffect(run);
      },
    });
    this.#active.add(run);
    run.start();
    return run;
  }

  /** The effect of an instance begins, or has been healed. */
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
    this.#healedNs = Math.max(this.#healedNs, run.healedNs ?? 0);
    if (this.#options.restartMs !== undefined) this.#onEffect(run);
    if (run.isEffective) this.#retries.tookEffect(run.fault);
    else this.#retry(planned);
    this.#tellStopped();
  }

  #retry(failed: PlannedFault): void {
    if (this.#isStopping) return;
    const planned = this.#retries.planRetry(failed, this.#nowMs() + againMs);
    if (planned !== null) this.#later(againMs, () => this.#attempt(planned));
  }

  #tellStopped(): void {
    if (!this.#isStopping || !this.#active.isEmpty) return;
    for (const done of this.#stopped.splice(0)) done();
  }

  #emit(f: NemesisLine["f"], value: Observation): void {
    const time = this.#options.clock.now() - this.#startedNs;
    const line = { process: "nemesis", type: "info", f, value, time } as const;
    this.#lines.push(line);
    this.#options.record(line);
    const { onProgress } = this.#options;
    const text = onProgress === null ? null : progressText(line);
    if (text !== null) onProgress?.(text);
  }

  #later(delayMs: number, call: () => void): void {
    const timer = this.#options.clock.setTimer(delayMs, () => {
      this.#timers.delete(timer);
      call();
    });
    this.#timers.add(timer);
  }

  /** Since the nemesis started. */
  #nowMs(): number {
    return (this.#options.clock.now() - this.#startedNs) / 1e6;
  }
}

/** What a person who watches wants to know of it. */
function progressText({ f, value }: NemesisLine): string | null {
  const { id, targets, detail, reason, evidence } = value;
  switch (f) {
    case "inject":
      return `${id}: ${String(targets)} ${JSON.stringify(detail)}`;
    case "healed":
      return `${id}: healed`;
    case "judge":
      return value["healed"] === false ? `${id} outlived its heal: ${evidence}` : null;
    case "skip":
      return `${id}: skipped, ${reason}`;
    default:
      return null;
  }
}
