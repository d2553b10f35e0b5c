import type { NodeName, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import { leaderUseOf } from "../plan/leader-use.ts";
import type { Act, Inject, Step } from "../plan/nemesis-spec.ts";
import { drawMs } from "../plan/plan-faults.ts";
import { type Cause, neverFired, triggerText, watchedBy } from "../plan/triggers.ts";
import { findLeader } from "../probes/view-cluster.ts";
import { type Cast, castRoles, namesRole, withCast } from "../targets/roles.ts";
import { Baselines, type Candidate } from "./baselines.ts";
import type { FaultRun } from "./fault-run.ts";
import type { Target } from "./injector.ts";
import type { Scope } from "./scope.ts";
import { ScriptEvents } from "./script-events.ts";

/** The polling interval while waiting for a leader. */
const pollMs = 50;

/**
 * Runs the steps of a script in order, each when the previous one is done, and then repeats the script. All faults up to the
 * next `until` start their baseline probes before the first is injected, so that probing does not delay a step.
 */
export class StepsRunner {
  readonly #scope: Scope;
  readonly #steps: readonly Step[];
  readonly #rng: Rng;
  readonly #events: ScriptEvents;
  readonly #baselines: Baselines;
  /** The faults that name `each`. With any, the script runs once for every node. */
  readonly #inTurn: readonly Inject[];
  readonly #visited = new Set<NodeName>();
  readonly #runs = new Map<string, FaultRun>();
  #timer: Timer | null = null;
  #isStopped = false;
  #count = 0;
  #startedMs = 0;
  #cast: Cast = {};
  /** The first step whose fault is not prepared yet. */
  #unprepared = 0;
  /** How many steps have had their turn at least once. */
  #reached = 0;
  #isWaiting = false;
  #obstacle: string | undefined;

  constructor(scope: Scope, steps: readonly Step[], rng: Rng) {
    const { events, spec, clock } = scope.options;
    this.#scope = scope;
    this.#steps = steps;
    this.#rng = rng;
    this.#events = new ScriptEvents(events, watchedBy(spec), rng.fork("events"));
    this.#baselines = new Baselines(scope.injector, clock, () => this.#candidates());
    this.#inTurn = injectsIn(steps).filter(({ parameters }) => namesRole(parameters, "each"));
  }

  /** Starts after the delay, as soon as there is a leader. Steps that name no roles start without a leader. */
  start(delayMs: number = this.#scope.options.spec.quiet.firstMs): void {
    const begin = (leader: NodeName | null): void => {
      this.#count += 1;
      this.#startedMs = this.#nowMs();
      this.#events.ignoreBefore(this.#scope.options.clock.now());
      this.#castRoles(leader, null);
      this.#unprepared = 0;
      if (this.#steps[0]?.until === undefined) this.#prepareFrom(0);
      this.#baselines.stop();
      if (this.#steps.some(({ until }) => typeof until === "object")) this.#baselines.start();
      this.#runStep(0);
    };
    this.#after(delayMs, () =>
      this.#findLeader(null, (leader) => {
        if (leader !== null || !this.#steps.some(isAboutLeaders)) begin(leader);
        else this.#after(pollMs, () => this.#untilLeader(null, begin));
      }),
    );
  }

  /** Starts no more steps, and records what never happened. Active faults stay active. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#events.stop();
    this.#baselines.stop();
    const rest = this.#steps.slice(this.#unprepared);
    const until = this.#isWaiting ? rest[0]?.until : undefined;
    const reason = until && neverFired(until);
    if (reason !== undefined && this.#count === 1) {
      const { injector } = this.#scope;
      const missed = injectsIn(rest);
      for (const { fault } of missed) this.#scope.unmet(fault, "trigger", reason);
      if (missed.length === 0)
        injector.emit("skip", { id: injector.ids.next("until"), fault: "until", reason });
    }
    if (reason === undefined)
      for (const { fault } of injectsIn(this.#steps.slice(this.#reached)))
        this.#scope.cutShort.add(fault);
    this.#noteTurn();
    const [first] = this.#inTurn;
    const obstacle =
      this.#obstacle ?? (until && `the script was waiting for \`${triggerText(until)}\``);
    if (first !== undefined) this.#scope.checkTurns(first.fault, this.#visited, obstacle);
  }

  #runStep(at: number): void {
    const step = this.#steps[at];
    if (step === undefined) {
      this.#repeat();
      return;
    }
    const act = (): void =>
      this.#after(drawMs(step.afterMs, this.#rng), () => {
        this.#reached = Math.max(this.#reached, at + 1);
        this.#act(step.act, () => this.#runStep(at + 1));
      });
    const proceed = (node: NodeName | null, cause?: Cause): void => {
      const { "event-node": _, ...others } = this.#cast;
      this.#cast = node === null ? others : { ...others, "event-node": node };
      this.#isWaiting = false;
      this.#prepareFrom(at, cause);
      act();
    };
    const { until } = step;
    const oldLeader = this.#cast.leader ?? null;
    this.#isWaiting = until !== undefined;
    if (until === undefined) act();
    else if (until !== "new leader")
      this.#events.next(until, (event) => proceed(event.node, { trigger: until, event }));
    else {
      this.#untilLeader(oldLeader, (leader) => {
        this.#castRoles(leader, oldLeader);
        proceed(leader);
      });
    }
  }

  #act(act: Act | undefined, done: () => void): void {
    const run = act === undefined ? undefined : this.#runs.get(act.id);
    const next = (): void => {
      if (!this.#isStopped) done();
    };
    if (run !== undefined) this.#events.ignoreBefore(this.#scope.options.clock.now());
    if (run === undefined) next();
    else if (act?.kind === "inject") run.begin(next);
    else run.heal(next);
  }

  #castRoles(leader: NodeName | null, oldLeader: NodeName | null): void {
    const { nodes } = this.#scope.known;
    const each = nodes[(this.#count - 1) % nodes.length] ?? "";
    this.#cast = { ...castRoles(nodes, leader, oldLeader, this.#rng), each };
  }

  /** Prepares the faults from this step up to the next step that has `until`. */
  #prepareFrom(at: number, cause?: Cause): void {
    const next = this.#steps.findIndex(({ until }, other) => other > at && until !== undefined);
    this.#unprepared = next === -1 ? this.#steps.length : next;
    const steps = this.#steps.slice(at, this.#unprepared);
    const reaction = steps.find(({ act }) => act !== undefined)?.act;
    for (const act of injectsIn(steps)) {
      const target = this.#resolve(act, this.#cast);
      const isReady = cause !== undefined && typeof target !== "string";
      const run = this.#scope.prepare(this.#scope.injector.ids.next(act.id), act.fault, target, {
        start: "step",
        direct: this.#isDirect(act),
        leader: this.#cast.leader,
        cause: act === reaction ? cause : undefined,
        baseline: isReady
          ? this.#baselines.take({ ...target, id: act.id }, cause.event.node)
          : undefined,
      });
      if (run !== null) this.#runs.set(act.id, run);
    }
  }

  /** A script that waits for a trigger must keep pace with it, so the simulator spares its faults the baseline. */
  #isDirect({ fault }: Inject): boolean {
    const { injector } = this.#scope;
    const hasTrigger = this.#steps.some(({ until }) => typeof until === "object");
    return hasTrigger && injector.isDirect(injector.faultCalled(fault));
  }

  #resolve({ id, fault, parameters }: Inject, cast: Cast): Target | string {
    const rng = this.#rng.fork(`${id}-${this.#count}`);
    return this.#scope.resolve(fault, withCast(parameters, cast), cast.leader ?? null, rng);
  }

  /** The instances that the steps after the next event may ask for, whichever node it happens on. */
  #candidates(): Candidate[] {
    const acts = injectsIn(this.#steps.slice(this.#unprepared));
    return acts
      .filter((act) => !this.#isDirect(act))
      .flatMap((act) =>
        this.#scope.known.nodes.flatMap((node) => {
          const target = this.#resolve(act, { ...this.#cast, "event-node": node });
          return typeof target === "string" ? [] : { ...target, id: act.id };
        }),
      );
  }

  /** Repeats the script. When the repetition is due, it first heals the faults that the script left active. */
  #repeat(): void {
    const { options, known, endNs } = this.#scope;
    const { everyMs } = options.spec;
    const hasTurnsLeft = this.#inTurn.length > 0 && this.#count < known.nodes.length;
    if (everyMs === undefined && !hasTurnsLeft) return;
    const neededMs = hasTurnsLeft ? 0 : this.#nowMs() - this.#startedMs;
    const dueMs = this.#startedMs + (everyMs === undefined ? 0 : drawMs(everyMs, this.#rng));
    this.#after(Math.max(0, dueMs - this.#nowMs()), () => {
      for (const run of this.#runs.values()) run.end();
      this.#untilFinished(() => {
        this.#noteTurn();
        // Continuing would take down one node after the other.
        if (this.#inTurn.some(({ id }) => this.#runs.get(id)?.isStuck))
          this.#obstacle = `${this.#cast.each} did not recover`;
        else if (this.#nowMs() + neededMs <= endNs / 1e6) this.start(0);
        this.#runs.clear();
      });
    });
  }

  #noteTurn(): void {
    if (this.#inTurn.some(({ id }) => this.#runs.get(id)?.isInjected))
      this.#visited.add(this.#cast.each ?? "");
  }

  #untilFinished(done: () => void): void {
    if ([...this.#runs.values()].every(({ phase }) => phase === "finished")) done();
    else this.#after(pollMs, () => this.#untilFinished(done));
  }

  /** Ignores the node `but`. */
  #findLeader(but: NodeName | null, done: (leader: NodeName | null) => void): void {
    const { known, injector, options } = this.#scope;
    findLeader({ ...known, effects: injector.begun }, options, but, (leader) => {
      if (!this.#isStopped) done(leader);
    });
  }

  #untilLeader(but: NodeName | null, done: (leader: NodeName) => void): void {
    this.#findLeader(but, (leader) => {
      if (leader !== null) done(leader);
      else this.#after(pollMs, () => this.#untilLeader(but, done));
    });
  }

  #nowMs(): number {
    return this.#scope.options.clock.now() / 1e6;
  }

  #after(delayMs: number, call: () => void): void {
    if (!this.#isStopped) this.#timer = this.#scope.options.clock.setTimer(delayMs, call);
  }
}

function injectsIn(steps: readonly Step[]): Inject[] {
  return steps.flatMap(({ act }) => (act?.kind === "inject" ? act : []));
}

/** Whether the step waits for a leader, or its fault needs to know the leader. */
function isAboutLeaders({ until, act }: Step): boolean {
  if (until === "new leader") return true;
  return act?.kind === "inject" && leaderUseOf(act) !== null;
}
