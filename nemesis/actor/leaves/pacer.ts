// The pacer runs a sequential schedule at the speed of the system under test. For each entry, it waits until the system has
// recovered, injects the fault, holds it, runs the entry's script and heals. One round through the entries is a pass.
//
// Take `{ fault: kill, nodes: leader, until: failover, for: 30s }`. The pacer waits until writes succeed, and kills the leader
// n1. If n2 takes over after 3 s, it restarts n1 a few seconds later, long before the 30 s are over. If the kill has no
// visible effect, the pacer makes another attempt. With several shards, it makes an attempt on the leader of each.
// A seat is one such position of leader. In an application, it makes an attempt on each edge: a caller with its callee.
//
// A `Budget` limits the optional entries. The pacer decides no verdict: the claims do that, from the records of its faults.

import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../known-faults.ts";
import { aimsAtLeader } from "../../plan/leader-use.ts";
import type { FaultSpec, Range } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { drawPass, hasRoomForFailover, quietOf, withoutLeader } from "../../plan/sequence.ts";
import { callLimitMs } from "../../targets/edges.ts";
import { namesRole, withCast } from "../../targets/roles.ts";
import type { Seat } from "../../verdict/seat.ts";
import type { FaultRun } from "../fault-run.ts";
import { poll, type Routine, resultOf, sleep } from "../interpreter.ts";
import type { NemesisOptions } from "../nemesis-options.ts";
import type { Scope } from "../scope.ts";
import type { Task, Turn } from "../tasks.ts";
import { type Budget, budgetOf } from "./budget.ts";
import { Episode, isUnderWay } from "./episode.ts";
import { forEachEdge, rerouted } from "./pace-edges.ts";
import { Recovery } from "./recovery.ts";
import { type Strike, Takeovers } from "./takeovers.ts";

const pollMs = 100;
/** The healthy time between two faults. */
const gapMs: Range = { from: 1500, to: 2500 };
/** An application gets many short faults, and its call graph shows when it works again. */
const applicationGapMs: Range = { from: 200, to: 400 };
/** Unlike a cluster, the only node of a system file serves nothing during its faults. Bugs of concurrency need this time before them. */
const singleServerQuietMs = 7000;
/** A fault lasts this much longer after the failover, so that clients use the old and the new leader side by side. */
const overlapMs: Range = { from: 2000, to: 4000 };
/** A schedule with few faults repeats for this long, because a few seconds of load would prove little. */
const loadMsMin = 30_000;
/** A slow system gets this many passes to acknowledge enough writes for a verdict. */
const passesMax = 3;
/** A shorter fault is not worth starting. */
const holdMsMin = 1000;
/** A fault whose effect was not seen is tried this often in total. */
const attemptsMax = 3;
/** In a load with a duration, optional entries leave this much time to each of the others. */
const attemptMs = 4000;

type Load = NonNullable<NemesisOptions["sequence"]>;

/** Where the leader is unknown, each node is `guessed` to lead. Where there are several, each `seat` has its own attempt. */
type Attempt = {
  readonly entry: FaultSpec;
  readonly count: number;
  readonly guessed?: NodeName;
  readonly seat?: string;
};

/** The leaves of a sequential schedule. */
export class Pacer {
  /** Decides whether another pass follows. Otherwise ends a load that has no duration. */
  readonly endPass: Task = { run: () => this.#endPass(), stop: () => this.#skipPending() };
  readonly #scope: Scope;
  readonly #entries: readonly FaultSpec[];
  readonly #load: Load;
  readonly #rng: Rng;
  readonly #endMs: number;
  /** The attempts of this pass that have not begun. They share the rest of the load. */
  #pending: Attempt[] = [];
  #pass = 1;
  /** The healthy time before the next fault. */
  #gapMs: number;
  /** The seats that have had their turn. */
  readonly #tried = new Set<string>();
  /** The entries of this pass. */
  #order: readonly FaultSpec[] = [];
  /** Whether the system has recovered, and no fault has begun since. */
  #isRested = false;
  /** What the system lacked, if the load ends because it did not recover. */
  #stuck: string | undefined;
  #playing: Episode | undefined;
  readonly #budget: Budget;
  readonly #takeovers: Takeovers;
  readonly #recovery: Recovery;

  constructor(scope: Scope, entries: readonly FaultSpec[], load: Load, rng: Rng) {
    const { spec, durationMs, operationMs } = scope.options;
    this.#scope = scope;
    this.#entries = entries;
    this.#load = load;
    this.#rng = rng;
    this.#budget = budgetOf(scope, rng);
    this.#recovery = new Recovery(scope, load, rng);
    this.#takeovers = new Takeovers(scope, load.leadership);
    this.#endMs = scope.startedNs / 1e6 + durationMs - spec.quiet.lastMs;
    const isSingleServer = scope.known.nodes.length === 1 && operationMs !== undefined;
    const firstMs = Math.max(quietOf(spec).firstMs, isSingleServer ? singleServerQuietMs : 0);
    // A short load may shorten the default, but not what the schedule asks for.
    this.#gapMs = scope.injector.calls ? 0 : firstMs - spec.quiet.firstMs;
  }

  /** Returns the entries of the next pass, in order. */
  readonly beginPass = (): readonly FaultSpec[] => {
    this.#order = drawPass(this.#entries, this.#rng.fork(`pass-${this.#pass}`));
    this.#budget.beginPass();
    return this.#order;
  };

  /** Runs the entry, with its retries. */
  inject(entry: FaultSpec): Task {
    const task: Task = { run: (turn) => this.#run(task, entry, turn) };
    return task;
  }

  *#run(task: Task, entry: FaultSpec, turn: Turn | undefined): Routine<true> {
    const scope = this.#scope;
    const { nodes } = scope.known;
    const later = this.#order
      .slice(this.#order.indexOf(entry) + 1 || Infinity)
      .filter(({ optional }) => !optional)
      .flatMap((one) => forEachEdge(scope, one))
      .flatMap((one) => (namesRole(one.parameters, "each") ? nodes.map(() => one) : one));
    later.unshift(...Array<FaultSpec>(turn?.leftCount ?? 0).fill(entry));
    const own =
      entry.optional && !this.#hasSpareTime(later.length) ? [] : forEachEdge(scope, entry);
    if (own.length === 0 && this.#budget.omitsAtOnce(entry)) return true;
    this.#pending = [...this.#inOrder(entry, own), ...later].map((one) => ({
      entry: one,
      count: 1,
    }));
    const startedMs = scope.nowMs();
    while (this.#pending.length > later.length && !turn?.runs.at(-1)?.isStuck) {
      const hasBegun = yield* this.#attempt(entry, turn);
      if (hasBegun && isOnce(entry)) this.#pending.splice(0, this.#pending.length - later.length);
      if (hasBegun) continue;
      task.obstacle = "the fault was skipped";
      yield* sleep(pollMs);
    }
    if (entry.optional) this.#budget.spend(scope.nowMs() - startedMs);
    // A pass must take time even if it leaves everything out.
    if (own.length === 0) yield* sleep(pollMs);
    return true;
  }

  /** Makes the first pending attempt, once the system has recovered. Returns whether its fault began. */
  *#attempt(entry: FaultSpec, turn: Turn | undefined): Routine<boolean> {
    const scope = this.#scope;
    const { leadership } = this.#load;
    const healedNs = scope.nowNs();
    if (!this.#isRested) yield* this.#untilRecovered(Math.min(this.#gapMs, this.#shareMs() / 3));
    // No later fault fits either, so wait for the stop.
    if (this.#endMs - scope.nowMs() < holdMsMin) yield* resultOf(() => undefined);
    const anyLeader = leadership.leaderAt(scope.nowNs());
    if (anyLeader === null || leadership.isDivided)
      this.#pending.unshift(
        ...this.#inOrder(entry, this.#forEachLeader(this.#pending.splice(0, 1))),
      );
    if (!this.#isRested) this.#recovery.noteWriters(healedNs);
    const seat = leadership.targets().find(({ name }) => name === this.#pending[0]?.seat);
    for (const { seat: name, entry } of this.#pending)
      if (name !== undefined && !entry.optional) this.#tried.add(name);
    const limitMs = this.#limitMs(entry, seat);
    const attempt = this.#pending.shift() as Attempt;
    const aimed = { ...attempt, entry: rerouted(scope, attempt.entry, entry) };
    const begun = yield* this.#begin(aimed, turn?.node, seat ? seat.leader : anyLeader);
    this.#isRested = begun === undefined && entry.optional === true;
    if (begun !== undefined) {
      const { run, episode } = begun;
      turn?.runs.push(run);
      const hit = this.#takeovers.seatsHitBy(run, seat?.name);
      const strike = yield* this.#hold(run, entry, limitMs, hit);
      this.#playing = episode;
      yield* episode.play(strike);
      if (entry.until === "end") yield* this.#endLoadAfterWrite(strike);
      this.#load.onEpisodeEnd?.();
      yield* episode.heal();
      if (episode.hasStuckChange) this.#stuck = "the original members were not restored";
      this.#recovery.follow(run, entry.steps !== undefined);
      // A node that leads several shards needs only one fault for all of them.
      if (run.isEffective)
        this.#pending = this.#pending.filter((one) => !hit.some((name) => name === one.seat));
      else if (attempt.count < attemptsMax && !traitsOf(entry.fault).onEdge)
        this.#pending.unshift({ ...attempt, count: attempt.count + 1 });
    }
    this.#gapMs = drawMs(this.#gaps(scope.injector.calls && applicationGapMs), this.#rng);
    return begun !== undefined;
  }

  /** An entry that runs only once gets a random one of its edges or leaders. */
  #inOrder<Aim>(entry: FaultSpec, aims: readonly Aim[]): readonly Aim[] {
    return isOnce(entry) ? this.#rng.shuffle(aims) : aims;
  }

  #gaps(byDefault: Range = gapMs): Range {
    return this.#scope.options.spec.gapMs ?? byDefault;
  }

  /** Whether an optional entry may start, with this many other attempts to follow it. */
  #hasSpareTime(laterCount: number): boolean {
    const leftMs = this.#endMs - this.#scope.nowMs();
    return this.#budget.hasTime() && leftMs >= (laterCount + 2) * attemptMs;
  }

  *#endPass(): Routine<boolean> {
    const { spec, durationMs } = this.#scope.options;
    const { leadership, writesMin, onEnd } = this.#load;
    const { writeCount } = leadership;
    const isTimed = Number.isFinite(durationMs);
    const shortMs = this.#scope.startedNs / 1e6 + loadMsMin - this.#scope.nowMs();
    // A system that is far from the minimum would not reach it in the remaining passes either.
    const needsWrites = writeCount < writesMin && writeCount * passesMax >= writesMin * this.#pass;
    // A shard may get its first write only after the faults on the leaders.
    const hasNewSeat =
      this.#tried.size > 0 &&
      this.#pass < passesMax &&
      leadership.targets().some(({ name }) => !this.#tried.has(name));
    this.#pass += 1;
    this.#gapMs = drawMs(this.#gaps(), this.#rng);
    if (this.#order.length > 0 && (isTimed || shortMs > 0 || needsWrites || hasNewSeat))
      return true;
    if (isTimed) return false;
    // Clients keep working while the system recovers, so that the `recovery` check sees how long it takes.
    yield* this.#untilRecovered(0);
    yield* sleep(Math.max(shortMs, quietOf(spec).lastMs));
    const last = this.#entries.find(({ until }) => until === "end");
    this.#gapMs = 0;
    if (last !== undefined) yield* this.inject(last).run();
    onEnd();
    return false;
  }

  #skipPending(): void {
    if (this.#pass === 1) this.#playing?.giveUp();
    if (this.#pass > 1) return;
    for (const entry of new Set(this.#pending.map((one) => one.entry)))
      if (!namesRole(entry.parameters, "each") && this.#budget.recordsSkip(entry))
        this.#scope.skipRest(entry.fault, this.#stuck);
  }

  /** A later restart would repair a client that never reconnects, and hide the bug. So the load ends if an application or a search is stuck. */
  *#untilRecovered(healthyMs: number): Routine {
    this.#stuck ??= (yield* this.#recovery.wait(healthyMs, this.#endMs)) ?? undefined;
    if (this.#stuck === undefined) return;
    // As in the first pass, the remaining faults count as skipped.
    this.#pass = 1;
    // The fault that ends the load is in no pass. After the last of the others, only its record shows that the system was stuck.
    const last = this.#entries.find(({ until }) => until === "end");
    if (last !== undefined) this.#pending.push({ entry: last, count: 1 });
    yield* this.#endLoad();
  }

  /** Returns undefined if the fault was skipped. */
  *#begin(
    { entry, guessed, seat }: Attempt,
    each: NodeName | undefined,
    leader: NodeName | null,
  ): Routine<{ readonly run: FaultRun; readonly episode: Episode } | undefined> {
    const scope = this.#scope;
    const id = scope.injector.ids.next(entry.fault, [entry, each, guessed, seat]);
    const episode = new Episode(entry, guessed ?? leader, {
      scope,
      leadership: this.#load.leadership,
      takeovers: this.#takeovers,
      rng: this.#rng.fork(`${id}/steps`),
      recovery: this.#recovery,
      recoveryMs: this.#load.recoveryMs,
    });
    const draw = { ...withCast(entry, { ...episode.cast, each }), rng: this.#rng.fork(id) };
    const own = scope.admission.resolveAlone(draw, guessed ?? leader);
    const target = typeof own === "string" ? own : ((yield* episode.prepare(own)) ?? own);
    // An optional entry that does not apply is no gap in the schedule.
    if (typeof target === "string")
      return entry.optional && !scope.admission.exclusions.has(target)
        ? undefined
        : scope.skip(entry.fault, target, id, entry.situation);
    yield* this.#budget.prepare(entry, guessed ?? leader);
    const isGuess = guessed !== undefined && guessed !== leader;
    const { until, situation, forMs } = entry;
    const run = scope.begin({
      id,
      ...target,
      instance: isGuess ? withoutLeader(target.instance) : target.instance,
      timing: { kind: "probe" },
      leader,
      plannedMs: until === undefined ? forMs.from : undefined,
      ...(situation && { labels: { situation } }),
    });
    return { run, episode };
  }

  /** Keeps the fault active for `limitMs`, or until shortly after the failover. A script follows the failover at once. */
  *#hold(run: FaultRun, entry: FaultSpec, limitMs: number, hit: string[]): Routine<Strike> {
    const scope = this.#scope;
    yield* poll(scope, () => isUnderWay(run, entry));
    // A fault on an edge counts from the first call that it affects.
    const { suite } = this.#load;
    const { onEdge, onClientTraffic } = traitsOf(entry.fault);
    const awaitsCall = onEdge === "traps" || (suite !== undefined && onClientTraffic);
    const untilMs = scope.nowMs() + callLimitMs(suite);
    if (awaitsCall) yield* poll(scope, () => !run.isUnproven, untilMs);
    // A short fault could pass while the suite is starting.
    else if (suite && !onEdge)
      yield* poll(scope, () => suite.askedNs >= (run.injectedNs ?? 0), untilMs);
    const sinceNs = awaitsCall && !run.isUnproven ? scope.nowNs() : (run.injectedNs ?? run.begunNs);
    const strike = { run, sinceNs, hit };
    const waits = entry.until === "failover" && run.phase === "active";
    const isReplaced = waits && (yield* this.#takeovers.until(strike, limitMs));
    if (entry.until === "write")
      yield* this.#recovery.demandWrite(strike, limitMs, entry.forMs.from);
    else if (!waits) yield* poll(scope, () => run.phase !== "active", sinceNs / 1e6 + limitMs);
    const gaps = scope.options.spec.gapMs;
    const overlap = gaps === undefined ? overlapMs : { from: 2 * gaps.from, to: 2 * gaps.to };
    const longerMs = Math.min(drawMs(overlap, this.#rng), this.#shareMs() / 2);
    yield* sleep(isReplaced && entry.steps === undefined ? longerMs : 0);
    return strike;
  }

  /** At a low rate, the fault may not have met a write yet. */
  *#endLoadAfterWrite({ sinceNs }: Strike): Routine {
    const { leadership, recoveryMs } = this.#load;
    yield* poll(
      this.#scope,
      () => leadership.hasSentWriteSince(sinceNs),
      this.#scope.nowMs() + recoveryMs / 3,
    );
    yield* this.#endLoad();
  }

  /** Never returns, because the end of the load stops the schedule and heals its faults. */
  *#endLoad(): Routine {
    this.#load.onEnd();
    yield* resultOf(() => undefined);
  }

  /** The first failover of each seat gets all the time that it needs. Otherwise the faults share what is left of the load. */
  #limitMs({ forMs, until }: FaultSpec, seat: Seat | undefined): number {
    const { spec, durationMs } = this.#scope.options;
    const { knowsLeader, failovers } = this.#load.leadership;
    const wantedMs = Math.min(drawMs(forMs, this.#rng), this.#endMs - this.#scope.nowMs());
    const isFirstFailover =
      until === "failover" && knowsLeader && !(seat?.wasForced ?? failovers.length > 0);
    if ((isFirstFailover || until === "write") && hasRoomForFailover(spec, durationMs))
      return wantedMs;
    return Math.min(wantedMs, Math.max(holdMsMin, (this.#shareMs() * 2) / 3));
  }

  /** The time for each pending attempt. After the first pass there is no hurry. */
  #shareMs(): number {
    const { knowsLeader, isDivided } = this.#load.leadership;
    const left = knowsLeader && !isDivided ? this.#pending : this.#forEachLeader(this.#pending);
    const count = this.#pass > 1 ? 1 : Math.max(1, left.length);
    return Math.max(0, this.#endMs - this.#scope.nowMs()) / count;
  }

  /** Replaces each attempt on the leader with one on every seat. Without seats, any node may be the leader. */
  #forEachLeader(attempts: readonly Attempt[]): Attempt[] {
    const seats = this.#load.leadership.targets().map(({ name }) => ({ seat: name }));
    const aims = seats.length > 0 ? seats : this.#scope.known.nodes.map((guessed) => ({ guessed }));
    return attempts.flatMap((attempt) =>
      (attempt.guessed ?? attempt.seat) === undefined && aimsAtLeader(attempt.entry)
        ? aims.map((aim) => ({ ...attempt, ...aim }))
        : attempt,
    );
  }
}

function isOnce({ optional, until }: FaultSpec): boolean {
  return optional === true || until === "end";
}
