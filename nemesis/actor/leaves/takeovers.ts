import type { Leadership } from "../../verdict/leadership.ts";
import { isForcedBy, type Seat } from "../../verdict/seat.ts";
import type { FaultRun } from "../fault-run.ts";
import { poll, type Routine } from "../interpreter.ts";
import type { Scope } from "../scope.ts";

// Implements the wait of `until: failover`. A seat is one position of leader, so a cluster with three shards has three. A
// takeover is owed unless the fault has `outage: allowed`.

/** Where no failover can be observed, a write this long after the injection takes its place. */
const blindHoldMs = 4000;
/** The same for an isolated node that may still acknowledge writes. */
const blindIsolationMs = 10_000;

/** A fault that is in effect, and the seats whose leaders it hit. */
export type Strike = {
  readonly run: FaultRun;
  readonly sinceNs: number;
  readonly hit: readonly string[];
};

/** How long to wait for an event that took `longestMs` before, and that may not happen this time. */
export function patienceMs(longestMs: number): number {
  return 1.5 * longestMs + 1000;
}

/** Waits for other nodes to take over from the targets of a fault, and learns how long that takes. */
export class Takeovers {
  readonly #scope: Scope;
  readonly #leadership: Leadership;
  #longestMs: number | undefined;

  constructor(scope: Scope, leadership: Leadership) {
    this.#scope = scope;
    this.#leadership = leadership;
  }

  /** Call it before the injection. `seat` is the one that the fault aims at. */
  seatsHitBy({ instance: { targets } }: FaultRun, seat?: string): string[] {
    return this.#leadership
      .seats()
      .filter(({ name, isServing }) => isServing || name === seat)
      .flatMap(({ name, leader }) => (targets.includes(leader ?? "") ? name : []));
  }

  /** Returns whether the takeover happened. One that is not owed gets only the time that earlier ones needed. */
  *until(strike: Strike, owedMs: number): Routine<boolean> {
    const [scope, leadership] = [this.#scope, this.#leadership];
    const { run, sinceNs, hit } = strike;
    const { targets, effect } = run.instance;
    const limitMs = Math.min(owedMs, effect.excused ? this.#usualMs() : Infinity);
    const leader = leadership.leaderAt(sinceNs);
    const isSpared = hit.length === 0 && leader !== null && !targets.includes(leader);
    const what = leadership.knowsLeader && !isSpared ? "a failover" : "writes to continue";
    scope.options.onProgress?.(
      `${run.id}: waiting up to ${Math.round(limitMs / 1000)} s for ${what}`,
    );
    const isOver = (): boolean => run.phase !== "active" || this.hasHappened(strike);
    yield* poll(scope, isOver, sinceNs / 1e6 + limitMs);
    if (!this.hasHappened(strike)) return false;
    if (!this.#isBlind(run) && !isSpared)
      this.#longestMs = Math.max(this.#longestMs ?? 0, scope.nowMs() - sinceNs / 1e6);
    return true;
  }

  hasHappened({ run, sinceNs, hit }: Strike): boolean {
    const [scope, leadership] = [this.#scope, this.#leadership];
    const { targets } = run.instance;
    if (scope.known.nodes.length === 1) return true;
    const faults = [run.instance, ...scope.active.othersThan(run.id)];
    const hasFailedOver = ({ failovers }: Pick<Seat, "failovers">): boolean =>
      failovers
        .filter(({ to, at }) => at > sinceNs && !targets.includes(to))
        .some((failover) => faults.some((fault) => isForcedBy(failover, fault)));
    const due = leadership
      .seats()
      .filter(({ name, canFailOver }) => canFailOver && hit.includes(name));
    if (due.length > 0) return due.every(hasFailedOver);
    if (leadership.isDivided) return scope.nowNs() - sinceNs >= blindHoldMs * 1e6;
    if (leadership.knowsLeader) {
      if (hasFailedOver(leadership)) return true;
      // If the fault missed the leader, no failover is coming.
      const leader = leadership.leaderAt(scope.nowNs());
      if (leader === null || targets.includes(leader)) return false;
    }
    // Only earlier kills and pauses show how long the others need to replace a leader that still acknowledges writes.
    const holdMs = this.#isBlind(run) ? Math.max(blindIsolationMs, this.#usualMs()) : blindHoldMs;
    return leadership.hasWrittenSince(sinceNs + holdMs * 1e6, ...targets.slice(0, 1));
  }

  /** Whether an isolated leader may keep acknowledging writes, in responses that do not say who sent them. */
  #isBlind({ instance }: FaultRun): boolean {
    return this.#leadership.source === "unknown" && instance.effect.cut !== undefined;
  }

  /** The longest takeover so far. */
  get longestMs(): number {
    return this.#longestMs ?? 0;
  }

  #usualMs(): number {
    return patienceMs(this.#longestMs ?? Infinity);
  }
}
