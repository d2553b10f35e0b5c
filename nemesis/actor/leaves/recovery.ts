import type { Outage } from "porcupine-ts/internal";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../known-faults.ts";
import { faultKinds } from "../../plan/fault-kinds.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { podDeadline } from "../../probes/pod-deadline.ts";
import type { FaultRun } from "../fault-run.ts";
import { poll, type Routine, sleep } from "../interpreter.ts";
import type { NemesisOptions } from "../nemesis-options.ts";
import type { Scope } from "../scope.ts";
import { untilCallsResume } from "./pace-edges.ts";
import type { Strike } from "./takeovers.ts";

// An application is a system of services, whose calls form `calls`. A suite is a user's tests that serve as the load, and run
// in rounds. A search is a schedule with `episodes`. Only for an application or a search does a failed recovery end the load.

/** A `ready` probe may start a process in the node. */
const readyPollMs = 500;
/** After this long, a write that hangs shows as an outage of its shard. */
const noticeMs = 1000;
/** After this long without an outcome, the clients have left a node. */
const unusedMs = 5000;
/** Under load, a round of all operations may take this many times as long. That time is no part of the recovery. */
const probeSlowdown = 4;

type Load = NonNullable<NemesisOptions["sequence"]>;

/** Waits for the system between the faults of a sequential schedule, and learns how long its restarts take. */
export class Recovery {
  /** The longest time from the restart of a node until it was ready. */
  restartMs = 0;
  /** For each node of an application, the shortest time from a restart until the application worked again. */
  readonly startMs: Map<NodeName, number> = new Map();
  readonly #scope: Scope;
  readonly #load: Load;
  readonly #rng: Rng;
  /** The nodes that accepted writes before the latest fault. Until they all do again, the next fault could break the quorum. */
  #writers: readonly NodeName[] = [];
  /** The nodes that were not ready within the recovery limit. Later faults do not wait for them. */
  readonly #absent = new Set<NodeName>();
  #latest: FaultRun | undefined;
  /** Whether the latest fault had a script, whose restarted services may have missed a dependency. */
  #isWorkInDoubt = false;

  constructor(scope: Scope, load: Load, rng: Rng) {
    this.#scope = scope;
    this.#load = load;
    this.#rng = rng;
  }

  /** Call it before a fault. */
  noteWriters(sinceNs: number): void {
    const { leadership, waitsForWriters } = this.#load;
    // The regular clients of an application may have left a replica that `hasServedSince` still reaches.
    if (waitsForWriters && !this.#scope.options.hasServedSince)
      this.#writers = leadership.writersSince(sinceNs);
  }

  /** Call it when a fault is verified as healed. */
  follow(run: FaultRun, hasScript: boolean): void {
    [this.#latest, this.#isWorkInDoubt] = [run, hasScript];
    if (this.#restarted().length > 0) this.restartMs = Math.max(this.restartMs, this.#healedMs());
  }

  /** Waits until the system works again, or for the recovery limit. Returns what is missing if an application or a search is stuck. */
  *wait(healthyMs: number, endMs: number): Routine<string | null> {
    const scope = this.#scope;
    const { hasServedSince, resumesWork, probeMs = 0 } = scope.options;
    const sinceNs = scope.nowNs();
    const { recoveryMs, suite } = this.#load;
    // The round that the fault hit may hang until its limit, and the last one may fail just before the system is back.
    const roundsMs = suite ? suite.limitMs + (1 + suite.turns) * suite.roundMs : 0;
    const deadline = new Deadline(scope.options.clock, recoveryMs + roundsMs);
    const sinceMs = scope.nowMs();
    const dueMs = (): number => Math.min(sinceMs + deadline.allowedMs(), endMs);
    let untilMs: number;
    const { calls } = scope.injector;
    do {
      untilMs = dueMs();
      yield* poll(scope, () => this.#missingSince(sinceNs) === null, untilMs);
    } while (untilMs < dueMs() && this.#missingSince(sinceNs) !== null);
    const missing = (): string | null =>
      hasServedSince?.(sinceNs) === false
        ? "an entry node did not serve all its operations"
        : this.#missingSince(sinceNs);
    // Asking now lets the operations run during the healthy time.
    missing();
    if (calls === undefined) yield* sleep(healthyMs);
    else yield* untilCallsResume(scope, calls, { healthyMs, untilMs, after: this.#latest?.id });
    yield* poll(scope, () => missing() === null, untilMs);
    const probedMs = Math.min(untilMs + probeSlowdown * probeMs, endMs);
    yield* poll(scope, () => hasServedSince?.(sinceNs) !== false, probedMs);
    // Reads or a shard that clients rarely ask may have recovered unnoticed, so their first request after the limit decides.
    const isDecided = (open = this.#outagesSince(sinceNs)): boolean =>
      open.length === 0 || open.some(({ toNs }) => toNs >= untilMs * 1e6);
    yield* poll(scope, isDecided, endMs);
    if (calls !== undefined) {
      if (calls.hasBrokenEdge) return "a service did not resume its calls";
      if (missing() !== null && untilMs < endMs) return missing();
      const restarted = this.#restarted();
      // A consumer that gave up when its broker went away may still send heartbeats.
      const hasLostCallee = this.#isWorkInDoubt || calls.hasCallee(restarted);
      const isInDoubt = hasLostCallee || calls.hasQuietCaller(restarted);
      if (isInDoubt && resumesWork && !(yield* resumesWork()))
        return "its background work did not resume within `timeouts.drain`";
      // A service without a health check is ready at once, but has started only when its work resumes.
      for (const node of restarted)
        this.startMs.set(node, Math.min(this.#healedMs(), this.startMs.get(node) ?? Infinity));
      if (suite && hasLostCallee) {
        yield* poll(scope, () => suite.passedNs >= sinceNs, untilMs);
        if (suite.passedNs < sinceNs && untilMs < endMs) return "the suite did not pass again";
        // Otherwise the next fault would always hit the first test.
        yield* sleep(drawMs({ from: 0, to: suite.roundMs }, this.#rng));
      }
    }
    const service = missing();
    if (calls === undefined) yield* this.#untilAllWrite(sinceNs, dueMs);
    yield* this.#untilReady(endMs);
    const readyNs = scope.nowNs();
    // A fault finds more while requests are in flight.
    if (suite) yield* poll(scope, () => suite.askedNs > readyNs, untilMs, 10);
    if (scope.options.spec.episodes === undefined) return null;
    const [absent] = this.#absent;
    return service ?? (absent === undefined ? null : `${absent} was not ready`);
  }

  /** Waits for a write of every shard during a fault. A `limitMs` below `owedMs` means that the load has no time for more. */
  *demandWrite({ run, sinceNs }: Strike, limitMs: number, owedMs: number): Routine {
    const [scope, { leadership }] = [this.#scope, this.#load];
    const deadline = new Deadline(scope.options.clock, limitMs);
    const until = (isMet: () => boolean) =>
      poll(scope, () => isMet() || run.phase !== "active" || deadline.isDue());
    const lost = run.instance.effect.upgraded ? [] : run.instance.targets;
    const hasWritten = (): boolean => leadership.hasWrittenSince(sinceNs, ...lost);
    yield* until(hasWritten);
    const firstNs = scope.nowNs();
    const isServed = (): boolean =>
      hasWritten() && this.#outagesSince(firstNs).every(({ of }) => of !== "writes");
    if (leadership.isDivided) yield* sleep(Math.min(noticeMs, limitMs));
    yield* until(isServed);
    if (isServed() || run.phase !== "active") return;
    const value = {
      during: run.id,
      withinMs: Math.round(limitMs),
      isCutShort: limitMs < Math.min(owedMs, this.#load.recoveryMs),
    };
    scope.injector.emit({ f: "unwritten", value });
  }

  /** The next fault would start the recovery limit again, and so hide an outage that has not ended. */
  #missingSince(sinceNs: number): string | null {
    const { leadership } = this.#load;
    if (!leadership.hasWrittenSince(sinceNs)) return "no write succeeded";
    const writer = this.#writers.find(
      (node) => !leadership.writersSince(sinceNs).includes(node) && !this.#mayStayDown(node),
    );
    if (writer !== undefined) return `${writer} accepted no write`;
    const [outage] = this.#outagesSince(sinceNs);
    if (outage !== undefined)
      return `no ${outage.of} succeeded${outage.shard === undefined ? "" : ` in shard ${outage.shard}`}`;
    return leadership.knowsLeader && leadership.leaderAt(this.#scope.nowNs()) === null
      ? "the nodes did not agree on a leader"
      : null;
  }

  /** A search does not wait for a node with a flipped bit, which may refuse to start or stop later. */
  #mayStayDown(node: NodeName): boolean {
    const { options, known } = this.#scope;
    return (
      options.spec.episodes !== undefined &&
      known.effects().some(({ damaged, forgets }) => damaged?.includes(node) && !forgets?.length)
    );
  }

  /** An outage ends when no client has asked for half of the limit. */
  #outagesSince(sinceNs: number): Outage[] {
    const { outages, recoveryMs } = this.#load;
    const askedNs = this.#scope.nowNs() - (recoveryMs / 2) * 1e6;
    return outages?.unservedSince(sinceNs).filter(({ toNs }) => toNs > askedNs) ?? [];
  }

  /** The nodes that the latest fault restarted on its own. */
  #restarted(): readonly NodeName[] {
    const { healedNs = null, instance } = this.#latest ?? {};
    return healedNs === null || this.#isWorkInDoubt ? [] : (instance?.effect.down ?? []);
  }

  #healedMs(): number {
    return this.#scope.nowMs() - (this.#latest?.healedNs ?? 0) / 1e6;
  }

  /** A node that keeps an old address or a failed lookup fails only its own clients, and the next restart would repair it. */
  *#untilAllWrite(sinceNs: number, dueMs: () => number): Routine {
    const scope = this.#scope;
    const { spec, operationMs = 0 } = scope.options;
    if (!faultKinds(spec).some((kind) => traitsOf(kind).outdatesNames)) return;
    const { leadership } = this.#load;
    const after = this.#latest?.id;
    if (after === undefined) return;
    const quietNs = Math.max(unusedMs, 2 * operationMs) * 1e6;
    const failedNs = (node: NodeName) =>
      Math.max(sinceNs, leadership.endedNs.unserved.get(node) ?? 0);
    const owed = () =>
      leadership
        .formerWriters(sinceNs)
        .filter((node) => !this.#absent.has(node) && !this.#mayStayDown(node))
        .filter((node) => scope.nowNs() < failedNs(node) + quietNs);
    yield* poll(scope, () => owed().length === 0 || scope.nowMs() >= dueMs());
    // The end of the load may have left no time to recover.
    const fairNs = sinceNs + Math.min(quietNs, (this.#load.recoveryMs / 2) * 1e6);
    const nodes = owed().filter((node) => failedNs(node) > fairNs);
    for (const node of nodes) this.#absent.add(node);
    if (nodes.length > 0)
      scope.injector.emit({ f: "unready", value: { nodes, after, failsWrites: true } });
  }

  /** A node that was isolated or paused may need as long to rejoin as a restarted one. */
  *#untilReady(endMs: number): Routine {
    const scope = this.#scope;
    const { control } = scope.options;
    // The limit starts now, because the wait for service may have left no time for a probe.
    const isLate = podDeadline(scope.options, this.#load.recoveryMs);
    const awaited = control.nodes.filter(
      (node) => control.isReady && !this.#absent.has(node) && !this.#mayStayDown(node),
    );
    const probeAtMs = new Map(awaited.map((node) => [node, 0]));
    const probe = (node: NodeName): void => {
      probeAtMs.set(node, Infinity);
      control.isReady?.(node, (isReady) => {
        if (isReady) probeAtMs.delete(node);
        else probeAtMs.set(node, this.#scope.nowMs() + readyPollMs);
      });
    };
    yield* poll(
      scope,
      () => {
        for (const [node, atMs] of probeAtMs) if (this.#scope.nowMs() >= atMs) probe(node);
        return probeAtMs.size === 0 || isLate([...probeAtMs.keys()]);
      },
      endMs,
    );
    const [nodes, after] = [[...probeAtMs.keys()], this.#latest?.id];
    for (const node of nodes) this.#absent.add(node);
    if (nodes.length > 0 && after !== undefined && scope.nowMs() < endMs)
      scope.injector.emit({ f: "unready", value: { nodes, after } });
  }
}
