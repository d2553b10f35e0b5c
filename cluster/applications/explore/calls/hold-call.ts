// A forced order holds one request at a call, and runs the other until it ends or is blocked. If that one waits for a lock of the
// first, the first goes on, and the response to the blocked call is withheld until the first ends or is blocked in turn.
// The two requests are the actors, and a slot is the position of one in its pair. An aim tells the proxy which call to hold, and
// `#hit` is the call that it held. A `miss` says why the order did not happen.
import type { PlannedPair, TrialLine } from "porcupine-ts/internal";
import { actorName, type FailureKind, type Hold, roleOf } from "porcupine-ts/internal";
import { inParallel, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { type Aim, labelOf, type SeenCall } from "../../../interfaces/named-calls.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import { firstWriteFrom, isCommit, isWrite } from "../plan/conflicts.ts";
import type { Conduct, Conducted } from "../trials/send-trials.ts";
import type { Sent } from "../trials/trial-calls.ts";
import { type CallWatch, markedIn } from "./call-watch.ts";
import { indexOfHold, type NumberedCall, numbered, type Profile } from "./profile.ts";
import type { Profiler } from "./profiler.ts";
import { type RaceCall, raceTrace } from "./race-trace.ts";

const takesEntry = /^(B?[LRSZ]M?POP|B?LMOVE|XREADGROUP|DELETE$)/;
/** These errors come from the race itself, however long its hold took. */
const conflicts: readonly FailureKind[] = [
  "unique violation",
  "foreign key violation",
  "deadlock",
  "serialization failure",
  "write conflict",
];

export type Order = {
  readonly pair: PlannedPair;
  /** The actor that is held. */
  readonly slot: number;
  readonly hold: Hold;
  /** By actor: its calls in a control. */
  readonly calls: readonly (readonly NumberedCall[])[];
  /** The trial first waits for such a gap in the background work of its setup. */
  readonly stillMs: number;
};

/** A request, with its calls so far. */
type Actor = {
  readonly slot: number;
  readonly f: string;
  readonly label: string;
  readonly isWorker: boolean;
  /** Its calls in the controls. */
  readonly usual: Profile["short"];
  readonly calls: SeenCall[];
  sent?: Sent;
  /** The call at which it was found to wait. */
  blockedAt?: NumberedCall | "unknown" | undefined;
  /** Whether it has waited for so long that an error may be a timeout. */
  hasWaitedLong?: boolean;
};

const pollMs = 2;
/** A call or a request is taken to wait for a lock after this many times its usual duration, but not before the minimum. */
const slowFactor = 4;
const slowMinMs = { write: 40, read: 150, request: 250 };
/** Both waits together stay below the timeout of a trial's request. */
const waitMaxMs = 4000;
/** Few timeouts of a transaction or a client are shorter. A wait for a request's usual time is no long one. */
const longWaitMs = 900;

export function holdCall(order: Order, profiler: Profiler, clock: Clock): Conduct {
  return (send, marks) => new ForcedOrder(order, profiler, clock, marks).run(send);
}

class ForcedOrder {
  readonly #order: Order;
  readonly #watch: CallWatch;
  readonly #clock: Clock;
  readonly #marks: readonly string[];
  readonly #aim: Aim;
  readonly #actors: readonly [held: Actor, other: Actor];
  /** The calls of both actors, in the order in which they reached their callee. */
  readonly #trace: RaceCall[] = [];
  /** The latest call of a worker that was let through its gate. */
  #released: SeenCall | undefined;
  #hit: SeenCall | undefined;
  #miss: string | undefined;

  constructor(order: Order, profiler: Profiler, clock: Clock, marks: readonly string[]) {
    const { caller, callee, call: name, occurrence, isAfter } = order.hold;
    const { operations } = order.pair;
    const actorOf = (slot: number): Actor => {
      const f = operations[slot] as string;
      return {
        slot,
        f,
        label: actorName(order.pair, slot),
        isWorker: roleOf(order.pair, slot) === "work",
        usual: profiler.of(f).short,
        calls: [],
      };
    };
    [this.#order, this.#watch, this.#clock, this.#marks] = [order, profiler.watch, clock, marks];
    this.#aim = { caller, callee, name, occurrence, fault: isAfter ? "hold-after" : "hold-before" };
    this.#actors = [actorOf(order.slot), actorOf(1 - order.slot)];
  }

  *run(send: Parameters<Conduct>[0]): Routine<Conducted> {
    const watch = this.#watch;
    const [held, other] = this.#actors;
    function* operate(actor: Actor): Routine {
      actor.sent = yield* send(actor.slot);
    }
    yield* this.#order.stillMs > 0 ? watch.untilStill(this.#order.stillMs) : watch.take();
    watch.forgetFailure();
    this.#released = watch.released;
    yield* watch.setAim(this.#aim, true);
    yield* inParallel([operate(held), this.#overtake(operate(other))]);
    const sent = this.#actors.flatMap((actor) => actor.sent ?? []);
    const rest = yield* watch.take();
    const isConflict = conflicts.some((kind) => kind === watch.failed?.failure?.kind);
    const late = this.#actors.find(
      (one) => one.hasWaitedLong && one.sent?.call.outcome === "error" && !isConflict,
    );
    const miss = this.#miss ?? (late && `${late.f} timed out during the hold`);
    if (miss !== undefined) return { sent, miss };
    this.#traceRest(rest);
    const blocked = [other, held].flatMap(({ blockedAt }) => (blockedAt ? nameOf(blockedAt) : []));
    const lateCall = this.#lateCall();
    const hold = { ...this.#order.hold, blocked };
    const meetsRequest = held.isWorker && !other.isWorker;
    const meeting = meetsRequest && { isBetweenCommits: this.#isBetweenCommits() };
    const trace = raceTrace(this.#trace, this.#order.pair);
    return { sent, trace, hold, ...(lateCall && { lateCall }), ...meeting };
  }

  *#overtake(sending: Routine): Routine {
    const watch = this.#watch;
    const [held, other] = this.#actors;
    while (!this.#hit && !held.sent && !watch.mustStop()) {
      yield* sleep(pollMs);
      yield* this.#collect(held);
    }
    if (this.#hit) yield* inParallel([sending, this.#release(this.#hit)]);
    else this.#miss = `${held.f} did not make that call`;
    // Without a blocked call, the release has disarmed it.
    if (!this.#hit || other.blockedAt) yield* watch.setAim(this.#aim, false);
  }

  *#release(hit: SeenCall): Routine {
    const watch = this.#watch;
    const [held, other] = this.#actors;
    const startNs = this.#clock.now();
    const { isAfter } = this.#order.hold;
    const traced: RaceCall = { slot: held.slot, call: hit, isOpen: !isAfter };
    if (isAfter) this.#trace.push(traced);
    yield* this.#follow(other, held, 0);
    const heldMs = Math.round((this.#clock.now() - startNs) / 1e6);
    if (held.sent)
      this.#miss = held.hasWaitedLong
        ? `${held.f} timed out during the hold`
        : `${held.f} did not wait for that call, so it may be background work`;
    const { blockedAt } = other;
    const call = blockedAt === "unknown" ? undefined : blockedAt;
    const end = call ? `was blocked at ${labelOf(call)}` : "made no more progress";
    traced.note = `${isAfter ? "had its response" : "was"} delayed by Whitewater until ${other.label} ${blockedAt ? end : "had finished"} (${heldMs} ms)`;
    if (!isAfter) this.#trace.push(traced);
    held.calls.push(hit);
    if (call === undefined) return yield* watch.setAim(this.#aim, false);
    const { caller, callee, name, node, connection } = call;
    const aim: Aim = { caller, callee, name, node, connection, occurrence: 1, fault: "hold-after" };
    // On the same edge of the same replica, the new aim also ends the hold.
    yield* watch.setAim(aim, true);
    if (node !== hit.node || callee !== hit.callee)
      yield* watch.setAim({ ...this.#aim, node: hit.node }, false);
    yield* this.#follow(held, other, 1);
    yield* watch.setAim(aim, false);
  }

  /** Lets an actor run until it ends or is blocked. A replay knows where that happens, and otherwise waits as long as it can. */
  *#follow(actor: Actor, waiting: Actor, turn: number): Routine {
    const watch = this.#watch;
    const { blocked } = this.#order.hold;
    const startNs = this.#clock.now();
    const sinceMs = () => (this.#clock.now() - startNs) / 1e6;
    const slowMs = Math.max(slowMinMs.request, slowFactor * (actor.usual.meanMs() ?? 0));
    // A worker that makes no more calls has ended.
    const stallMs = actor.isWorker || (blocked && blocked[turn] !== "unknown") ? Infinity : slowMs;
    const mayBlock = (call: NumberedCall) =>
      !isOnConnection(call, waiting.blockedAt) && (!blocked || blocked[turn] === nameOf(call));
    for (let activeMs = 0; !actor.sent && !actor.blockedAt && !watch.mustStop();) {
      yield* sleep(pollMs);
      if (yield* this.#collect(actor)) activeMs = sinceMs();
      const isStalled = sinceMs() > Math.min(waitMaxMs, activeMs + stallMs);
      const call = watch.pending
        .flatMap((one) => numbered([...actor.calls, one]).slice(-1))
        .find((one) => mayBlock(one) && this.#isSlow(actor, one));
      if (!actor.sent) actor.blockedAt = call ?? (isStalled ? "unknown" : undefined);
    }
    if (typeof actor.blockedAt === "object")
      this.#trace.push({ slot: actor.slot, call: actor.blockedAt, isOpen: true, isBlocked: true });
    waiting.hasWaitedLong ||= sinceMs() > Math.max(longWaitMs, slowMs);
    if (actor.blockedAt === "unknown" && slowMs > waitMaxMs)
      this.#miss = `${actor.f} took longer than the longest hold`;
    // The error may be a short lock timeout, of the database or of the application.
    if (actor.sent)
      actor.hasWaitedLong ||=
        sinceMs() > slowMs ||
        actor.calls.some(({ failure, tookMs = 0 }) => failure && tookMs > slowMinMs.write / 4);
  }

  #isSlow({ usual, isWorker }: Actor, call: NumberedCall): boolean {
    // A slow commit waits for the disk.
    if (isCommit(call)) return false;
    const minMs = isWrite(call) ? slowMinMs.write : slowMinMs.read;
    const usualMs =
      usual.meanMs(call) ?? (isWorker && !this.#watch.looksForWork(call) ? 0 : Infinity);
    return (call.tookMs ?? 0) > Math.max(minMs, slowFactor * usualMs);
  }

  /** Only one actor runs at a time, so the new calls are its own or background work. Returns whether it has made progress. */
  *#collect(actor: Actor): Routine<boolean> {
    const count = actor.calls.length;
    const calls = yield* this.#watch.take();
    if (actor.isWorker) this.#traceStart(actor);
    for (const call of calls) {
      // The aim is armed in all replicas, so it may also stop the other actor.
      if (call.hit === "hold-before" && this.#hit)
        yield* this.#watch.setAim({ ...this.#aim, node: call.node }, false);
      else if (call.hit === this.#aim.fault) this.#hit ??= call;
      if (call !== this.#hit && call.hit !== "hold-after" && this.#isOwn(actor, call))
        actor.calls.push(call);
      if (call !== this.#hit) this.#addToTrace(actor, call);
    }
    // A request that polls for a lock makes calls, but no progress.
    const fresh = numbered(actor.calls).slice(count);
    return fresh.some((call) => actor.usual.meanMs(call) !== undefined);
  }

  #isOwn({ usual, isWorker }: Actor, call: SeenCall): boolean {
    if (isWorker && !this.#watch.isIdle(call, this.#marks)) return true;
    const isKnown = usual.meanMs({ ...call, occurrence: 1 }) !== undefined;
    return isKnown || markedIn(call, this.#marks) === "request";
  }

  /** The log does not list the call with which a worker starts. A poll has run before it waited at the gate. */
  #traceStart({ slot }: Actor): void {
    const { released: call } = this.#watch;
    if (call === undefined || call === this.#released) return;
    this.#released = call;
    const next = this.#trace.findIndex((one) => call.kind === "read" && one.call.atMs > call.atMs);
    this.#trace.splice(next < 0 ? this.#trace.length : next, 0, { slot, call });
  }

  /** The log lists a blocked call once it has its response. */
  #addToTrace(actor: Actor | undefined, call: SeenCall): void {
    const blocked = this.#trace.find(
      (one) =>
        one.isBlocked &&
        one.isOpen &&
        one.call.name === call.name &&
        isOnConnection(call, one.call),
    );
    if (blocked) Object.assign(blocked, { call, isOpen: false });
    else if (actor && this.#isOwn(actor, call) && !this.#watch.isPoll(call))
      this.#trace.push({ slot: actor.slot, call });
  }

  /** If both were running at the end, only its connection shows whose call it is. */
  #traceRest(calls: readonly SeenCall[]): void {
    const [held, other] = this.#actors;
    const withheld = typeof other.blockedAt === "object";
    const isAlone = !(withheld ? held : other).blockedAt;
    for (const call of calls) {
      const { slot } = this.#trace.findLast((one) => isOnConnection(call, one.call)) ?? {};
      const owner = this.#actors.find((one) => one.slot === slot);
      this.#addToTrace(isAlone ? (withheld ? other : held) : owner, call);
    }
    // The log has listed the held call before its error.
    const { name, failure } = this.#watch.failed ?? {};
    const open = this.#trace.find(({ call, isOpen }) => isOpen && call.name === name);
    if (open && failure && !this.#trace.some(({ call }) => call.failure?.text === failure.text))
      open.call = { ...open.call, failure };
  }

  /** A request that waits for the worker's lock arrives after the commit that releases it. After its last one, a worker has finished. */
  #isBetweenCommits(): boolean {
    const [{ calls, slot }, { blockedAt }] = this.#actors;
    const commits = ({ kind }: SeenCall) => kind === "write";
    // The poll of a worker may be its claim too. If it only takes an entry from a queue, it leaves nothing behind.
    const { released } = this.#watch;
    const claim = released && !takesEntry.test(released.verb) ? [released] : [];
    const before = [...claim, ...calls.slice(0, calls.indexOf(this.#hit as SeenCall))];
    if (typeof blockedAt !== "object") return before.some(commits);
    const usual = this.#order.calls[slot] ?? [];
    const rest = usual.slice(indexOfHold(usual, this.#order.hold));
    const release = rest.findIndex((call) => commits(call) && call.callee === blockedAt.callee);
    return rest.findLastIndex(isWrite) > release;
  }

  /** The call that was blocked last, or else the first write after the hold. */
  #lateCall(): TrialLine["lateCall"] {
    const { calls, hold, slot } = this.#order;
    for (const { f, blockedAt } of this.#actors)
      if (typeof blockedAt === "object") return { f, call: labelOf(blockedAt) };
    const [own = [], others = []] = [calls[slot], calls[1 - slot]];
    const write = firstWriteFrom(own, indexOfHold(own, hold), others);
    return write && { f: this.#actors[0].f, call: labelOf(write) };
  }
}

function isOnConnection(call: SeenCall, of: SeenCall | "unknown" | undefined): boolean {
  return typeof of === "object" && call.node === of.node && call.connection === of.connection;
}

function nameOf(call: NumberedCall | "unknown"): string {
  return call === "unknown" ? call : `${call.name}:${call.occurrence}`;
}
