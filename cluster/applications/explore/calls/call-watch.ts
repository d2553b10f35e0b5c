// Reads the proxy's log of the calls between services, and tells the calls of a trial from idle traffic such as polls.
// An aim is a fault or a hold that waits for one call. A gate holds every matching call, which pauses a worker. Marks are the
// numbers in a trial's unique values. An empty call found or changed no rows.
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import type { Aim, OpaqueEdge, SeenCall } from "../../../interfaces/named-calls.ts";
import type { CallAccess } from "../explorer-options.ts";
import type { TrialRunner } from "../trials/trial-runner.ts";
import { waitsMs } from "./waits.ts";

/** A call with the time that it took to appear. */
export type LateCall = SeenCall & { readonly lateMs: number };

/** A wait for background work. */
type Wait = {
  isWork(call: SeenCall): boolean;
  /** How long to wait for its first call. */
  readonly firstMs: number;
  /** It has ended after this gap. */
  readonly gapMs: number;
  /** The wait for the first call is longer, until each of these polls has found nothing. */
  readonly polls?: readonly SeenCall[];
  /** It begins with the wait for `drained`, if the system has that. */
  readonly mustDrain?: true;
};

const stillTriesMax = 8;

export class CallWatch {
  readonly access: CallAccess;
  readonly #runner: TrialRunner;
  /** The calls that were in flight at the last `take`. */
  pending: readonly SeenCall[] = [];
  /** The calls that wait at a gate, oldest first. */
  readonly paused: SeenCall[] = [];
  /** The last call that was let through a gate. */
  released: SeenCall | undefined;
  /** The calls that an aim holds. */
  held: readonly SeenCall[] = [];
  /** When the latest call arrived that was no idle traffic. */
  busyNs = 0;
  /** The latest call that got an error of its own. */
  failed: Pick<SeenCall, "name" | "failure"> | undefined;
  /** By name: the calls that were seen while no request was in flight. */
  readonly background: Map<string, SeenCall> = new Map();
  /** The edges that have had a call. */
  readonly edges: Set<string> = new Set();
  opaque: readonly OpaqueEdge[] = [];
  readonly #unread: SeenCall[] = [];
  readonly #polls = new Set<string>();
  readonly #longPolls = new Set<string>();
  /** By call: whether it was always empty. */
  #idle: Map<string, boolean> | undefined;

  constructor(runner: TrialRunner, access: CallAccess) {
    this.#runner = runner;
    this.access = access;
  }

  mustStop(): boolean {
    return this.#runner.mustStop();
  }

  /** The calls since the last time, apart from those at a gate. */
  *take(): Routine<SeenCall[]> {
    yield* this.refresh();
    return this.#unread.splice(0);
  }

  /** Updates the fields, and keeps the calls for the next `take`. */
  *refresh(): Routine {
    const log = yield* this.access.takeLog();
    if (typeof log === "string") {
      this.#runner.problem ??= log;
      return;
    }
    this.opaque = log.opaque;
    this.pending = log.pending ?? [];
    for (const call of [...log.calls, ...(log.failedLater ?? [])])
      if (call.failure && call.failure.kind !== "aborted transaction") this.failed = call;
    for (const call of log.calls.filter(({ kind }) => kind !== "upkeep")) {
      this.edges.add(edgeName(call));
      (call.hit === "paused" ? this.paused : this.#unread).push(call);
      if (call.hit?.startsWith("hold")) this.held = [...this.held, call];
      if (call.hit !== "paused" && !this.isIdle(call, []) && !this.isPoll(call))
        this.busyNs = this.#runner.options.clock.now();
    }
  }

  forgetFailure(): void {
    this.failed = undefined;
  }

  *setAim(aim: Aim, isArmed: boolean): Routine {
    const isReplaced = (call: SeenCall) =>
      !aim.isGate && edgeName(call) === edgeName(aim) && (aim.node ?? call.node) === call.node;
    const problem = yield* this.access.setAim(aim, isArmed);
    this.held = this.held.filter((call) => !isReplaced(call));
    this.#runner.problem ??= problem;
  }

  *restart(call: SeenCall, aim: Aim): Routine {
    const problem = yield* this.access.restart(call, aim);
    this.#runner.problem ??= problem;
  }

  isIdle(call: SeenCall, marks: readonly string[]): boolean {
    const isAlwaysEmpty = this.#idle?.get(keyOf(call));
    return (
      isAlwaysEmpty !== undefined &&
      !call.hit &&
      markedIn(call, marks) === "rows" &&
      (call.isEmpty || !isAlwaysEmpty)
    );
  }

  wasSeenIdle(call: SeenCall): boolean {
    return this.#idle?.has(keyOf(call)) === true;
  }

  /** Waits briefly for a gap between any calls, which polls may not leave. Returns the calls that had rows meanwhile. */
  *untilStill(forMs: number): Routine<SeenCall[]> {
    const busy = (yield* this.take()).filter(({ isEmpty }) => !isEmpty);
    for (let count = 0; count < stillTriesMax; count++) {
      yield* sleep(forMs);
      const calls = yield* this.take();
      for (const call of calls) this.background.set(keyOf(call), call);
      for (const call of calls.filter(({ isEmpty }) => isEmpty)) this.#polls.add(keyOf(call));
      if (calls.every(({ isEmpty }) => isEmpty)) break;
      busy.push(...calls.filter(({ isEmpty }) => !isEmpty));
    }
    return busy;
  }

  /** Whether an idle application makes this call and finds nothing, or keeps it open. */
  looksForWork(call: SeenCall): boolean {
    return this.#idle?.get(keyOf(call)) === true || this.#longPolls.has(keyOf(call));
  }

  isLongPoll(call: SeenCall): boolean {
    return this.#longPolls.has(keyOf(call));
  }

  /** Whether the call has found nothing, as it also does while no request is in flight. */
  isPoll(call: SeenCall): boolean {
    const isKnown = this.#polls.has(keyOf(call)) || this.#idle?.get(keyOf(call)) === true;
    return isKnown && call.isEmpty && call.marks.length === 0;
  }

  /** Returns the calls of some background work, once that has ended. */
  *follow({ isWork, firstMs, gapMs, polls = [], mustDrain }: Wait): Routine<LateCall[]> {
    const { clock } = this.#runner.options;
    const startNs = clock.now();
    const sinceMs = () => (clock.now() - startNs) / 1e6;
    if (mustDrain) yield* this.#runner.drain();
    const limitMs = sinceMs() + waitsMs.work;
    const awaited = new Set(polls.map(keyOf));
    const found: LateCall[] = [];
    const endMs = () => {
      const last = found.at(-1);
      if (last) return Math.min(limitMs, last.lateMs + gapMs);
      return awaited.size > 0 ? waitsMs.nextPoll : firstMs;
    };
    do {
      yield* sleep(mustDrain ? waitsMs.logAfterDrain : waitsMs.log);
      for (const call of yield* this.take())
        if (isWork(call)) found.push({ ...call, lateMs: sinceMs() });
        else awaited.delete(keyOf(call));
    } while (sinceMs() < endMs() && !this.mustStop());
    return found;
  }

  /** Waits for `drained` and for all background work. */
  untilQuiet(marks: readonly string[]): Routine<LateCall[]> {
    const gapMs = this.#runner.options.drain ? waitsMs.quietAfterDrain : waitsMs.quiet;
    const isWork = (call: SeenCall) => !(this.#idle ? this.isIdle(call, marks) : call.isEmpty);
    return this.follow({ isWork, firstMs: gapMs, gapMs, mustDrain: true });
  }

  /** A `drained` command may make calls too, so it runs while the application is idle. */
  *learnIdle(): Routine {
    if (this.#idle) return;
    yield* this.take();
    yield* this.untilQuiet([]);
    yield* this.#runner.drain();
    yield* sleep(waitsMs.idle);
    const calls = yield* this.take();
    const idle = new Map<string, boolean>();
    for (const call of calls)
      idle.set(keyOf(call), call.isEmpty && idle.get(keyOf(call)) !== false);
    this.#idle = idle;
    for (const call of [...calls, ...this.pending]) {
      this.background.set(keyOf(call), call);
      if ((call.tookMs ?? 0) > waitsMs.longPoll) this.#longPolls.add(keyOf(call));
    }
  }
}

export function keyOf(call: Pick<SeenCall, "caller" | "callee" | "name">): string {
  return `${edgeName(call)} ${call.name}`;
}

/** Where a call has one of these marks. `rows` means nowhere, so that only its rows can tell it from a poll. */
export function markedIn(
  call: SeenCall,
  marks: readonly string[],
): "request" | "response" | "rows" {
  if (call.marks.some((one) => marks.includes(one))) return "request";
  return call.responseMarks.some((one) => marks.includes(one)) ? "response" : "rows";
}
