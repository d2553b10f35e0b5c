import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/rng.ts";
import { traitsOf } from "../../known-faults.ts";
import { leaderUseOf } from "../../plan/leader-use.ts";
import type { FaultSpec, Range } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { hasRoomForFailover, quietOf, withoutLeader } from "../../plan/sequence.ts";
import { callWithinMs } from "../../targets/edges.ts";
import { namesRole, withCast } from "../../targets/roles.ts";
import { tooLate } from "../../verdict/fault-records.ts";
import type { Seat } from "../../verdict/seat.ts";
import type { FaultRun } from "../fault-run.ts";
import { type Routine, resultOf, sleep } from "../interpreter.ts";
import type { NemesisOptions } from "../nemesis-options.ts";
import type { Scope } from "../scope.ts";
import type { Task, Turn } from "../tasks.ts";
import { forEachEdge, untilCallsResume } from "./pace-edges.ts";

const pollMs = 100;
/** A `ready` probe may start a process in the node. */
const readyPollMs = 500;
/** The healthy time between two faults. */
const gapMs: Range = { from: 1500, to: 2500 };
/** An application gets many short faults, and its call graph shows when it works again. */
const applicationGapMs: Range = { from: 200, to: 400 };
/** A fault lasts this much longer after the failover, so that clients use the old and the new leader side by side. */
const overlapMs: Range = { from: 2000, to: 4000 };
/** Where no failover can be observed, a write this long after the injection takes its place. */
const blindHoldMs = 4000;
/** A schedule with few faults repeats for this long, because a few seconds of load would prove little. */
const loadMsMin = 30_000;
/** A slow system gets this many passes to acknowledge enough writes for a verdict. */
const passesMax = 3;
/** A shorter fault is not worth starting. */
const holdMsMin = 1000;
/** A fault whose effect was not seen is tried this often in total. */
const attemptsMax = 3;

type Load = NonNullable<NemesisOptions["sequence"]>;

/** Where the leader is unknown, each node is `guessed` to lead. Where there are several, each `seat` has its own attempt. */
type Attempt = {
  readonly entry: FaultSpec;
  readonly count: number;
  readonly guessed?: NodeName;
  readonly seat?: string;
};

/** The leaves of a sequential schedule. Each fault starts when the system has recovered from the previous one. */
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
  /** The nodes that accepted writes before the latest fault. Until they all do again, the next fault could break the quorum. */
  #writers: readonly NodeName[] = [];
  /** The nodes that were not ready within the recovery limit. Later faults do not wait for them. */
  readonly #absent = new Set<NodeName>();
  /** The seats that have had their turn. */
  readonly #tried = new Set<string>();
  #latestId: string | undefined;

  constructor(scope: Scope, entries: readonly FaultSpec[], load: Load, rng: Rng) {
    const { spec, durationMs } = scope.options;
    this.#scope = scope;
    this.#entries = entries;
    this.#load = load;
    this.#rng = rng;
    this.#endMs = scope.startedNs / 1e6 + durationMs - spec.quiet.lastMs;
    // A short load may shorten the default, but not what the schedule asks for.
    this.#gapMs = scope.injector.calls ? 0 : quietOf(spec).firstMs - spec.quiet.firstMs;
  }

  /** Runs the entry at this index, with its retries. */
  inject(entry: FaultSpec, index: number): Task {
    const task: Task = { run: (turn) => this.#run(task, entry, index, turn) };
    return task;
  }

  *#run(task: Task, entry: FaultSpec, index: number, turn: Turn | undefined): Routine<true> {
    const scope = this.#scope;
    const { nodes } = scope.known;
    const { leadership, waitsForWriters } = this.#load;
    const later = this.#entries
      .slice(index + 1)
      .flatMap((one) => forEachEdge(scope, one))
      .flatMap((one) => (namesRole(one.parameters, "each") ? nodes.map(() => one) : one));
    later.unshift(...Array<FaultSpec>(turn?.leftCount ?? 0).fill(entry));
    this.#pending = [...forEachEdge(scope, entry), ...later].map((one) => ({
      entry: one,
      count: 1,
    }));
    while (this.#pending.length > later.length && !turn?.runs.at(-1)?.isStuck) {
      const healedNs = scope.nowNs();
      yield* this.#untilRecovered(Math.min(this.#gapMs, this.#shareMs() / 3));
      // No later fault fits either, so wait for the stop.
      if (this.#endMs - scope.nowMs() < holdMsMin) yield* resultOf(() => undefined);
      const leader = leadership.leaderAt(scope.nowNs());
      if (leader === null || leadership.isDivided)
        this.#pending.unshift(...this.#forEachLeader(this.#pending.splice(0, 1)));
      // The regular clients of an application may have left a replica that `hasServedSince` still reaches.
      if (waitsForWriters && !scope.options.hasServedSince)
        this.#writers = leadership.writersSince(healedNs);
      const seat = leadership.targets().find(({ name }) => name === this.#pending[0]?.seat);
      for (const { seat: name } of this.#pending) if (name !== undefined) this.#tried.add(name);
      const limitMs = this.#limitMs(entry, seat);
      const attempt = this.#pending.shift() as Attempt;
      const run = this.#begin(attempt, turn?.node, seat ? seat.leader : leader);
      if (run === undefined) {
        task.obstacle = "the fault was skipped";
        yield* sleep(pollMs);
      } else {
        turn?.runs.push(run);
        this.#latestId = run.id;
        const hit = leadership
          .seats()
          .filter(({ name, isServing }) => isServing || name === seat?.name)
          .flatMap((one) => (run.instance.targets.includes(one.leader ?? "") ? one.name : []));
        yield* this.#hold(run, entry, limitMs, hit);
        // A node that leads several shards needs only one fault for all of them.
        if (run.isEffective)
          this.#pending = this.#pending.filter((one) => !hit.some((name) => name === one.seat));
        else if (attempt.count < attemptsMax && !traitsOf(entry.fault).onEdge)
          this.#pending.unshift({ ...attempt, count: attempt.count + 1 });
      }
      this.#gapMs = drawMs(scope.injector.calls ? applicationGapMs : gapMs, this.#rng);
    }
    return true;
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
    this.#gapMs = drawMs(gapMs, this.#rng);
    if (this.#entries.length > 0 && (isTimed || shortMs > 0 || needsWrites || hasNewSeat))
      return true;
    if (isTimed) return false;
    // Clients keep working while the system recovers, so that the `recovery` check sees how long it takes.
    yield* this.#untilRecovered(0);
    yield* sleep(Math.max(shortMs, quietOf(spec).lastMs));
    onEnd();
    return false;
  }

  #skipPending(): void {
    if (this.#pass > 1) return;
    for (const { fault, parameters } of new Set(this.#pending.map(({ entry }) => entry)))
      if (!namesRole(parameters, "each")) this.#scope.skip(fault, tooLate);
  }

  /** Waits until writes succeed again and the nodes agree on one leader, or for the recovery limit. */
  *#untilRecovered(healthyMs: number): Routine {
    const scope = this.#scope;
    const { leadership, recoveryMs } = this.#load;
    const sinceNs = scope.nowNs();
    const untilMs = Math.min(scope.nowMs() + recoveryMs, this.#endMs);
    const isRecovered = (): boolean =>
      leadership.hasWrittenSince(sinceNs) &&
      this.#writers.every((node) => leadership.writersSince(sinceNs).includes(node)) &&
      (!leadership.knowsLeader || leadership.leaderAt(scope.nowNs()) !== null);
    const { calls } = scope.injector;
    yield* this.#poll(isRecovered, untilMs);
    const isWhole = (): boolean =>
      scope.options.hasServedSince?.(sinceNs) !== false && isRecovered();
    // Asking now lets the operations run during the healthy time.
    isWhole();
    if (calls === undefined) yield* sleep(healthyMs);
    else yield* untilCallsResume(scope, calls, { healthyMs, untilMs, after: this.#latestId });
    yield* this.#poll(isWhole, untilMs);
    const hasTimedOut = !isWhole() && untilMs < this.#endMs;
    // A later restart would repair a client that never reconnects, and hide the bug.
    if (calls !== undefined && (calls.hasBrokenEdge || hasTimedOut)) {
      // As in the first pass, the remaining faults count as skipped.
      this.#pass = 1;
      this.#load.onEnd();
      yield* resultOf(() => undefined);
    }
    yield* this.#untilReady(untilMs);
  }

  /** A node that was isolated or paused may need as long to rejoin as a restarted one. */
  *#untilReady(untilMs: number): Routine {
    const { control } = this.#scope.options;
    const awaited = control.nodes.filter((node) => control.isReady && !this.#absent.has(node));
    const probeAtMs = new Map(awaited.map((node) => [node, 0]));
    const probe = (node: NodeName): void => {
      probeAtMs.set(node, Infinity);
      control.isReady?.(node, (isReady) => {
        if (isReady) probeAtMs.delete(node);
        else probeAtMs.set(node, this.#scope.nowMs() + readyPollMs);
      });
    };
    yield* this.#poll(() => {
      for (const [node, atMs] of probeAtMs) if (this.#scope.nowMs() >= atMs) probe(node);
      return probeAtMs.size === 0;
    }, untilMs);
    for (const node of probeAtMs.keys()) this.#absent.add(node);
  }

  /** Returns undefined if the fault was skipped. */
  #begin({ entry, guessed, seat }: Attempt, each: NodeName | undefined, leader: NodeName | null) {
    const scope = this.#scope;
    const id = scope.injector.ids.next(entry.fault, [entry, each, guessed, seat]);
    const draw = { ...withCast(entry, { each }), rng: this.#rng.fork(id) };
    const target = scope.admission.resolveAlone(draw, guessed ?? leader);
    if (typeof target === "string") return scope.skip(entry.fault, target, id);
    const isGuess = guessed !== undefined && guessed !== leader;
    const instance = isGuess ? withoutLeader(target.instance) : target.instance;
    const plannedMs = entry.until === undefined ? entry.forMs.from : undefined;
    return scope.begin({ id, ...target, instance, timing: { kind: "probe" }, leader, plannedMs });
  }

  /** Keeps the fault active for `limitMs`, or until shortly after the failover. Then waits until it is healed. */
  *#hold(run: FaultRun, entry: FaultSpec, limitMs: number, hit: readonly string[]): Routine {
    const { onProgress } = this.#scope.options;
    yield* this.#poll(() => run.injectedNs !== null || run.phase === "finished");
    // A fault on an edge counts from the first call that it affects.
    const awaitsCall = traitsOf(entry.fault).onEdge === "traps";
    if (awaitsCall) yield* this.#poll(() => !run.isUnproven, this.#scope.nowMs() + callWithinMs);
    const sinceNs = awaitsCall && !run.isUnproven ? this.#scope.nowNs() : (run.injectedNs ?? 0);
    const waits = entry.until === "failover" && run.phase === "active";
    const leader = this.#load.leadership.leaderAt(sinceNs);
    const isSpared = hit.length === 0 && leader !== null && !run.instance.targets.includes(leader);
    const what =
      this.#load.leadership.knowsLeader && !isSpared ? "a failover" : "writes to continue";
    if (waits) onProgress?.(`${run.id}: waiting up to ${Math.round(limitMs / 1000)} s for ${what}`);
    const hasTakenOver = (): boolean => waits && this.#hasTakenOver(run, sinceNs, hit);
    yield* this.#poll(() => run.phase !== "active" || hasTakenOver(), sinceNs / 1e6 + limitMs);
    const longerMs = Math.min(drawMs(overlapMs, this.#rng), this.#shareMs() / 2);
    yield* sleep(hasTakenOver() ? longerMs : 0);
    run.end();
    yield* this.#poll(() => run.phase === "finished");
  }

  #hasTakenOver(
    { instance: { targets, effect } }: FaultRun,
    sinceNs: number,
    hit: readonly string[],
  ): boolean {
    const { leadership } = this.#load;
    if (this.#scope.known.nodes.length === 1) return true;
    const hasFailedOver = ({ failovers }: Pick<Seat, "failovers">): boolean =>
      failovers.some(({ to, at }) => at > sinceNs && !targets.includes(to));
    const due = leadership
      .seats()
      .filter(({ name, canFailOver }) => canFailOver && hit.includes(name));
    if (due.length > 0) return due.every(hasFailedOver);
    if (leadership.isDivided) return this.#scope.nowNs() - sinceNs >= blindHoldMs * 1e6;
    if (leadership.knowsLeader) {
      if (hasFailedOver(leadership)) return true;
      // If the fault missed the leader, no failover is coming.
      const leader = leadership.leaderAt(this.#scope.nowNs());
      if (leader === null || targets.includes(leader)) return false;
    }
    // An isolated leader may keep acknowledging writes, and these responses do not say who sent them.
    if (leadership.source === "unknown" && effect.cut !== undefined) return false;
    return leadership.hasWrittenSince(sinceNs + blindHoldMs * 1e6, targets[0]);
  }

  /** The first failover of each seat gets all the time that it needs. Otherwise the faults share what is left of the load. */
  #limitMs({ forMs, until }: FaultSpec, seat: Seat | undefined): number {
    const { spec, durationMs } = this.#scope.options;
    const { knowsLeader, failovers } = this.#load.leadership;
    const wantedMs = Math.min(drawMs(forMs, this.#rng), this.#endMs - this.#scope.nowMs());
    const isFirstFailover =
      until === "failover" && knowsLeader && !(seat?.wasForced ?? failovers.length > 0);
    if (isFirstFailover && hasRoomForFailover(spec, durationMs)) return wantedMs;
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
      (attempt.guessed ?? attempt.seat) === undefined && leaderUseOf(attempt.entry) === "target"
        ? aims.map((aim) => ({ ...attempt, ...aim }))
        : attempt,
    );
  }

  *#poll(isMet: () => boolean, untilMs = Infinity): Routine {
    while (!isMet() && this.#scope.nowMs() < untilMs) yield* sleep(pollMs);
  }
}
