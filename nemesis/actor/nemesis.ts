import type { Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import { faultKinds } from "../plan/fault-kinds.ts";
import { formatSchedule } from "../plan/format-schedule.ts";
import type { NemesisSpec } from "../plan/nemesis-spec.ts";
import { quietOf } from "../plan/sequence.ts";
import { watchedBy } from "../plan/triggers.ts";
import { varySchedule } from "../plan/vary-schedule.ts";
import { type FaultRecord, faultRecords } from "../verdict/fault-records.ts";
import { compileSchedule, hasQuietEnd } from "./compile-schedule.ts";
import { recordedScript } from "./exact-replay.ts";
import { Injector, type Shortened } from "./injector.ts";
import { Interpreter } from "./interpreter.ts";
import type { NemesisOptions } from "./nemesis-options.ts";
import { Scope } from "./scope.ts";
import type { Task } from "./tasks.ts";

type Schedule = { readonly scope: Scope; readonly tree: Task };

/** A replay is never exact. If a fault ended right at its anomaly, every slightly slower replay would miss the anomaly. */
const replayMarginMs = 3000;

/** The actor that runs a fault schedule against a booted cluster. It starts when it is created or, with `isHeld`, at `start`. */
export class Nemesis {
  readonly roster: NemesisOptions["roster"];
  /** Present for an application. */
  readonly calls: Injector["calls"];
  readonly starts: Injector["starts"];
  #options: NemesisOptions;
  readonly #injector: Injector;
  /** The schedule that spans the whole load, or its latest round. */
  #whole: Schedule;
  #rounds = 1;
  readonly #phases = new Map<string, Schedule>();
  /** The callbacks to run when the faults of these schedules are healed. */
  readonly #waiting = new Set<{ schedules: readonly Schedule[]; done: () => void }>();
  readonly #unwatch: (() => void) | undefined;
  /** When the schedule ended the load. */
  #endMs: number | undefined;
  #quietTimer: Timer | undefined;
  #isStopping = false;
  #isSkipping = false;
  /** How long it was held. Null until `start`. */
  #heldNs: number | null;

  constructor({ isHeld, ...options }: NemesisOptions & { readonly isHeld?: boolean }) {
    this.roster = options.roster;
    this.#injector = new Injector(options);
    this.starts = this.#injector.starts;
    this.calls = this.#injector.calls;
    this.#options = { ...options, faults: this.#injector.faults };
    // A restart that nobody has watched would be reported in a later phase.
    const ready = watchedBy(options.spec).find(({ kind }) => kind === "ready");
    this.#unwatch = ready && options.events?.watch(ready, () => undefined);
    this.#heldNs = isHeld ? null : 0;
    const { quiet, overlap } = options.spec;
    const spec = isHeld ? { faults: [], quiet, overlap } : options.spec;
    this.#whole = this.#run(spec, options.durationMs, options.rng);
  }

  /** Call it regularly while the history is open. */
  notePods(): void {
    this.#injector.notePods();
  }

  /** Starts a held nemesis. The times of its schedule count from now. */
  start(probes: Pick<NemesisOptions, "hasServedSince" | "probeMs" | "resumesWork"> = {}): void {
    this.#options = { ...this.#options, ...probes };
    const { spec, durationMs, rng, clock } = this.#options;
    this.#whole.scope.stop(this.#whole.tree);
    this.#heldNs = clock.now() - this.#injector.startedNs;
    this.#whole = this.#run(spec, durationMs, rng);
  }

  /**
   * Starts no more faults and heals the active ones. Calls `done` when every effect is confirmed gone or has outlived its heal
   * (`healed: false` in its record), and the members are known again. Idempotent: every caller is called back.
   */
  stop(done: () => void): void {
    const schedules = [this.#whole, ...this.#phases.values()];
    if (!this.#isStopping) {
      this.#waiting.add({ schedules, done: () => this.#checkPhases() });
      const settling = this.#injector.operator?.settle();
      if (settling) new Interpreter(this.#options.clock).spawn(settling, () => this.#notify());
    }
    this.#isStopping = true;
    this.#unwatch?.();
    this.#quietTimer?.cancel();
    this.#stopAll(schedules, done);
  }

  /** Starts the faults of a phase, if it has any. `durationMs` is its longest duration. */
  enterPhase(name: string, durationMs: number): void {
    const { spec, rng } = this.#options;
    const phase = spec.phases?.find((one) => one.name === name);
    if (phase === undefined || this.#isStopping || this.#phases.has(name)) return;
    this.#phases.set(name, this.#run(phase.schedule, durationMs, rng.fork(`phase/${name}`)));
  }

  /** Starts no more faults of the current phase and heals its active ones. Then calls `done`, possibly synchronously. */
  leavePhase(done: () => void): void {
    this.#stopAll([...this.#phases.values()], done);
  }

  /** The load will end sooner than planned, in `leftMs`. The final quiet period of the top-level schedule moves with it. */
  endEarly(leftMs: number): void {
    const { clock, spec } = this.#options;
    if (!hasQuietEnd(spec)) return;
    const stop = (): void => this.#stopAll([this.#whole], () => undefined);
    this.#quietTimer = clock.setTimer(Math.max(0, leftMs - spec.quiet.lastMs), stop);
  }

  /** Whether it is still waiting for `start`. */
  get isHeld(): boolean {
    return this.#heldNs === null && !this.#isStopping;
  }

  /** Whether the load is still running, as far as the schedule knows. */
  get isRunning(): boolean {
    return this.#heldNs !== null && !this.#isStopping && this.#endMs === undefined;
  }

  /** Skips the remaining faults, heals the active ones shortly afterwards, and ends the load after its final quiet period. */
  skipToEnd(): void {
    this.#isSkipping = true;
    this.#quietTimer?.cancel();
    const { clock, spec } = this.#options;
    this.#whole.scope.stop(this.#whole.tree, replayMarginMs);
    this.#stopAll([this.#whole], () => {
      if (this.#isStopping) return;
      this.#quietTimer = clock.setTimer(quietOf(spec).lastMs, () => this.#endLoad());
    });
  }

  /**
   * Heals the faults, and runs the schedule again with new random choices if `confirm` then agrees. Ends the load after that
   * round, or in its place.
   */
  repeat(confirm: (done: (isConfirmed: boolean) => void) => void): void {
    const { clock, spec, durationMs, rng } = this.#options;
    const begin = (isConfirmed: boolean): void => {
      if (this.#isStopping || this.#isSkipping) return;
      this.#rounds += 1;
      if (isConfirmed) this.#whole = this.#run(spec, durationMs, rng.fork(`round/${this.#rounds}`));
      const leftMs = isConfirmed ? durationMs : 0;
      if (Number.isFinite(leftMs)) this.#quietTimer = clock.setTimer(leftMs, () => this.#endLoad());
    };
    this.#endMs = undefined;
    this.#stopAll([this.#whole], () => confirm(begin));
  }

  /** Starts a node that has exited, unless a fault keeps it down or it is outside the cluster. */
  startAgain(node: string): void {
    this.#injector.startAgain(node);
  }

  /** No heal waits for these nodes any more, because crashes keep them from becoming ready. */
  giveUpOn(nodes: readonly string[]): void {
    this.#injector.lost = nodes;
  }

  /** Stops retrying failed heals. Call it when the nodes have become unreachable. */
  giveUpHealing(): void {
    this.#injector.isGivenUp = true;
  }

  /** Whether a fault is waiting for client traffic as evidence. Whitewater's status requests would be mistaken for it. */
  needsQuiet(): boolean {
    return this.#injector.needsQuiet();
  }

  /** When the last fault was healed, in nanoseconds of the clock. */
  healedNs(): number {
    return this.#injector.healedNs;
  }

  /** The faults so far, with times in nanoseconds of the clock, as in the history. */
  records(): FaultRecord[] {
    const { lines, startedNs } = this.#injector;
    return faultRecords(lines.map((line) => ({ ...line, time: startedNs + line.time })));
  }

  /** See `FaultIds.origins`. */
  origins(): ReadonlyMap<string, unknown> {
    return this.#injector.ids.origins;
  }

  shortened(): Shortened {
    return this.#injector.shortened;
  }

  /** The faults so far, as the text of `schedule.yaml`. */
  schedule(): string {
    const { started } = this.#injector;
    const heldNs = this.#heldNs ?? 0;
    const lines = this.#injector.lines.map((line) => ({ ...line, time: line.time - heldNs }));
    const ended = this.#endMs === undefined ? {} : { endMs: this.#endMs - heldNs / 1e6 };
    const swarm = this.#options.spec.swarm === true;
    return formatSchedule(recordedScript(lines, started), { swarm, ...ended });
  }

  #run({ phases: _, ...own }: NemesisSpec, durationMs: number, rng: Rng): Schedule {
    const spec = varySchedule(own, rng.fork("swarm"));
    const options = { ...this.#options, spec, durationMs, rng, isRepeat: this.#rounds > 1 };
    const scope = new Scope(options, this.#injector, () => this.#notify());
    const tree = compileSchedule(scope, () => this.#endLoad());
    scope.interpreter.spawn(tree.run());
    return { scope, tree };
  }

  #endLoad(): void {
    this.#endMs = (this.#options.clock.now() - this.#injector.startedNs) / 1e6;
    this.#options.sequence?.onEnd();
  }

  #stopAll(schedules: readonly Schedule[], done: () => void): void {
    this.#waiting.add({ schedules, done });
    for (const { scope, tree } of schedules) scope.stop(tree);
    this.#notify();
  }

  #notify(): void {
    if (this.#isStopping && this.#injector.operator?.hasSettled === false) return;
    for (const waiting of this.#waiting) {
      if (!waiting.schedules.every(({ scope }) => scope.isFinished)) continue;
      this.#waiting.delete(waiting);
      waiting.done();
    }
  }

  /** A fault does not stand in for one of the same type in another entry, step or phase. */
  #checkPhases(): void {
    const whole = this.#whole.scope;
    for (const fault of whole.cutShort)
      if (!whole.missingKinds().includes(fault)) whole.unmet(fault, "time", "the load ended first");
    for (const { name, schedule } of this.#options.spec.phases ?? []) {
      const scope = this.#phases.get(name)?.scope;
      const missing = scope?.missingKinds() ?? faultKinds(schedule);
      for (const fault of new Set([...missing, ...(scope?.cutShort ?? [])])) {
        const when = missing.includes(fault) ? `without any ${fault} fault` : "before it began";
        this.#whole.scope.unmet(fault, "phase", `the phase ${name} ended ${when}`);
      }
    }
  }
}
