import type { Timer } from "../../cluster/interfaces/node-env.ts";
import { hasCrashLoop } from "../../cluster/interfaces/pods.ts";
import { collectByName } from "../../cluster/interfaces/utilities/callbacks.ts";
import { Deadline } from "../../cluster/interfaces/utilities/deadline.ts";
import type { Instance, Judgement, Observation } from "../fault.ts";
import { triggered } from "../plan/triggers.ts";
import { EffectProof } from "../probes/effect-proof.ts";
import { isHidden, withoutGone } from "../probes/visible-part.ts";
import { type FaultValues, tooLate } from "../verdict/fault-records.ts";
import { whyNotWithStall } from "../verdict/survivable.ts";
import type { FaultRunOptions } from "./fault-run-options.ts";
import { healLimitMs, isHealBlocked, missedLimit } from "./heal-limit.ts";
import { atMoment, type Routine, resultOf } from "./interpreter.ts";

// The baseline is the probe before the injection, and is clean if it shows no effect yet. Another fault hides a target when it
// has stopped that node. `looks` are the results of the probes before, during and after the fault.

/** The interval between probes, and between all other retries. */
export const againMs = 250;
const probesBeforeMax = 3;
/** The retry interval of the baseline probe while another fault hides the targets. */
const hiddenMs = 1;

/**
 * `reserved`: the targets are chosen, but nothing is injected yet. `active`: from the start of the injection until the heal
 * is complete. `verifying`: until a probe confirms that the effect is gone.
 */
export type Phase = "reserved" | "active" | "verifying" | "finished";

/** The life cycle of one fault instance: probe, inject, heal and verify. */
export class FaultRun {
  readonly id: string;
  readonly fault: string;
  readonly instance: Instance;
  phase: Phase = "reserved";
  /** Whether a probe has observed the effect. */
  isEffective = false;
  /** When the injection and the heal were complete, in nanoseconds of the clock; null before that. */
  injectedNs: number | null = null;
  healedNs: number | null = null;
  /** Whether the injection has begun. */
  isInjected = false;
  /** When the injection began, or 0 before that. */
  begunNs = 0;
  /** Whether the effect has outlived its heal. */
  isStuck = false;
  /** Whether the last attempt to heal it returned an error. */
  isFailing = false;
  /** Whether a step of a script has healed it. */
  isHealedByStep = false;
  readonly #options: FaultRunOptions;
  readonly #proof: EffectProof;
  #isProbing = false;
  #isSeen = false;
  #isDue = false;
  #isInjecting = false;
  #isHealing = false;
  #onFinished: (() => void) | null = null;
  /** Resumes the script when the action of its `step` is complete. */
  #onStepDone: (() => void) | null = null;
  /** Whether a probe finished while the fault was active. */
  #wasProbed = false;
  #injectError: Error | null = null;
  #dueTimer: Timer | null = null;
  /** When the fault became due to end, or null before that. */
  #dueNs: number | null = null;

  constructor(options: FaultRunOptions) {
    this.id = options.id;
    this.fault = options.fault.name;
    this.instance = options.instance;
    this.#options = options;
    this.#proof = new EffectProof(options);
  }

  /** Whether other faults must reckon with its effect. */
  get holdsTargets(): boolean {
    return this.isInjected || this.#options.unreserved !== true;
  }

  /** Whether the fault is active and no probe has observed its effect yet. */
  get isUnproven(): boolean {
    return this.phase === "active" && !this.#isSeen;
  }

  get hasFailedToInject(): boolean {
    return this.#injectError !== null;
  }

  /** Whether its probes are synchronous, and see what other faults hide. */
  get #readsState(): boolean {
    return this.#options.direct === true && this.#options.fault.stateProof !== undefined;
  }

  start(): void {
    const { timing, before, direct, context } = this.#options;
    if (before !== undefined) this.#proof.looks.before = before;
    if (timing.kind === "time")
      this.#dueTimer = atMoment(context.clock, timing.atNs, () => this.#injectAfterProbe());
    if (timing.kind === "now") this.#inject();
    else if (timing.kind === "probe") this.#probeBefore(1);
    else if (before === undefined && !direct) this.#probeAhead();
  }

  /** Injects or heals now, and waits until that is done. A heal waits for no probe, and cancels a fault that is not yet injected. */
  *step(action: "inject" | "heal"): Routine {
    if (action === "inject" && this.phase !== "reserved") return;
    if (action === "heal" && (this.phase !== "active" || this.#isHealing)) return this.end();
    yield* resultOf((done) => {
      this.#onStepDone = done;
      if (action === "inject") return this.#injectAfterProbe();
      this.isHealedByStep = true;
      this.#isDue = true;
      if (!this.#isInjecting) this.#heal();
    });
  }

  untilFinished(): Routine {
    return resultOf((done) => {
      if (this.phase === "finished") done();
      else this.#onFinished = done;
    });
  }

  /**
   * Heals as soon as possible: immediately, or after one more probe if none has observed the effect yet. A fault that is not
   * yet injected is cancelled.
   */
  end(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#dueNs = this.#options.context.clock.now();
    if (this.phase === "reserved" && this.#options.timing.kind !== "probe") {
      this.#abandon();
      return;
    }
    if (this.phase !== "active" || this.#isHealing) return;
    if (this.#isSeen) this.#heal();
    else if (!this.#isProbing) this.#probeDuring();
  }

  /** Repeats a baseline probe that already shows the effect, because a busy node may have missed the probe. */
  #probeBefore(count: number): void {
    this.#proof.probeBefore((isClean) => {
      if (this.#isDue) this.#abandon();
      else if (isClean || count >= probesBeforeMax) this.#inject();
      else this.#again(() => this.#probeBefore(count + 1));
    });
  }

  /** For a scripted fault: probes until all targets are visible and clean, or until the injection is due. */
  #probeAhead(): void {
    if (this.phase !== "reserved") return;
    const { clock } = this.#options.context;
    const { timing, others } = this.#options;
    if (!(timing.kind === "time" && timing.replaysProbe) && isHidden(this.instance, others())) {
      clock.setTimer(hiddenMs, () => this.#probeAhead());
      return;
    }
    this.#isProbing = true;
    this.#proof.probeBefore((isClean) => {
      this.#isProbing = false;
      if (this.phase !== "reserved") return;
      if (timing.kind === "time" ? clock.now() >= timing.atNs : this.#onStepDone !== null)
        this.#inject();
      else if (!isClean) this.#again(() => this.#probeAhead());
    });
  }

  /** A probe that is in flight injects when it ends. */
  #injectAfterProbe(): void {
    if (!this.#isProbing) this.#inject();
  }

  #abandon(reason = tooLate): void {
    const { emit, fault } = this.#options;
    this.#dueTimer?.cancel();
    emit({ f: "skip", value: { id: this.id, fault: fault.name, reason } });
    this.#enter("finished");
  }

  #inject(): void {
    const { context, emit, fault, instance, leader, cause, others } = this.#options;
    const effects = others().map(({ effect }) => effect);
    // Scripts prepare their faults in advance, so an overlap is known only now.
    const overlap =
      whyNotWithStall(effects, instance.effect) ?? this.#options.whyOutside?.() ?? null;
    if (overlap !== null) {
      this.#abandon(overlap);
      this.#completeStep();
      return;
    }
    if (this.#options.direct === true) this.#proof.probeBefore(() => undefined);
    const { targets, detail } = instance;
    const effect = instance.effect as Observation;
    const circumstances = {
      ...(leader && { leader }),
      ...(cause !== undefined && { trigger: triggered(cause, context.clock.now()) }),
      ...(fault.keepsRunning && { keepsRunning: fault.keepsRunning }),
    };
    emit({
      f: "inject",
      value: { id: this.id, fault: fault.name, targets, detail, effect, ...circumstances },
    });
    this.isInjected = true;
    this.begunNs = context.clock.now();
    this.#isProbing = true;
    this.#isInjecting = true;
    this.#enter("active");
    fault.inject(context, instance, (error) => {
      this.#isProbing = false;
      this.#isInjecting = false;
      emit({ f: "injected", value: this.#outcome(error) });
      this.#injectError = error;
      this.injectedNs = context.clock.now();
      if (error !== null || this.isHealedByStep) {
        this.#heal();
        return;
      }
      this.#completeStep();
      const { untilNs } = this.#options;
      if (Number.isFinite(untilNs))
        this.#dueTimer = atMoment(context.clock, untilNs, () => this.end());
      this.#probeDuring();
    });
  }

  /** Probes until the effect is observed or the heal is due. */
  #probeDuring(): void {
    if (this.#isHealing || this.#isProbing) return;
    this.#isProbing = true;
    this.#proof.probeDuring((isEffective) => {
      if (this.#isHealing) return;
      this.#isProbing = false;
      this.#wasProbed = true;
      this.#isSeen = isEffective;
      if (this.#isDue) this.#heal();
      else if (!this.#isSeen) this.#again(() => this.#probeDuring());
    });
  }

  #heal(): void {
    this.#isHealing = true;
    if (this.#readsState) this.#proof.probeDuring(() => undefined);
    this.#wasProbed ||= this.#readsState;
    this.#dueTimer?.cancel();
    const lateNs = this.#options.context.clock.now() - (this.#dueNs ?? Number.POSITIVE_INFINITY);
    this.#options.emit({
      f: "heal",
      value: lateNs > 0 ? { id: this.id, lateNs } : { id: this.id },
    });
    this.#tryHeal(this.#options.limitNowNs());
  }

  /** Retries a failed heal, with the same time limit that an effect has to go away. */
  #tryHeal(sinceNs: number): void {
    const { context, emit, fault, instance } = this.#options;
    fault.heal(context, instance, (error) => {
      this.isFailing = error !== null;
      if (this.isFailing && !this.#isPast(sinceNs)) {
        this.#again(() => this.#tryHeal(this.#extended(sinceNs)));
        return;
      }
      emit({ f: "healed", value: this.#outcome(error) });
      this.healedNs = context.clock.now();
      this.#enter("verifying");
      this.#completeStep();
      this.#probeAfter(this.#options.limitNowNs());
    });
  }

  /** Probes until the effect is gone. The time limit restarts while another fault hides the targets. */
  #probeAfter(sinceNs: number): void {
    const left = withoutGone(this.instance, this.#options.gone());
    if (left === null) {
      // No heal can be observed any more, but the effect's trace may have appeared only with the heal.
      if (this.#proof.judge().leavesTrace)
        this.#proof.probeAfter(this.instance, () => this.#finish(true));
      else this.#finish(true);
      return;
    }
    if (!this.#readsState && isHidden(left, this.#options.others())) {
      this.#again(() => this.#probeAfter(this.#options.limitNowNs()));
      return;
    }
    const decide = (isOver: boolean, notReady?: string[]): void => {
      const mayStayDown = this.instance.effect.damaged !== undefined;
      if (isOver || this.#isPast(sinceNs)) this.#finish(isOver || mayStayDown, notReady);
      else this.#again(() => this.#healAgain(this.#extended(sinceNs)));
    };
    this.#proof.probeAfter(left, (isOver) =>
      isOver ? this.#findNotReady(left, (late) => decide(late.length === 0, late)) : decide(false),
    );
  }

  /** A restarted node may open its port long before it passes the `ready` probe of its system file. */
  #findNotReady({ effect: { down = [] } }: Instance, done: (nodes: string[]) => void): void {
    const { isReady } = this.#options.context.control;
    if (isReady === undefined) done([]);
    else collectByName(down, isReady, (ready) => done(down.filter((node) => !ready[node])));
  }

  /** A node may crash after its disk was healed, because of a write that failed earlier. */
  #healAgain(sinceNs: number): void {
    const { context, fault, instance } = this.#options;
    const heal = fault.healAgain ?? fault.heal;
    heal.call(fault, context, instance, () => this.#probeAfter(sinceNs));
  }

  #finish(isOver: boolean, notReady?: string[]): void {
    const judged = this.#proof.judge();
    const isUnseen = this.isHealedByStep && !this.#wasProbed && judged.leavesTrace !== true;
    const effective = isUnseen || this.#wasInVain(judged) ? null : judged.effective;
    const { restartMs, context } = this.#options;
    const late = isOver ? "" : missedLimit(this.instance.effect, restartMs, context.clock);
    const evidence = (isUnseen ? "healed before its probe finished" : judged.evidence()) + late;
    const failure = this.#injectError;
    this.isStuck = !isOver;
    this.isEffective = failure === null && effective === true;
    this.#options.emit({
      f: "judge",
      value: {
        id: this.id,
        effective: failure === null ? effective : false,
        ...(judged.missed !== undefined && !isUnseen && { missed: judged.missed }),
        ...(judged.excluded && { excluded: judged.excluded }),
        healed: isOver,
        ...(!isOver && notReady && { notReady }),
        ...(!isOver && context.clock.stalls && { limitMs: this.#limitMs() }),
        evidence: failure === null ? evidence : `injection failed: ${failure.message}; ${evidence}`,
        looks: { ...this.#proof.looks },
      },
    });
    this.#enter("finished");
  }

  /** Whether the fault could have no effect, because its targets had refused to start on damaged files. */
  #wasInVain({ effective, leavesTrace }: Judgement): boolean {
    const { context, gone } = this.#options;
    const { probeDisk, pods } = context.control;
    if (effective !== false || leavesTrace || !(probeDisk ?? pods)) return false;
    return withoutGone(this.instance, gone()) === null;
  }

  #isPast(sinceNs: number): boolean {
    const { context, limitNowNs, isGivenUp } = this.#options;
    const isLoop = hasCrashLoop(context.control.pods, this.instance.targets);
    const fromNs = sinceNs + (isLoop ? 0 : context.clock.now() - limitNowNs());
    return isGivenUp() || new Deadline(context.clock, this.#limitMs(), fromNs).isDue();
  }

  #limitMs(): number {
    const { restartMs, context } = this.#options;
    const step = { isVerifying: this.phase === "verifying", restartMs };
    return healLimitMs(this.instance.effect, step, context.clock);
  }

  /** Restarts the time limit while other faults block the heal. */
  #extended(sinceNs: number): number {
    const isBlocked = isHealBlocked(this.#options, this.phase === "verifying");
    return isBlocked ? this.#options.limitNowNs() : sinceNs;
  }

  #again(call: () => void): void {
    this.#options.context.clock.setTimer(againMs, call);
  }

  #completeStep(): void {
    const done = this.#onStepDone;
    this.#onStepDone = null;
    done?.();
  }

  #enter(phase: Phase): void {
    this.phase = phase;
    this.#options.onPhase();
    if (phase === "finished") this.#onFinished?.();
  }

  #outcome(error: Error | null): FaultValues["healed"] {
    return error === null ? { id: this.id } : { id: this.id, error: error.message };
  }
}
