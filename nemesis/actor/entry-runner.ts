import { byName } from "../../cluster/interfaces/callbacks.ts";
import type { NodeName, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { RunEvent, Trigger } from "../../cluster/interfaces/run-events.ts";
import type { ClusterView, Fault, Instance } from "../fault.ts";
import { leaderUseOf } from "../plan/leader-use.ts";
import type { FaultSpec } from "../plan/nemesis-spec.ts";
import { drawMs } from "../plan/plan-faults.ts";
import { type Cause, neverFired, oncePerMsOf } from "../plan/triggers.ts";
import { findLeader, viewCluster, viewOf, wholeView } from "../probes/view-cluster.ts";
import { namesRole, withCast } from "../targets/roles.ts";
import { tooLate } from "../verdict/fault-records.ts";
import { anotherActive, type Draw } from "./admission.ts";
import { Baselines } from "./baselines.ts";
import { againMs, atMoment, type FaultRun } from "./fault-run.ts";
import type { Baseline, Target } from "./injector.ts";
import type { Scope } from "./scope.ts";

/** How often a node is tried before it loses its turn. */
const attemptsMax = 20;
/** A replay cannot order injections and heals within a nanosecond, so each entry is delayed by its own few nanoseconds. */
const jitterMaxNs = 9999;
/** An entry that has not taken effect by half-time gets this many more turns, so that bad luck does not make a run vacuous. */
const eagerness = 20;

/** Runs an entry of `faults` that has `at`, `when` or `each`. Each instance starts only when the previous one is verified as healed. */
export class EntryRunner {
  readonly #scope: Scope;
  readonly #entry: FaultSpec;
  readonly #fault: Fault;
  readonly #rng: Rng;
  readonly #isInTurn: boolean;
  readonly #needsLeader: boolean;
  /** In the simulator, a fault with `when` or `at` reads the leader and its evidence from the world. */
  readonly #isDirect: boolean;
  readonly #baselines: Baselines;
  readonly #unwatch: (() => void)[] = [];
  /** For each injected instance, the node whose turn it was. */
  readonly #visited = new Set<NodeName>();
  /** Each is recorded once, because an event may happen thousands of times. */
  readonly #skipReasons = new Set<string>();
  #count = 0;
  #run: FaultRun | null = null;
  #timer: Timer | null = null;
  #leader: NodeName | null = null;
  /** The earliest time of the next instance. Infinite from an event until its instance has finished. */
  #nextNs: number;
  #hasFired = false;
  #hasTakenEffect = false;
  #isStopped = false;
  /** Why the entry did not get further. */
  #obstacle: string | undefined;

  constructor(scope: Scope, entry: FaultSpec, rng: Rng) {
    this.#scope = scope;
    this.#entry = entry;
    this.#fault = scope.injector.faultCalled(entry.fault);
    this.#rng = rng;
    this.#isInTurn = namesRole(entry.parameters, "each");
    this.#isDirect =
      (entry.when ?? entry.atMs) !== undefined && scope.injector.isDirect(this.#fault);
    this.#needsLeader = !this.#isDirect && leaderUseOf(entry) !== null;
    this.#baselines = new Baselines(scope.injector, scope.options.clock, () => this.#candidates());
    this.#nextNs = Math.max(scope.firstNs, scope.nsAt(entry.atMs ?? 0));
  }

  start(): void {
    const { when } = this.#entry;
    const { events } = this.#scope.options;
    if (when !== undefined && events !== undefined) {
      const onLeader = ({ node }: RunEvent): void => {
        this.#leader = node;
      };
      if (this.#needsLeader) this.#unwatch.push(events.watch({ kind: "new leader" }, onLeader));
      const onEvent = (event: RunEvent): void => this.#onEvent(when, event);
      this.#unwatch.push(events.watch(when, onEvent, this.#rng.fork("events")));
      if (when.kind === "event" && oncePerMsOf(when) > 0) {
        const eager = { ...when, oncePerMs: oncePerMsOf(when) / eagerness };
        const onMore = (event: RunEvent): void => {
          const { firstNs, endNs } = this.#scope;
          if (!this.#hasTakenEffect && event.atNs > (firstNs + endNs) / 2) onEvent(event);
        };
        this.#unwatch.push(events.watch(eager, onMore, this.#rng.fork("more events")));
      }
    }
    this.#awaitNext();
  }

  /** Starts no more instances, and records what never happened. The caller heals the active instance. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#baselines.stop();
    for (const unwatch of this.#unwatch) unwatch();
    if (this.#run?.isInjected === true) this.#visited.add(this.#turn());
    const { fault, when } = this.#entry;
    if (when !== undefined && this.#visited.size === 0) {
      const why = this.#obstacle ?? "in a quiet period, or too late";
      const inVain = this.#hasFired ? ` when the fault was possible (${why})` : "";
      this.#scope.unmet(fault, "trigger", neverFired(when) + inVain);
    } else if (this.#isInTurn) this.#scope.checkTurns(fault, this.#visited, this.#obstacle);
    else if (this.#count === 0 && this.#run === null) this.#skip(this.#obstacle ?? tooLate);
  }

  #awaitNext(): void {
    const { atMs, when, everyMs } = this.#entry;
    if (this.#isStopped) return;
    const turns = this.#isInTurn ? this.#scope.known.nodes.length : 1;
    const isEndless = everyMs !== undefined || (when !== undefined && atMs === undefined);
    if (!isEndless && this.#count >= turns) this.#nextNs = Number.POSITIVE_INFINITY;
    else if (when === undefined) this.#at(this.#nextNs, () => this.#takeTurn(1));
    else if (!this.#isDirect) this.#baselines.start();
  }

  #takeTurn(attempt: number): void {
    const { known, options, admission } = this.#scope;
    viewCluster(known, options, (view) => {
      if (this.#isOver()) return;
      const instance = admission.resolve(this.#fault, view, this.#draw(view, null));
      if (typeof instance !== "string") return this.#begin(instance, view);
      this.#obstacle = instance;
      if (attempt >= attemptsMax) {
        this.#skip(instance);
        this.#count += 1;
        return this.#awaitNext();
      }
      const next = instance === anotherActive ? attempt : attempt + 1;
      this.#at(this.#nowNs() + againMs * 1e6, () => this.#takeTurn(next));
    });
  }

  #onEvent(trigger: Trigger, event: RunEvent): void {
    this.#hasFired = true;
    if (this.#nowNs() < this.#nextNs) return;
    this.#nextNs = Number.POSITIVE_INFINITY;
    if (trigger.kind === "new leader") this.#leader = event.node;
    const { afterMs } = this.#entry;
    const react = (): void => this.#react({ trigger, event }, this.#needsLeader);
    if (this.#scope.options.simulated === undefined && afterMs === undefined) react();
    else {
      const delayNs = afterMs === undefined ? 0 : drawMs(afterMs, this.#rng) * 1e6;
      this.#at(
        Math.max(event.atNs + delayNs, this.#nowNs()) + this.#rng.int(1, jitterMaxNs),
        react,
      );
    }
  }

  /** Sends no request, unless the fault needs a leader and the last known one does not serve. */
  #react(cause: Cause, mayLookUp: boolean): void {
    if (this.#isOver()) return;
    const { injector, options } = this.#scope;
    const { node } = cause.event;
    const known = { ...this.#scope.known, effects: injector.begun };
    const view =
      options.simulated !== undefined && this.#isDirect
        ? viewOf(known, byName(known.nodes, options.simulated.state.status))
        : { ...viewOf(known, {}), leader: this.#leader };
    const isNameless = node === null && namesRole(this.#entry.parameters, "event-node");
    const instance = isNameless ? "the response named no node" : this.#resolve(view, node);
    if (typeof instance !== "string") {
      const baseline = this.#baselines.take({ fault: this.#fault, instance }, node);
      this.#begin(instance, view, cause, baseline);
    } else if (mayLookUp) this.#lookUpLeader(() => this.#react(cause, false));
    else {
      this.#skip(instance);
      this.#nextNs = 0;
    }
  }

  #begin(instance: Instance, { leader }: ClusterView, cause?: Cause, baseline?: Baseline): void {
    if (leader !== null) {
      this.#scope.leaders.delete(leader);
      this.#scope.leaders.add(leader);
    }
    const { fault, everyMs, forMs } = this.#entry;
    const nowNs = this.#nowNs();
    const id = this.#scope.injector.ids.next(fault);
    const untilNs = Math.min(nowNs + drawMs(forMs, this.#rng) * 1e6, this.#scope.endNs);
    const direct = this.#isDirect;
    const start = baseline === undefined && !direct ? "probe" : "time";
    this.#baselines.stop();
    this.#obstacle = undefined;
    const injection = { id, fault: this.#fault, instance, untilNs, cause, baseline, direct };
    const run = this.#scope.begin({ ...injection, start, atNs: null }, (done) => {
      const node = this.#turn();
      if (done.isInjected) this.#visited.add(node);
      this.#hasTakenEffect ||= done.isEffective;
      this.#run = null;
      this.#count += 1;
      // Continuing would take down one node after the other.
      if (this.#isInTurn && done.isStuck) this.#obstacle = `${node} did not recover`;
      else {
        this.#nextNs = nowNs + (everyMs === undefined ? 0 : drawMs(everyMs, this.#rng) * 1e6);
        this.#awaitNext();
      }
    });
    if (run.phase !== "finished") this.#run = run;
  }

  /** The instances that the next event may ask for, whichever node it happens on and whichever node leads by then. */
  #candidates(): Target[] {
    const { known, injector } = this.#scope;
    const { when, parameters } = this.#entry;
    if (this.#needsLeader && !injector.needsQuiet()) this.#lookUpLeader(() => undefined);
    const isOfOther = when?.kind !== "new leader" && namesRole(parameters, "event-node");
    return known.nodes.flatMap((node) => {
      const instance = this.#resolve(wholeView(known, isOfOther ? this.#leader : node), node);
      return typeof instance === "string" ? [] : { fault: this.#fault, instance };
    });
  }

  #lookUpLeader(done: () => void): void {
    const { known, injector, options } = this.#scope;
    const before = this.#leader;
    findLeader({ ...known, effects: injector.begun }, options, null, (leader) => {
      // A silent node delays the result, so an event may have brought later news.
      if (this.#leader === before) this.#leader = leader;
      done();
    });
  }

  #resolve(view: ClusterView, eventNode: NodeName | null): Instance | string {
    return this.#scope.admission.resolveAtOnce(this.#fault, view, this.#draw(view, eventNode));
  }

  /** The same until an instance begins, so that the candidates make the same random choices as that instance. */
  #draw({ leader }: ClusterView, eventNode: NodeName | null): Draw {
    const oldLeader = [...this.#scope.leaders].findLast((node) => node !== leader);
    const cast = {
      each: this.#turn(),
      ...(eventNode !== null && { "event-node": eventNode }),
      ...(oldLeader !== undefined && { "old-leader": oldLeader }),
    };
    const parameters = withCast(this.#entry.parameters, cast);
    return { parameters, rng: this.#rng.fork(String(this.#count)) };
  }

  #turn(): NodeName {
    const { nodes } = this.#scope.known;
    return nodes[this.#count % nodes.length] ?? "";
  }

  #skip(reason: string): void {
    const { fault } = this.#entry;
    const { injector } = this.#scope;
    this.#obstacle = reason;
    if (!this.#skipReasons.has(reason))
      injector.emit("skip", { id: injector.ids.next(fault), fault, reason });
    this.#skipReasons.add(reason);
  }

  #isOver(): boolean {
    return this.#isStopped || this.#nowNs() >= this.#scope.endNs;
  }

  #at(ns: number, call: () => void): void {
    this.#timer = atMoment(this.#scope.options.clock, ns, call);
  }

  #nowNs(): number {
    return this.#scope.options.clock.now();
  }
}
