// A control sends each request right after the response to the one before, so it still races with that one's background work.
// If that work undoes the request, the control would make the loss legal. This file finds such controls, which then count as
// trials. An order such as `10` names the actors of a control, and a probe is a control that is also read right after its last
// response.
import {
  type ExplorationLine,
  type PlannedPair,
  roleOf,
  type Schedule,
  writesOf,
} from "../lines.ts";
import type { State } from "../normalize/places.ts";
import { isGone, isRefused, type ObservedTrial, type Order, orderOf } from "./controls.ts";
import {
  lacks,
  otherSuspects,
  plainOf,
  removalSuspects,
  type Suspect,
  setupValuesIn,
  succeeded,
  uniqueSuspects,
  waitingOf,
} from "./suspects.ts";

export type SortedControls = {
  readonly legal: readonly ObservedTrial[];
  readonly undone: readonly ObservedTrial[];
  /** The further controls that would show whether a value was undone. */
  readonly needed: readonly Schedule[];
  /** The pair cannot pass with one of these. */
  readonly unresolved: readonly Suspicion[];
};

/**
 * A value that a control may have lost. To decide that takes another control, a response after the work, a read in time, or an order
 * that the setup or a rejection does not allow.
 */
type Suspicion = Pick<Suspect, "control" | "value"> & {
  readonly lack: "control" | "answer" | "read" | "order" | "reversal";
};

type Decision = Omit<SortedControls, "legal">;
type Probe = ObservedTrial & { readonly atOnce: State };

/** As many as any order needs to show which fields vary. */
const waitingMin = 2;
/** One probe may miss the late write by chance. */
const probesMax = 3;

export function sortControls(
  all: readonly ObservedTrial[],
  tests: readonly ObservedTrial[],
  pair: PlannedPair,
  { seeksLateWrites = false }: ExplorationLine,
): SortedControls {
  const isOfWrites = pair.kind === "race" && writesOf(pair).length === 2;
  const decisions = (isOfWrites ? ["01", "10"] : []).map((order) => {
    const others = seeksLateWrites
      ? [...removalSuspects(order, all), ...otherSuspects(order, all, tests)]
      : [];
    const suspects = [...uniqueSuspects(order, all), ...onceStored(others, order, all)];
    return decide(suspects, order, all, seeksLateWrites);
  });
  const undone = decisions.flatMap((one) => one.undone);
  // A wait that has changed nothing, or an extra read, must not make the other controls of its order seem to vary.
  const isLegal = (control: ObservedTrial) =>
    control.schedule?.isAfterWork
      ? undone.some((one) => orderOf(one) === orderOf(control))
      : !control.atOnce && !undone.some(({ id }) => id === control.id);
  // A pair with a worker pauses the work of its setup.
  const slots = pair.kind === "sweep" || pair.roles?.includes("work") ? [] : [0, 1];
  const writes = slots.filter((slot) => roleOf(pair, slot) === "write");
  const pursued = seeksLateWrites
    ? [...decisions, ...writes.map((slot) => undoneBySetup(`${slot}`, all))]
    : [];
  return {
    legal: all.filter(isLegal),
    undone,
    needed: pursued.flatMap(({ needed }) => needed),
    unresolved: pursued.flatMap(({ unresolved }) => unresolved),
  };
}

/**
 * A flag or a count is often rightly absent, as when a request does the work of a debounced job. So it stays suspect, and costs a
 * wait, only if a probe may show it, or if no probe could read it.
 */
function onceStored(
  suspects: readonly Suspect[],
  order: Order,
  all: readonly ObservedTrial[],
): Suspect[] {
  const probes = probesIn(order, all);
  const early = probes.map(atOnce);
  return suspects.flatMap((one) => {
    if (one.missing[0] || early.some(one.mayBeStored)) return one;
    if (early.length < probesMax) return { ...one, missing: [{ order, isReadAtOnce: true }] };
    return probes.some((probe) => couldRead(probe, one)) ? [] : one;
  });
}

/**
 * A control is undone if it lacks a value of its last request, although three other controls rule out a correct application: the
 * other order a job that replaces or purges the value, the request alone a field that only copies it, and a control that waits
 * for the background work a request that the first one has turned into a no-op. The work may also end such a no-op, so a probe
 * must show that the value was there. If the other order has no job, the loss may stay undecided (`mayBeIntended`).
 */
function decide(
  suspects: readonly Suspect[],
  order: Order,
  all: readonly ObservedTrial[],
  needsProbe: boolean,
): Decision {
  const early = suspects.filter(({ missing }) => missing[0]);
  const missing = early.flatMap((one) => one.missing);
  const next = [...new Map(missing.map((one) => [one.order, one])).values()];
  const open = suspects.filter((one) => !early.includes(one));
  const { undone, needed, unresolved } = afterWork(open, order, all, needsProbe);
  const before = pending(early, "control", next);
  return {
    undone,
    needed: [...before.needed, ...needed],
    unresolved: [...unresolved, ...before.unresolved],
  };
}

function afterWork(
  open: readonly Suspect[],
  order: Order,
  all: readonly ObservedTrial[],
  needsProbe: boolean,
): Decision {
  const { waiting, unwaited } = waitsIn(order, all, open);
  if (unwaited) return unwaited;

  // If the request is rejected after the work, it may have been no mere no-op before it.
  const kept = open.filter(({ value }) =>
    waiting.some((one) => !succeeded(one) || value.isIn(one)),
  );
  const probes = probesIn(order, all);
  const vanished = kept.filter(
    ({ value }) =>
      !needsProbe ||
      probes.some((one) => hasShown(one, value) && value.isIn(atOnce(one)) && lacks(one, value)),
  );
  const first = order.slice(0, 1);
  const { isWatched, neverSets } = watchedWork(first, all);
  const lost = vanished.filter(({ value, isUnique }) => isUnique || neverSets(value));
  if (vanished[0] && !lost[0] && !isWatched)
    return pending(kept, "control", [{ order: first, isReadAtOnce: true, isReadLater: true }]);
  if (lost[0] && lost.every((one) => one.mayBeIntended)) return pending(lost, "reversal", []);
  if (lost[0]) {
    const lateWrite = waiting.find((one) => one.lateWrite)?.lateWrite;
    const undone = [...new Set(lost.map(({ control }) => control))].map(
      (control): ObservedTrial => ({ ...control, isUndone: true, ...(lateWrite && { lateWrite }) }),
    );
    const isShort = waiting.length < waitingMin;
    return { ...pending(isShort ? lost : [], "control", [{ order, isAfterWork: true }]), undone };
  }
  // A read without the value proves nothing, because it may have come from a cache or after the work.
  return pending(kept, "read", probes.length < probesMax ? [{ order, isReadAtOnce: true }] : []);
}

/** Background work may set a flag and clear it again. Only repeated reads after its request alone can rule that out. */
function watchedWork(first: Order, all: readonly ObservedTrial[]) {
  const watched = probesIn(first, all).filter(({ later }) => later);
  const steps = watched.flatMap((one) =>
    [one.atOnce, ...(one.later ?? [])].map((state) => ({ ...one, state })),
  );
  const isWatched = watched.length >= waitingMin;
  const neverSets = (value: Suspect["value"]): boolean =>
    isWatched && steps.some((one) => lacks(one, value)) && !steps.some(value.isIn);
  return { isWatched, neverSets };
}

/**
 * The work of the setup can undo a request in all controls alike, so each request that is tried on its own also gets a probe. A
 * value of the setup is suspect if it is there before the request, gone right after it, and back later, unless it also comes back
 * in a control that waits. A probe that could not read it clears nothing. No order puts the request before its setup, so none can
 * show whether that is intended.
 */
function undoneBySetup(order: Order, all: readonly ObservedTrial[]): Decision {
  const [probes, starts] = [probesIn(order, all), probesIn("", all)];
  const isTried = plainOf(order, all)[0] && plainOf("", all)[0];
  if (isTried && !probes[0])
    return { undone: [], needed: [{ order, isReadAtOnce: true }], unresolved: [] };

  const back = probes.flatMap((control) =>
    setupValuesIn(control)
      .map((value) => ({ control, value }))
      .filter((one) => !couldRead(control, one) || lacks(atOnce(control), one.value)),
  );
  if (!starts[0]) return pending(back, "control", [{ order: "", isReadAtOnce: true }]);
  const restored = back.filter((one) =>
    starts.some((start) => !couldRead(start, one) || one.value.isIn(atOnce(start))),
  );
  const { waiting, unwaited } = waitsIn(order, all, restored);
  const lost = restored.filter(({ value }) =>
    waiting.some((one) => !succeeded(one) || lacks(one, value)),
  );
  const seen = lost.filter(({ control, value }) => hasShown(control, value));
  return unwaited ?? (seen[0] ? pending(seen, "order", []) : pending(lost, "read", []));
}

function pending(
  suspects: readonly Omit<Suspicion, "lack">[],
  lack: Suspicion["lack"],
  needed: readonly Schedule[],
): Decision {
  const unresolved = suspects.map(({ control, value }) => ({ control, value, lack }));
  return { undone: [], needed: suspects[0] ? needed : [], unresolved };
}

/** The controls that waited and got a response. `unwaited` asks for the first one. */
function waitsIn(
  order: Order,
  all: readonly ObservedTrial[],
  suspects: readonly Omit<Suspicion, "lack">[],
) {
  const waited = waitingOf(order, all);
  const waiting = waited.filter(({ calls }) => calls.every(({ outcome }) => outcome !== "error"));
  // The wait is long, and a value in an early snapshot may only be late.
  const isDue = !waiting[0] && suspects.some(({ control }) => control.isSettled);
  const lack = waited[0] ? "answer" : "control";
  return {
    waiting,
    unwaited: isDue ? pending(suspects, lack, [{ order, isAfterWork: true }]) : undefined,
  };
}

function probesIn(order: Order, all: readonly ObservedTrial[]): Probe[] {
  return all.filter(
    (one): one is Probe => one.atOnce !== undefined && orderOf(one) === order && succeeded(one),
  );
}

/** A read that is refused only at first, as by a rate limit or a lock, says nothing about the value. */
function couldRead(probe: ObservedTrial, { value: { read } }: Pick<Suspect, "value">): boolean {
  const early = { ...probe, reads: probe.readsAtOnce ?? {} };
  return probe.atOnce?.has(read) === true && (!isRefused(early, read) || isRefused(probe, read));
}

/** A deleted object is also refused only at first, if it comes back. */
function hasShown(probe: ObservedTrial, value: Suspect["value"]): boolean {
  return couldRead(probe, { value }) || isGone(probe.readsAtOnce?.[value.read]);
}

function atOnce(probe: Probe): ObservedTrial {
  return { ...probe, state: probe.atOnce };
}
