import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { RunEvent, Trigger } from "../../../cluster/interfaces/run-events.ts";
import { byName } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { ClusterView } from "../../fault.ts";
import { leaderUseOf } from "../../plan/leader-use.ts";
import type { FaultSpec } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { type Cause, neverFired, oncePerMsOf } from "../../plan/triggers.ts";
import { viewOf, wholeView } from "../../probes/view-cluster.ts";
import { namesRole, withCast } from "../../targets/roles.ts";
import { anotherActive, tooLate } from "../../verdict/fault-records.ts";
import type { Draw, Target } from "../admission.ts";
import { againMs, type FaultRun } from "../fault-run.ts";
import { type Routine, resultOf, sleepUntil } from "../interpreter.ts";
import type { Scope } from "../scope.ts";
import type { Task, Turn } from "../tasks.ts";
import { Baselines } from "./baselines.ts";

// With `when`, each instance waits for a trigger, such as a log line or a new leader. With `each`, every node gets a turn. A
// baseline is the probe before an injection. It is taken in advance, so that the fault follows its event at once.

/** How often a node is tried before it loses its turn. */
const attemptsMax = 20;
/** A replay cannot order injections and heals within a nanosecond, so each entry is delayed by its own few nanoseconds. */
const jitterMaxNs = 9999;
/** An entry that has not taken effect by half-time also fires at `oncePer` divided by this, so that the run is not vacuous. */
const eagerness = 20;

/** Runs one instance of an entry that has `at`, `when` or `each`, until it is verified as healed. */
export class Entry implements Task {
  obstacle: Task["obstacle"];
  readonly #scope: Scope;
  readonly #entry: FaultSpec;
  readonly #rng: Rng;
  /** In the simulator, a fault with `when` or `at` reads the leader and its evidence from the world. */
  readonly #isDirect: boolean;
  readonly #needsLeader: boolean;
  readonly #baselines: Baselines;
  /** Each is recorded once, because an event may happen thousands of times. */
  readonly #skipReasons = new Set<string>();
  #count = 0;
  #turn: Turn | undefined;
  /** The first instance that was injected. Until there is one, the latest instance. */
  #firstRun: FaultRun | null = null;
  #leader: NodeName | null = null;
  /** The earliest time of the next instance. */
  #nextNs: number;
  #onEvent: ((event: RunEvent) => void) | null = null;
  #hasFired = false;
  #hasTakenEffect = false;

  constructor(scope: Scope, entry: FaultSpec, rng: Rng) {
    this.#scope = scope;
    this.#entry = entry;
    this.#rng = rng;
    this.#isDirect = (entry.when ?? entry.atMs) !== undefined && scope.isDirect(entry);
    this.#needsLeader = !this.#isDirect && leaderUseOf(entry) !== null;
    this.#baselines = new Baselines(scope, () => this.#candidates());
    this.#nextNs = Math.max(scope.firstNs, scope.nsAt(entry.atMs ?? 0));
  }

  *run(turn?: Turn): Routine<boolean> {
    const { when } = this.#entry;
    this.#turn = turn;
    const isInTime = yield* when === undefined ? this.#atTime() : this.#atEvent(when);
    if (isInTime) this.#count += 1;
    return isInTime;
  }

  stop(): void {
    const { fault, when } = this.#entry;
    this.#baselines.stop();
    if (when !== undefined && !this.#firstRun?.isInjected) {
      const why = this.obstacle ?? "in a quiet period, or too late";
      const inVain = this.#hasFired ? ` when the fault was possible (${why})` : "";
      this.#scope.unmet(fault, "trigger", neverFired(when) + inVain);
      this.obstacle = null;
    } else if (this.#turn === undefined && this.#count === 0 && this.#firstRun === null) {
      this.#skip(this.obstacle ?? tooLate);
      this.#scope.cutShort.add(fault);
    }
  }

  *#atTime(): Routine<boolean> {
    const scope = this.#scope;
    yield* sleepUntil(this.#nextNs);
    for (let attempt = 1; ; yield* sleepUntil(scope.nowNs() + againMs * 1e6)) {
      const view = yield* scope.view();
      if (scope.nowNs() >= scope.endNs) return false;
      const target = scope.admission.resolve(this.#draw(view, null), view);
      if (typeof target !== "string") return yield* this.#inject(target, view);
      this.obstacle = target;
      if (attempt === attemptsMax) break;
      if (target !== anotherActive) attempt += 1;
    }
    this.#skip(this.obstacle);
    return true;
  }

  /** Sends no request after the event, unless the fault needs a leader and the last known one does not serve. */
  *#atEvent(trigger: Trigger): Routine<boolean> {
    if (this.#count === 0) this.#watch(trigger);
    if (!this.#isDirect) this.#baselines.start();
    for (;;) {
      const event = yield* this.#nextEvent(trigger);
      for (const mayLookUp of this.#needsLeader ? [true, false] : [false]) {
        if (this.#scope.nowNs() >= this.#scope.endNs) return false;
        const view = this.#viewAtOnce();
        const target = this.#resolve(view, event.node);
        if (typeof target !== "string")
          return yield* this.#inject(target, view, { trigger, event });
        if (mayLookUp) yield* this.#lookUpLeader();
        else this.#skip(target);
      }
    }
  }

  #watch(trigger: Trigger): void {
    const scope = this.#scope;
    const onLeader = ({ node }: RunEvent): void => {
      this.#leader = node;
    };
    const onEvent = (event: RunEvent): void => {
      this.#hasFired = true;
      if (scope.nowNs() >= this.#nextNs) this.#onEvent?.(event);
    };
    const onMore = (event: RunEvent): void => {
      if (!this.#hasTakenEffect && event.atNs > (scope.firstNs + scope.endNs) / 2) onEvent(event);
    };
    if (this.#needsLeader) scope.watch({ kind: "new leader" }, onLeader);
    scope.watch(trigger, onEvent, this.#rng.fork("events"));
    if (trigger.kind !== "event" || oncePerMsOf(trigger) === 0) return;
    const eager = { ...trigger, oncePerMs: oncePerMsOf(trigger) / eagerness };
    scope.watch(eager, onMore, this.#rng.fork("more events"));
  }

  /** Also waits for the entry's `after`. */
  *#nextEvent(trigger: Trigger): Routine<RunEvent> {
    const { afterMs } = this.#entry;
    const event = yield* resultOf<RunEvent>((done) => {
      this.#onEvent = done;
    });
    this.#onEvent = null;
    if (trigger.kind === "new leader") this.#leader = event.node;
    if (this.#scope.options.simulated === undefined && afterMs === undefined) return event;
    const dueNs = Math.max(event.atNs + drawMs(afterMs, this.#rng) * 1e6, this.#scope.nowNs());
    yield* sleepUntil(dueNs + this.#rng.int(1, jitterMaxNs));
    return event;
  }

  *#inject(target: Target, { leader }: ClusterView, cause?: Cause): Routine<true> {
    const [scope, direct] = [this.#scope, this.#isDirect];
    const { fault, everyMs, forMs } = this.#entry;
    if (leader !== null) scope.leaders = [leader, ...scope.leaders.filter((one) => one !== leader)];
    const nowNs = scope.nowNs();
    const id = scope.injector.ids.next(fault, [this.#entry, this.#turn?.node]);
    const plannedMs = drawMs(forMs, this.#rng);
    const untilNs = Math.min(nowNs + plannedMs * 1e6, scope.endNs);
    const baseline = cause && this.#baselines.take(target, cause.event.node);
    const timing = { kind: baseline || direct ? "now" : "probe" } as const;
    this.#baselines.stop();
    this.obstacle = undefined;
    const run = scope.begin({ id, ...target, timing, cause, baseline, direct, plannedMs }, untilNs);
    this.#turn?.runs.push(run);
    if (!this.#firstRun?.isInjected) this.#firstRun = run;
    yield* run.untilFinished();
    this.#hasTakenEffect ||= run.isEffective;
    this.#nextNs = nowNs + drawMs(everyMs, this.#rng) * 1e6;
    return true;
  }

  /** The instances that the next event may ask for, whichever node it happens on and whichever node leads by then. */
  #candidates(): Target[] {
    const { known, injector, interpreter } = this.#scope;
    const { when, parameters } = this.#entry;
    if (this.#needsLeader && !injector.needsQuiet()) interpreter.spawn(this.#lookUpLeader());
    const isOfOther = when?.kind !== "new leader" && namesRole(parameters, "event-node");
    return known.nodes
      .map((node) => this.#resolve(wholeView(known, isOfOther ? this.#leader : node), node))
      .filter((target) => typeof target !== "string");
  }

  *#lookUpLeader(): Routine {
    const before = this.#leader;
    const leader = yield* this.#scope.findLeader(null);
    // A silent node delays the result, so an event may have brought later news.
    if (this.#leader === before) this.#leader = leader;
  }

  #viewAtOnce(): ClusterView {
    const { injector, options } = this.#scope;
    const known = { ...this.#scope.known, effects: injector.begun };
    return options.simulated !== undefined && this.#isDirect
      ? viewOf(known, byName(known.nodes, options.simulated.state.status))
      : { ...viewOf(known, {}), leader: this.#leader };
  }

  #resolve(view: ClusterView, eventNode: NodeName | null): Target | string {
    if (eventNode === null && namesRole(this.#entry.parameters, "event-node"))
      return "the response named no node";
    return this.#scope.admission.resolveAtOnce(this.#draw(view, eventNode), view);
  }

  /** The same until an instance begins, so that the candidates make the same random choices as that instance. */
  #draw({ leader }: ClusterView, eventNode: NodeName | null): Draw {
    const oldLeader = this.#scope.leaders.find((node) => node !== leader);
    const cast = { each: this.#turn?.node, "event-node": eventNode, "old-leader": oldLeader };
    return { ...withCast(this.#entry, cast), rng: this.#rng.fork(String(this.#count)) };
  }

  #skip(reason: string): void {
    this.obstacle = reason;
    if (!this.#skipReasons.has(reason)) this.#scope.skip(this.#entry.fault, reason);
    this.#skipReasons.add(reason);
  }
}
