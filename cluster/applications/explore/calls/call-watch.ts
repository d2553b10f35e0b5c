// Learns which calls between services belong to an operation. It runs the operation alone, and subtracts the idle traffic.

import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import type { Aim, OpaqueEdge, SeenCall } from "../../../interfaces/named-calls.ts";
import type { CallAccess } from "../explorer-options.ts";
import type { Conduct } from "../trials/send-trials.ts";
import type { Group, TrialRunner } from "../trials/trial-runner.ts";

export type LearnedCall = SeenCall & {
  readonly occurrence: number;
  /** Whether its request has a value of the trial. */
  readonly isMarked: boolean;
  /** How long after the operation's response it was seen. 0 if it came first. */
  readonly lateMs: number;
  /** For a call that is also idle traffic: where it has the trial's values. Otherwise only its rows tell it from a poll. */
  readonly differsBy: "request" | "response" | "rows" | undefined;
};

/** `rare` were seen in only one of three runs. */
export type Learned = {
  readonly calls: readonly LearnedCall[];
  readonly rare: readonly LearnedCall[];
};

export const pollMs = 20;
const idleMs = 2500;
/** Queues often collect their jobs for a second. */
export const quietMs = 1200;
const quietAfterDrainMs = 150;
const busyMaxMs = 5000;
const stillTriesMax = 8;
const longPollMs = 400;

export class CallWatch {
  readonly access: CallAccess;
  readonly #runner: TrialRunner;
  /** By operation. */
  readonly learned: Map<string, Learned> = new Map();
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
  readonly #unread: SeenCall[] = [];
  readonly #edges = new Set<string>();
  /** The calls that may still come when an operation starts, so that its fault could hit the work of another. */
  readonly #late = new Set<string>();
  readonly #polls = new Set<string>();
  readonly #longPolls = new Set<string>();
  /** By call: whether it was always empty. */
  #idle: Map<string, boolean> | undefined;
  #opaque: readonly OpaqueEdge[] = [];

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
    this.#opaque = log.opaque;
    this.pending = log.pending ?? [];
    for (const call of [...log.calls, ...(log.failedLater ?? [])])
      if (call.failure && call.failure.kind !== "aborted transaction") this.failed = call;
    for (const call of log.calls.filter(({ kind }) => kind !== "upkeep")) {
      this.#edges.add(edgeName(call));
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

  mayBeLeftOver(call: SeenCall): boolean {
    return this.#late.has(keyOf(call));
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

  /** Waits for the background work. Returns its calls, each with the time that it took to appear. */
  *untilQuiet(marks: readonly string[]): Routine<[SeenCall, number][]> {
    const { clock, drain } = this.#runner.options;
    const startNs = clock.now();
    const sinceMs = () => (clock.now() - startNs) / 1e6;
    yield* this.#runner.drain();
    const found: [SeenCall, number][] = [];
    const endMs = sinceMs() + busyMaxMs;
    const forMs = drain ? quietAfterDrainMs : quietMs;
    do {
      yield* sleep(2 * pollMs);
      for (const call of yield* this.take())
        if (!(this.#idle ? this.isIdle(call, marks) : call.isEmpty)) found.push([call, sinceMs()]);
    } while (!this.mustStop() && sinceMs() < Math.min(endMs, (found.at(-1)?.[1] ?? 0) + forMs));
    return found;
  }

  /**
   * Adds the calls of a sweep's operation to `learned`, unless there is an outage. The waits for background work take seconds, so
   * they are left out if the calls before the response are enough.
   */
  *learn(group: Group, isEnough?: (early: Learned) => boolean): Routine {
    const [f] = group.pair.operations;
    if (this.learned.has(f)) return;
    let learned = isEnough && (yield* this.#callsOf(group, false));
    if (!this.mustStop() && !(learned && isEnough?.(learned))) {
      yield* this.learnIdle();
      learned = yield* this.#callsOf(group, true);
    }
    if (learned) this.learned.set(f, learned);
  }

  *#callsOf(group: Group, waits: boolean): Routine<Learned | undefined> {
    const runs: LearnedCall[][] = [];
    const isSame = (one: LearnedCall) => (other: LearnedCall) =>
      keyOf(one) === keyOf(other) && one.occurrence === other.occurrence;
    const recurs = (call: LearnedCall) => runs.filter((run) => run.some(isSame(call))).length > 1;
    while (runs.length < 2 || (runs.length < 3 && !runs.flat().every(recurs))) {
      const run: LearnedCall[] = [];
      const conduct: Conduct = (...given) => this.#trace(run, waits, ...given);
      const sent = yield* this.#runner.send(group, { order: "0", isControl: true }, conduct);
      if (sent === undefined || this.mustStop()) return undefined;
      runs.push(run);
    }
    const all = runs.flat().filter((call, at, others) => others.findIndex(isSame(call)) === at);
    return { calls: all.filter(recurs), rare: all.filter((one) => !recurs(one)) };
  }

  /** The edges on which no fault can be aimed, each as a clause. */
  leftOut(): string[] {
    const used = [...this.learned.values()].flatMap(({ calls }) => calls.map(edgeName));
    const { only, races } = this.#runner.options.spec;
    const advice = this.#runner.options.drain
      ? ""
      : ". If a worker makes them later, add `drained`";
    return [
      ...this.#opaque.map((edge) => `${edgeName(edge)} was not read, because ${edge.reason}`),
      ...[...this.#edges]
        .filter((edge) => !used.includes(edge) && !only?.length && !races)
        .map(
          (edge) => `no operation that got faults was seen to cause the calls on ${edge}${advice}`,
        ),
    ];
  }

  *#trace(
    run: LearnedCall[],
    waits: boolean,
    ...[send, marks]: Parameters<Conduct>
  ): ReturnType<Conduct> {
    yield* this.take();
    const ofSetup = waits ? yield* this.untilQuiet(marks) : [];
    const sent = yield* send(0);
    const early = (yield* this.take()).filter((call) => !this.isIdle(call, marks));
    const late = waits ? yield* this.untilQuiet(marks) : [];
    // With `drained`, each trial waits for its own work.
    for (const [call] of this.#runner.options.drain ? ofSetup : [...ofSetup, ...late])
      this.#late.add(keyOf(call));
    run.length = 0;
    for (const [call, lateMs] of [...early.map((one) => [one, 0] as const), ...late]) {
      const occurrence = run.filter((one) => keyOf(one) === keyOf(call)).length + 1;
      const differsBy = this.#idle?.has(keyOf(call)) ? markedIn(call, marks) : undefined;
      run.push({
        ...call,
        occurrence,
        lateMs,
        differsBy,
        isMarked: markedIn(call, marks) === "request",
      });
    }
    return { sent: [sent] };
  }

  /** A `drained` command may make calls too, so it runs while the application is idle. */
  *learnIdle(): Routine {
    if (this.#idle) return;
    yield* this.take();
    yield* this.untilQuiet([]);
    yield* this.#runner.drain();
    yield* sleep(idleMs);
    const calls = yield* this.take();
    const idle = new Map<string, boolean>();
    for (const call of calls)
      idle.set(keyOf(call), call.isEmpty && idle.get(keyOf(call)) !== false);
    this.#idle = idle;
    for (const call of [...calls, ...this.pending]) {
      this.background.set(keyOf(call), call);
      if ((call.tookMs ?? 0) > longPollMs) this.#longPolls.add(keyOf(call));
    }
  }
}

export function keyOf(call: Pick<SeenCall, "caller" | "callee" | "name">): string {
  return `${edgeName(call)} ${call.name}`;
}

export function markedIn(call: SeenCall, marks: readonly string[]): LearnedCall["differsBy"] {
  if (call.marks.some((one) => marks.includes(one))) return "request";
  return call.responseMarks.some((one) => marks.includes(one)) ? "response" : "rows";
}

/** Aims at a learned call in the trial that has these marks. */
export function aimAt(call: LearnedCall, fault: Aim["fault"], marks: readonly string[]): Aim {
  const { caller, callee, name, occurrence, differsBy } = call;
  const filter = differsBy && (differsBy === "rows" ? { skipsEmpty: true } : { marks });
  return { caller, callee, name, occurrence, fault, ...filter };
}
