import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { RunEvent, Trigger } from "../../../cluster/interfaces/run-events.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { marked } from "../../effect.ts";
import { isInBackground } from "../../faults/shared/background.ts";
import { injectsIn } from "../../plan/fault-kinds.ts";
import type { FaultCall, FaultSpec, Inject, Step } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { failoverLimitMs, isEpisode } from "../../plan/sequence.ts";
import { type Cause, logTriggersIn, neverFired, waitKind } from "../../plan/triggers.ts";
import { nodesIn, wholeView } from "../../probes/view-cluster.ts";
import { toStoredName } from "../../stored-names.ts";
import { type Cast, castRoles, namesRole, withCast } from "../../targets/roles.ts";
import { peersOf } from "../../targets/subsets.ts";
import type { Leadership } from "../../verdict/leadership.ts";
import { lostBy, type Target } from "../admission.ts";
import type { FaultRun } from "../fault-run.ts";
import type { Baseline } from "../injector.ts";
import { poll, type Routine, resultOf, sleep } from "../interpreter.ts";
import type { Scope } from "../scope.ts";
import type { Recovery } from "./recovery.ts";
import { patienceMs, type Strike, type Takeovers } from "./takeovers.ts";

// An `Episode` runs any entry of a sequential schedule, whereas `isEpisode` is true only for the optional entries of a search.
// A `Strike` is an injected fault with the leaders that it targets. The cast maps roles, such as `follower`, to nodes. An event
// or service is owed if the system must provide it, and a fault with `outage: allowed` excuses that.

/** The limit of `until: new leader` in a schedule that has no other. */
const failoverDefaultMs = 30_000;
/** A log line gets at least the patience for an event that takes this long. */
const logUsualMs = 2500;

type Options = {
  readonly scope: Scope;
  readonly leadership: Leadership;
  readonly takeovers: Takeovers;
  readonly rng: Rng;
  readonly recovery: Pick<Recovery, "restartMs" | "startMs" | "demandWrite">;
  readonly recoveryMs: number;
};

/** Runs the script of a sequential schedule's entry. Its roles are the leader and its peers. */
export class Episode {
  cast: Cast = {};
  readonly #entry: FaultSpec;
  readonly #options: Options;
  /** By the ids of their steps. A step on the event's node has one for each node. */
  readonly #prepared = new Map<string, Target & { readonly baseline: Baseline | undefined }>();
  /** The nodes that the faults take away, as far as they are known. */
  readonly #lost: NodeName[] = [];
  /** The latest match of each log trigger since the latest action began. */
  readonly #logged = new Map<Trigger, RunEvent>();
  #onLogged: (() => void) | undefined;
  #cause: Cause | undefined;
  /** The event that a step waits for, unless it may not come. */
  #owed: Step["until"];
  /** By the ids of their steps. */
  readonly #strikes = new Map<string, Strike>();

  constructor(entry: FaultSpec, leader: NodeName | null, options: Options) {
    this.#entry = entry;
    this.#options = options;
    if (leader !== null && entry.steps !== undefined) this.#castAround(leader);
  }

  #castAround(leader: NodeName): void {
    const { scope, rng } = this.#options;
    this.cast = castRoles(peersOf(leader, wholeView(scope.known, leader)), leader, null, rng);
  }

  /** Probes the targets before the entry's own fault can hide them. Returns why a step is impossible, or null. */
  *prepare(first: Target): Routine<string | null> {
    if (this.#changesMembers(first)) return null;
    this.#lost.push(...lostBy(first));
    return yield* this.#prepareSteps();
  }

  /** Whether the steps of an episode will meet other members than its first fault does. */
  #changesMembers({ instance }: Pick<Target, "instance">): boolean {
    return (
      instance.effect.joined !== undefined &&
      isEpisode(this.#options.scope.options.spec, this.#entry) &&
      !isInBackground(this.#entry, "injection")
    );
  }

  /** Prepares the steps for the members after a change. Returns false if the change is incomplete, or a step is impossible. */
  *#followMembers(): Routine<boolean> {
    const { scope, leadership, takeovers, rng } = this.#options;
    if (scope.known.roster?.isChanging) return false;
    const members = nodesIn(scope.known);
    const leader = () => members.find((node) => leadership.leadersAt(scope.nowNs()).includes(node));
    const isKnown = (): boolean => !leadership.knowsLeader || leader() !== undefined;
    yield* poll(scope, isKnown, scope.nowMs() + patienceMs(takeovers.longestMs));
    this.#castAround(leader() ?? rng.pick(members));
    return (yield* this.#prepareSteps()) === null;
  }

  *#prepareSteps(): Routine<string | null> {
    const { scope, leadership } = this.#options;
    const standIns: NodeName[] = [];
    for (const act of injectsIn(this.#entry.steps ?? [])) {
      if (namesRole(act.parameters, "event-node")) {
        for (const node of scope.known.nodes)
          yield* this.#probe(act, { ...this.cast, "event-node": node });
        continue;
      }
      if (namesRole(act.parameters, "new-leader") || namesRole(act.parameters, "old-leader")) {
        if (!leadership.knowsLeader) return "no leader known";
        // Any peer stands in for the next leader.
        standIns.push(this.cast.follower ?? "");
        continue;
      }
      const target = yield* this.#probe(act, this.cast);
      if (typeof target === "string") return target;
      this.#lost.push(...lostBy(target));
    }
    return scope.admission.whyNeeded(this.#entry, [...this.#lost, ...standIns]);
  }

  *#probe(act: Inject, cast: Cast): Routine<Target | string> {
    const target = this.#resolve(act, cast);
    if (typeof target === "string") return target;
    const baseline = yield* resultOf<Baseline | null>((done) =>
      this.#options.scope.injector.probeAhead(target, done),
    );
    this.#prepared.set(keyOf(act, cast), { ...target, baseline: baseline ?? undefined });
    return target;
  }

  /** Runs the steps after the entry's own fault. */
  *play(first: Strike): Routine {
    const { scope, rng } = this.#options;
    const { fault, steps = [] } = this.#entry;
    this.#strikes.set(fault, first);
    // A failed upgrade stays active during its rollback, which the steps would disturb.
    const isRollingBack = first.run.hasFailedToInject && first.run.instance.effect.upgraded;
    if (isRollingBack && isEpisode(scope.options.spec, this.#entry)) return;
    if (this.#changesMembers(first.run) && !(yield* this.#followMembers())) return;
    const watches = logTriggersIn(steps).map((trigger) =>
      scope.watch(trigger, (event) => {
        this.#logged.set(trigger, event);
        this.#onLogged?.();
      }),
    );
    for (const { until, optional, afterMs, act, load } of first.run.phase === "active"
      ? steps
      : []) {
      this.#cause = undefined;
      const isLog = typeof until === "object" && until.kind === "log";
      const mayNotCome = optional ?? this.#entry.optional ?? (!isLog && this.#isExcused());
      this.#owed = mayNotCome ? undefined : until;
      const hasCome = until === undefined || (yield* this.#awaited(until, first));
      if (!hasCome) this.giveUp();
      this.#owed = undefined;
      if (!hasCome && isLog) break;
      yield* sleep(drawMs(afterMs, rng));
      if (act !== undefined) this.#logged.clear();
      if (act?.kind === "inject") yield* this.#inject(act, first);
      if (act?.kind === "heal") yield* this.#healOne(act.id);
      if (load) scope.options.sequence?.onEpisode?.(load, this.cast.leader ?? null);
    }
    for (const unwatch of watches) unwatch?.();
  }

  /** Records that the current wait was in vain. */
  giveUp(): void {
    if (this.#owed) this.#options.scope.unmet(waitKind, "trigger", neverFired(this.#owed));
  }

  /** Returns whether the event came. */
  *#awaited(until: NonNullable<Step["until"]>, { sinceNs }: Strike): Routine<boolean> {
    const { leadership } = this.#options;
    if (until === "new leader") {
      // The wait also ends if the faults have missed the leader.
      const isOver = yield* this.#untilNewLeader();
      return leadership.knowsLeader ? leadership.failovers.some(({ at }) => at > sinceNs) : isOver;
    }
    if (until.kind === "ready") return yield* this.#untilReady();
    return yield* until.kind === "writes"
      ? this.#untilWritten(until.count)
      : this.#untilLogged(until);
  }

  #isExcused(): boolean {
    return this.#runs().some(
      ({ phase, instance }) => phase === "active" && instance.effect.excused,
    );
  }

  /** Heals the remaining faults. Returns when the heals are verified. */
  *heal(): Routine {
    const runs = this.#runs();
    if (isEpisode(this.#options.scope.options.spec, this.#entry))
      for (const run of runs) if (!run.instance.effect.upgraded) run.end();
    for (const run of runs) yield* this.#tryNewVersion(run);
    for (const run of runs) run.end();
    yield* poll(this.#options.scope, () => runs.every(({ phase }) => phase === "finished"));
  }

  /** Whether an episode of a search could not restore the members, so that the quorum is unknown. */
  get hasStuckChange(): boolean {
    const isStuck = this.#runs().some((run) => run.isStuck && run.instance.effect.joined);
    return isStuck && isEpisode(this.#options.scope.options.spec, this.#entry);
  }

  /** An episode excuses every outage, so a version that serves nothing would go unnoticed. */
  *#tryNewVersion(run: FaultRun): Routine {
    const { scope, recovery, recoveryMs } = this.#options;
    if (!run.instance.effect.upgraded || !isEpisode(scope.options.spec, this.#entry)) return;
    yield* poll(scope, () => run.injectedNs !== null || run.phase === "finished");
    const isAlone = this.#runs().every((one) => (one === run) === (one.phase === "active"));
    if (isAlone && !run.hasFailedToInject)
      yield* recovery.demandWrite({ run, sinceNs: scope.nowNs(), hit: [] }, recoveryMs, recoveryMs);
  }

  *#healOne(id: string): Routine {
    const run = this.#strikes.get(id)?.run;
    if (run) yield* this.#tryNewVersion(run);
    run?.end();
    if (run && !isInBackground(this.#callOf(id), "heal"))
      yield* this.#until(() => run.phase === "verifying" || run.phase === "finished");
  }

  *#inject(act: Inject, first: Strike): Routine {
    const { scope, takeovers } = this.#options;
    const id = scope.injector.ids.next(act.fault, [this.#entry, act]);
    this.#recast(first);
    const prepared = this.#prepared.get(keyOf(act, this.cast));
    const found = prepared ?? this.#resolve(act, this.cast);
    const target = typeof found === "string" ? found : (this.#whyNotNow(found) ?? found);
    if (typeof target === "string") {
      if (!this.#entry.optional) scope.skip(act.fault, target, id);
      return;
    }
    this.#lost.push(...lostBy(target));
    const { situation } = this.#entry;
    const run = scope.begin({
      id,
      ...target,
      timing: { kind: prepared?.baseline ? "now" : "probe" },
      cause: this.#cause,
      leader: this.cast.leader,
      labels: { ...(situation && { situation }), partOf: first.run.id },
    });
    const hit = takeovers.seatsHitBy(run);
    yield* this.#until(() => isUnderWay(run, act));
    this.#strikes.set(act.id, { run, sinceNs: run.injectedNs ?? run.begunNs, hit });
  }

  #resolve(act: Inject, cast: Cast): Target | string {
    const { scope, rng } = this.#options;
    const draw = { ...withCast(act, cast), rng: rng.fork(toStoredName(act.id)) };
    return scope.admission.resolveAlone(draw, cast.leader ?? null);
  }

  /** The node of an event is known only now. It may be needed, or another fault may have stopped it. */
  #whyNotNow(target: Target): string | null {
    const { options, admission } = this.#options.scope;
    const active = this.#runs().filter(({ phase }) => phase === "active");
    const stopped = stoppedBy(active);
    if (
      isEpisode(options.spec, this.#entry) &&
      stoppedBy([target]).some((one) => stopped.includes(one))
    )
      return "its target is already stopped";
    return admission.whyNeeded(this.#entry, [...this.#lost, ...lostBy(target)]);
  }

  /** Resumes at the line itself, because the window after it may last only milliseconds. Returns whether the line came. */
  *#untilLogged(trigger: Trigger): Routine<boolean> {
    const { scope, recovery, takeovers } = this.#options;
    const limitMs = patienceMs(Math.max(logUsualMs, recovery.restartMs, takeovers.longestMs));
    yield* resultOf((done) => {
      const resume = (): void => {
        timer.cancel();
        this.#onLogged = undefined;
        done();
      };
      const timer = scope.options.clock.setTimer(limitMs, resume);
      this.#onLogged = () => this.#logged.has(trigger) && resume();
      this.#onLogged();
    });
    const event = this.#logged.get(trigger);
    if (event === undefined) return false;
    this.#cause = { trigger, event };
    this.cast = { ...this.cast, "event-node": event.node };
    return true;
  }

  /** Follows the failovers from the leader that the entry began with. */
  #recast({ sinceNs }: Strike): void {
    for (const { from, to, at } of this.#options.leadership.failovers)
      if (at > sinceNs && from === this.cast.leader)
        this.cast = { ...this.cast, leader: to, "old-leader": from, "new-leader": to };
  }

  /** An earlier fault on the same nodes may have caused the failover already. */
  *#untilNewLeader(): Routine<boolean> {
    const { scope, takeovers } = this.#options;
    const strikes = [...this.#strikes.values()];
    // The wait belongs to the latest fault, not to an action that runs next to it.
    const [, latest = strikes[0] as Strike] =
      [...this.#strikes].findLast(([id]) => !isInBackground(this.#callOf(id), "injection")) ?? [];
    const isReplaced = (strike: Strike): boolean =>
      String(strike.run.instance.targets) === String(latest.run.instance.targets) &&
      takeovers.hasHappened(strike);
    if (strikes.some(isReplaced)) return true;
    return yield* takeovers.until(latest, failoverLimitMs(scope.options.spec) ?? failoverDefaultMs);
  }

  /** A node may be unable to start while the other faults last. */
  *#untilReady(): Routine<boolean> {
    const { scope, recovery } = this.#options;
    const { restartMs, startMs } = recovery;
    const restarted = this.#runs().flatMap(({ healedNs, instance }) =>
      healedNs === null ? [] : instance.targets,
    );
    const startedMs =
      scope.nowMs() + Math.max(0, ...restarted.map((node) => startMs.get(node) ?? 0));
    const isReady = (): boolean => this.#runs().every(({ phase }) => phase !== "verifying");
    yield* poll(scope, isReady, scope.nowMs() + patienceMs(restartMs));
    yield* poll(scope, () => false, startedMs);
    return isReady();
  }

  /** Where service is owed, the wait shows whether it resumes within the limit. Otherwise it allows for a restart and an election. */
  *#untilWritten(count: number): Routine<boolean> {
    const { scope, leadership, recovery, takeovers, recoveryMs } = this.#options;
    const [sinceNs, countMin] = [scope.nowNs(), leadership.writeCount + count];
    const limitMs = this.#isExcused()
      ? patienceMs(recovery.restartMs + takeovers.longestMs)
      : recoveryMs;
    const isMet = () => leadership.hasWrittenSince(sinceNs) && leadership.writeCount >= countMin;
    yield* poll(scope, isMet, scope.nowMs() + limitMs);
    return isMet();
  }

  /** The next step must follow closely, to hit a window such as a start. */
  #until(isMet: () => boolean): Routine {
    return poll(this.#options.scope, isMet, Infinity, 10);
  }

  #callOf(id: string): FaultCall {
    return injectsIn(this.#entry.steps ?? []).find((act) => act.id === id) ?? this.#entry;
  }

  #runs(): FaultRun[] {
    return [...this.#strikes.values()].map(({ run }) => run);
  }
}

/** Whether a script may continue after this injection. */
export function isUnderWay(run: FaultRun, call: FaultCall): boolean {
  const isReached = isInBackground(call, "injection") ? run.isInjected : run.injectedNs !== null;
  return isReached || run.phase === "finished";
}

function keyOf({ id, parameters }: Inject, cast: Cast): string {
  return namesRole(parameters, "event-node") ? `${id}/${cast["event-node"]}` : id;
}

function stoppedBy(faults: readonly Pick<Target, "instance">[]): NodeName[] {
  const effects = faults.map(({ instance }) => instance.effect);
  return [...marked(effects, "down"), ...marked(effects, "paused")];
}
