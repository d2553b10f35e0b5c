import type { Control } from "../../cluster/interfaces/control.ts";
import type { Clock, NodeName, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import { leaderUseOf } from "../plan/leader-use.ts";
import type { FaultSpec, NemesisSpec, Range } from "../plan/nemesis-spec.ts";
import { drawMs } from "../plan/plan-faults.ts";
import { hasRoomForFailover, quietOf, withoutLeader } from "../plan/sequence.ts";
import { namesRole, withCast } from "../targets/roles.ts";
import { tooLate } from "../verdict/fault-records.ts";
import type { Leadership } from "../verdict/leadership.ts";
import type { FaultRun } from "./fault-run.ts";
import type { Scope } from "./scope.ts";

const pollMs = 100;
/** A `ready` probe may start a process in the node. */
const readyPollMs = 500;
/** The healthy time between two faults. */
const gapMs: Range = { from: 1500, to: 2500 };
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

export type SequenceOptions = {
  readonly spec: NemesisSpec;
  /** The length of the load. Infinite: the load ends when the sequence has run once. */
  readonly durationMs: number;
  /** How long to wait for the system to recover before the next fault starts anyway. */
  readonly recoveryMs: number;
  readonly waitsForWriters?: boolean;
  readonly writesMin: number;
  readonly nodes: readonly NodeName[];
  readonly control: Pick<Control, "isReady">;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly leadership: Leadership;
  readonly scope: Scope;
  readonly onEnd: () => void;
  readonly onProgress: ((line: string) => void) | null;
};

/** One fault to inject. `node` is set where the leader is unknown and each node is targeted in turn. */
type Turn = {
  readonly entry: FaultSpec;
  readonly node?: NodeName;
  /** The node that `each` stands for. */
  readonly each?: NodeName;
  readonly attempt: number;
};

/**
 * Runs the faults of a `sequential` schedule in order. Each fault starts when the system has recovered from the
 * previous one, so the schedule adapts to the speed of the system.
 */
export class SequenceRunner {
  readonly #options: SequenceOptions;
  readonly #startMs: number;
  readonly #endMs: number;
  /** The instances on each node, for the entries that name `each`. */
  readonly #visits = new Map<FaultSpec, Map<NodeName, FaultRun | null>>();
  #turns: Turn[] = [];
  #pass = 0;
  /** When the latest wait for recovery began. */
  #healedNs = 0;
  /** The nodes that accepted writes before the latest fault. Until they all do again, the next fault could break the quorum. */
  #writers: readonly NodeName[] = [];
  /** The nodes that were not ready within the recovery limit. Later faults do not wait for them. */
  readonly #absent = new Set<NodeName>();
  #timer: Timer | null = null;

  constructor(options: SequenceOptions) {
    this.#options = options;
    for (const entry of options.spec.faults)
      if (namesRole(entry.parameters, "each")) this.#visits.set(entry, new Map());
    this.#startMs = this.#nowMs();
    this.#endMs = this.#startMs + options.durationMs - options.spec.quiet.lastMs;
  }

  start(): void {
    const { spec } = this.#options;
    const { firstMs } = spec.quiet;
    // A short load may shorten the default, but not what the schedule asks for.
    this.#after(firstMs, () => this.#startPass(quietOf(spec).firstMs - firstMs));
  }

  /** Starts no more faults. The caller heals the one that is active. */
  stop(): void {
    this.#timer?.cancel();
    const turns = this.#turns.splice(0);
    const { scope } = this.#options;
    for (const [{ fault }, runs] of this.#visits) {
      const visited = [...runs].flatMap(([node, run]) => (run?.isInjected ? node : []));
      const [stuck] = [...runs].find(([, run]) => run?.isStuck) ?? [];
      const skipped = [...runs.values()].includes(null) ? "the fault was skipped" : undefined;
      scope.checkTurns(fault, new Set(visited), stuck ? `${stuck} did not recover` : skipped);
    }
    if (this.#pass > 1) return;
    for (const entry of new Set(turns.map(({ entry }) => entry))) {
      if (this.#visits.has(entry)) continue;
      const { fault } = entry;
      scope.injector.emit("skip", { id: scope.injector.ids.next(fault), fault, reason: tooLate });
    }
  }

  #startPass(delayMs: number): void {
    this.#pass += 1;
    const { spec, nodes } = this.#options;
    this.#turns = spec.faults.flatMap((entry) =>
      this.#visits.has(entry)
        ? nodes.map((each) => ({ entry, each, attempt: 1 }))
        : { entry, attempt: 1 },
    );
    this.#next(delayMs);
  }

  #finishPass(): void {
    const { spec, durationMs, leadership, writesMin, onEnd } = this.#options;
    const isTimed = Number.isFinite(durationMs);
    const shortMs = this.#startMs + loadMsMin - this.#nowMs();
    const { writeCount } = leadership;
    // A system that is far from the minimum would not reach it in the remaining passes either.
    const needsWrites = writeCount < writesMin && writeCount * passesMax >= writesMin * this.#pass;
    if (spec.faults.length > 0 && (isTimed || shortMs > 0 || needsWrites))
      this.#startPass(drawMs(gapMs, this.#options.rng));
    // Clients keep working while the system recovers, so that the `recovery` check sees how long it takes.
    else if (!isTimed) {
      this.#untilRecovered(0, () => this.#after(Math.max(shortMs, quietOf(spec).lastMs), onEnd));
    }
  }

  #next(delayMs: number): void {
    if (this.#turns.length === 0) {
      this.#finishPass();
      return;
    }
    this.#untilRecovered(Math.min(delayMs, this.#shareMs() / 3), () => {
      if (this.#endMs - this.#nowMs() >= holdMsMin) this.#inject();
    });
  }

  /** Waits until writes succeed again and the nodes agree on one leader, or for the recovery limit. */
  #untilRecovered(delayMs: number, done: () => void): void {
    const { leadership, clock, recoveryMs } = this.#options;
    const sinceNs = clock.now();
    this.#healedNs = sinceNs;
    const untilMs = Math.min(this.#nowMs() + recoveryMs, this.#endMs);
    const isRecovered = (): boolean =>
      leadership.hasWrittenSince(sinceNs) &&
      this.#writers.every((node) => leadership.writersSince(sinceNs).includes(node)) &&
      (!leadership.knowsLeader || leadership.leaderAt(clock.now()) !== null);
    const isDue = (): boolean => isRecovered() || this.#nowMs() >= untilMs;
    const last = (): void => this.#until(isDue, () => this.#untilReady(untilMs, done));
    this.#until(isDue, () => this.#after(delayMs, last));
  }

  /** A node that was isolated or paused may need as long to rejoin as a restarted one. */
  #untilReady(untilMs: number, done: () => void): void {
    const { control, nodes } = this.#options;
    const awaited = nodes.filter((node) => control.isReady && !this.#absent.has(node));
    const probeAtMs = new Map(awaited.map((node) => [node, 0]));
    const probe = (node: NodeName): void => {
      probeAtMs.set(node, Infinity);
      control.isReady?.(node, (isReady) => {
        if (isReady) probeAtMs.delete(node);
        else probeAtMs.set(node, this.#nowMs() + readyPollMs);
      });
    };
    const isOver = (): boolean => {
      for (const [node, atMs] of probeAtMs) if (this.#nowMs() >= atMs) probe(node);
      return probeAtMs.size === 0 || this.#nowMs() >= untilMs;
    };
    this.#until(isOver, () => {
      for (const node of probeAtMs.keys()) this.#absent.add(node);
      done();
    });
  }

  #inject(): void {
    const { leadership, clock, nodes } = this.#options;
    const leader = leadership.leaderAt(clock.now());
    const [first] = this.#turns;
    if (first === undefined) return;
    if (leader === null && first.node === undefined && leaderUseOf(first.entry) === "target") {
      this.#turns.splice(0, 1, ...nodes.map((node) => ({ ...first, node })));
    }
    if (this.#options.waitsForWriters) this.#writers = leadership.writersSince(this.#healedNs);
    const limitMs = this.#limitMs(first.entry);
    const turn = this.#turns.shift() ?? first;
    const run = this.#begin(turn, leader);
    const next = (): void => this.#next(drawMs(gapMs, this.#options.rng));
    if (run === null) {
      this.#after(pollMs, next);
      return;
    }
    const retryOrNext = (): void => {
      // Continuing would take down one node after the other.
      if (turn.each !== undefined && run.isStuck) {
        this.#turns = this.#turns.filter(({ entry }) => entry !== turn.entry);
      } else if (!run.isEffective && turn.attempt < attemptsMax) {
        this.#turns.unshift({ ...turn, attempt: turn.attempt + 1 });
      }
      next();
    };
    this.#until(
      () => run.injectedNs !== null || run.phase === "finished",
      () => this.#hold(run, turn, limitMs, retryOrNext),
    );
  }

  /** Returns null if the fault was skipped. */
  #begin({ entry, node, each }: Turn, leader: NodeName | null): FaultRun | null {
    const { scope, rng } = this.#options;
    const id = scope.injector.ids.next(entry.fault);
    const parameters = withCast(entry.parameters, each === undefined ? {} : { each });
    const found = scope.resolve(entry.fault, parameters, node ?? leader, rng.fork(id));
    const isGuess = typeof found !== "string" && node !== undefined && node !== leader;
    const target = isGuess ? { ...found, instance: withoutLeader(found.instance) } : found;
    const run = scope.prepare(id, entry.fault, target, {
      start: "probe",
      leader: leader ?? undefined,
    });
    const visits = this.#visits.get(entry);
    if (each !== undefined && !visits?.get(each)?.isInjected) visits?.set(each, run);
    return run;
  }

  /** Keeps the fault active for `limitMs`, or until shortly after the failover. `done` when it is healed. */
  #hold(run: FaultRun, { entry }: Turn, limitMs: number, done: () => void): void {
    const { leadership, onProgress } = this.#options;
    const sinceNs = run.injectedNs ?? 0;
    const waits = entry.until === "failover" && run.phase === "active";
    const what = leadership.knowsLeader ? "a failover" : "writes to continue";
    if (waits) onProgress?.(`${run.id}: waiting up to ${Math.round(limitMs / 1000)} s for ${what}`);
    const hasTakenOver = (): boolean => waits && this.#hasTakenOver(run, sinceNs);
    const isOver = (): boolean =>
      run.phase !== "active" || this.#nowMs() >= sinceNs / 1e6 + limitMs || hasTakenOver();
    this.#until(isOver, () => {
      const longerMs = Math.min(drawMs(overlapMs, this.#options.rng), this.#shareMs() / 2);
      this.#after(hasTakenOver() ? longerMs : 0, () => {
        run.end();
        this.#until(() => run.phase === "finished", done);
      });
    });
  }

  #hasTakenOver({ instance: { targets, effect } }: FaultRun, sinceNs: number): boolean {
    const { leadership, clock, nodes } = this.#options;
    const [target] = targets;
    if (nodes.length === 1) return true;
    if (leadership.knowsLeader) {
      const { failovers } = leadership;
      if (failovers.some(({ to, at }) => at > sinceNs && !targets.includes(to))) return true;
      // If the fault missed the leader, no failover is coming.
      const leader = leadership.leaderAt(clock.now());
      if (leader === null || targets.includes(leader)) return false;
    }
    // An isolated leader may keep acknowledging writes, and these responses do not say who sent them.
    if (leadership.source === "unknown" && effect.cut !== undefined) return false;
    return leadership.hasWrittenSince(sinceNs + blindHoldMs * 1e6, target);
  }

  /** The first failover gets all the time that it needs. Otherwise the faults share what is left of the load. */
  #limitMs(entry: FaultSpec): number {
    const { spec, durationMs, leadership } = this.#options;
    const wantedMs = Math.min(drawMs(entry.forMs, this.#options.rng), this.#endMs - this.#nowMs());
    const isFirstFailover =
      entry.until === "failover" &&
      leadership.knowsLeader &&
      leadership.failovers.length === 0 &&
      hasRoomForFailover(spec, durationMs);
    if (isFirstFailover) return wantedMs;
    return Math.min(wantedMs, Math.max(holdMsMin, (this.#shareMs() * 2) / 3));
  }

  /** The time for each fault that has not had its turn yet. After the first pass there is no hurry. */
  #shareMs(): number {
    const { leadership, nodes } = this.#options;
    const isInTurn = ({ entry, node }: Turn): boolean =>
      !leadership.knowsLeader && node === undefined && leaderUseOf(entry) === "target";
    const count = this.#turns.reduce((sum, turn) => sum + (isInTurn(turn) ? nodes.length : 1), 0);
    return Math.max(0, this.#endMs - this.#nowMs()) / (this.#pass > 1 ? 1 : Math.max(1, count));
  }

  #until(isMet: () => boolean, done: () => void): void {
    if (isMet()) done();
    else this.#after(pollMs, () => this.#until(isMet, done));
  }

  #after(delayMs: number, call: () => void): void {
    this.#timer = this.#options.clock.setTimer(delayMs, call);
  }

  #nowMs(): number {
    return this.#options.clock.now() / 1e6;
  }
}
