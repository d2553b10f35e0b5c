// A control sends its second request right after the response to the first, so it still races with the first one's background work.
// If that work undoes the second request, the control would make the loss legal. This file finds such controls, which then count
// as trials. An order such as `10` names the actors of a control, and a mark is the placeholder of a unique value.
import {
  type Actor,
  type ExplorationLine,
  type PlannedPair,
  type Schedule,
  writesOf,
} from "../lines.ts";
import { fieldOf, placesWithin, type State } from "../normalize/places.ts";
import { marksOf } from "../normalize/values.ts";
import { marksIn, type ObservedTrial, type Order, orderOf } from "./controls.ts";

export type SortedControls = {
  readonly legal: readonly ObservedTrial[];
  readonly undone: readonly ObservedTrial[];
  /** The further controls that would show whether a missing value was undone. */
  readonly needed: readonly Schedule[];
  /** Never empty while a control is needed. The pair cannot pass with one of these. */
  readonly unresolved: readonly Suspicion[];
};

/** A value that a control may have lost. To decide that takes another control, an answer after the work, or a read in time. */
type Suspicion = {
  readonly control: ObservedTrial;
  readonly value: Shown;
  readonly lack: "control" | "answer" | "read";
};

type Probe = ObservedTrial & { readonly atOnce: State };

/** A unique value of an actor, in a field that shows it. */
type Shown = { readonly read: string; readonly field: string; readonly mark: string };

/** As many as any order needs to show which fields vary. */
const waitingMin = 2;
/** A probe is a control that is also read right after its last response. One may miss the late write by chance. */
const probesMax = 3;

export function sortControls(
  all: readonly ObservedTrial[],
  pair: PlannedPair,
  { seeksLateWrites = false }: ExplorationLine,
): SortedControls {
  const isOfWrites = pair.kind === "race" && writesOf(pair).length === 2;
  const orders = isOfWrites ? ["01", "10"].map((one) => undoneIn(one, all, seeksLateWrites)) : [];
  const undone = orders.flatMap((one) => one.undone);
  // A wait that has changed nothing, or an extra read, must not make the other controls of its order seem to vary.
  const isLegal = (control: ObservedTrial) =>
    control.schedule?.isAfterWork
      ? undone.some((one) => orderOf(one) === orderOf(control))
      : !control.atOnce && !undone.some(({ id }) => id === control.id);
  const pursued = seeksLateWrites ? orders : [];
  return {
    legal: all.filter(isLegal),
    undone,
    needed: pursued.flatMap(({ needed }) => needed),
    unresolved: pursued.flatMap(({ unresolved }) => unresolved),
  };
}

/**
 * A control is undone if a field lacks a value of its last request, although three other controls keep that value. Each rules out
 * a correct application: the other order a job that replaces or purges the value, the request alone a field that only copies
 * it, and a control that waits for the background work a request that the first one has turned into a no-op. The work may also
 * end such a no-op, so a probe must show that the value was there.
 */
function undoneIn(
  order: Order,
  all: readonly ObservedTrial[],
  needsProbe: boolean,
): Omit<SortedControls, "legal"> {
  const [first = "", last = ""] = order;
  const controlsOf = (wanted: Order) =>
    all.filter((one) => orderOf(one) === wanted && !one.schedule?.isAfterWork && succeeded(one));
  const plainOf = (wanted: Order) => controlsOf(wanted).filter(({ atOnce }) => !atOnce);
  const [reversed, alone] = [plainOf(last + first), plainOf(last)];
  const suspects = plainOf(order).flatMap((control) =>
    reversed.flatMap((other) => missingFrom(control, other)).map((value) => ({ control, value })),
  );
  if (suspects[0] && !alone[0]) return pending(suspects, "control", [{ order: last }]);

  const open = suspects.filter(({ value }) => alone.some((one) => shows(one, value)));
  const waited = all.filter((one) => orderOf(one) === order && one.schedule?.isAfterWork);
  const waiting = waited.filter(({ calls }) => calls.every(({ outcome }) => outcome !== "error"));
  const wait = { order, isAfterWork: true } as const;
  // The wait is long, and a value in an early snapshot may only be late.
  if (!waiting[0] && open.some(({ control }) => control.isSettled))
    return pending(open, waited[0] ? "answer" : "control", [wait]);

  // If the request is rejected after the work, it may have been no mere no-op before it.
  const kept = open.filter(({ value }) =>
    waiting.some((one) => !succeeded(one) || shows(one, value)),
  );
  const probes = controlsOf(order).filter(isProbe);
  const lost = kept.filter(({ value }) => !needsProbe || probes.some((one) => loses(one, value)));
  if (lost[0]) {
    const lateWrite = waiting.find((one) => one.lateWrite)?.lateWrite;
    const undone = [...new Set(lost.map(({ control }) => control))].map(
      (control): ObservedTrial => ({ ...control, isUndone: true, ...(lateWrite && { lateWrite }) }),
    );
    const isShort = waiting.length < waitingMin;
    return { ...pending(isShort ? lost : [], "control", [wait]), undone };
  }
  // A read without the value proves nothing, because it may have come from a cache or after the work.
  return pending(kept, "read", probes.length < probesMax ? [{ order, isReadAtOnce: true }] : []);
}

function pending(
  suspects: readonly Omit<Suspicion, "lack">[],
  lack: Suspicion["lack"],
  needed: readonly Schedule[],
): Omit<SortedControls, "legal"> {
  const unresolved = suspects.map((one) => ({ ...one, lack }));
  return { undone: [], needed: suspects[0] ? needed : [], unresolved };
}

function loses(probe: Probe, value: Shown): boolean {
  return shows({ state: probe.atOnce }, value) && lacks(probe, value);
}

function isProbe(control: ObservedTrial): control is Probe {
  return control.atOnce !== undefined;
}

/** The values of a control's last request that only the other order has. If both write a field, either may rightly win it. */
function missingFrom(control: ObservedTrial, reversed: ObservedTrial): Shown[] {
  const [first = 0, last = 0] = control.calls.map(({ slot }) => slot);
  const isContested = ({ field }: Shown) =>
    shownOf(control, first).some((one) => one.field === field && !shows(reversed, one));
  return shownOf(reversed, last).filter((one) => lacks(control, one) && !isContested(one));
}

function lacks(control: ObservedTrial, value: Shown): boolean {
  const { read } = value;
  // A list of all objects may have dropped the whole trial.
  const hasTrial = control.reads[read]?.isOwn || marksIn(control, read).length > 0;
  return control.state.has(read) && hasTrial && !shows(control, value);
}

/** Without the effects at stand-ins, which nothing can undo. */
function shownOf(control: ObservedTrial, slot: number): Shown[] {
  const prefix = `‹${labelOf(control, slot)}.`;
  return [...control.state.keys()]
    .filter((read) => !control.reads[read]?.promisedBy)
    .flatMap((read) => shownIn(control, read))
    .filter(({ mark }) => mark.startsWith(prefix));
}

function shownIn({ state }: Pick<ObservedTrial, "state">, read: string): Shown[] {
  return placesWithin(state, { read, path: [] }).flatMap((place) =>
    marksOf(place.values).map((mark) => ({ read, field: fieldOf(place), mark })),
  );
}

function shows(control: Pick<ObservedTrial, "state">, { read, field, mark }: Shown): boolean {
  return shownIn(control, read).some((one) => one.field === field && one.mark === mark);
}

/** The name of an actor in its marks. The earlier requests of the same operation give it a number, as in `rename#2`. */
function labelOf({ scenario }: ObservedTrial, slot: number): string {
  const { setup = [], actors = [] } = scenario ?? {};
  const stepsOf = ({ f, steps = [] }: Actor) => [...steps, f];
  const all = [...setup, ...actors.slice(0, slot + 1).flatMap(stepsOf)];
  const count = all.filter((f) => f === all.at(-1)).length;
  return count > 1 ? `${all.at(-1)}#${count}` : `${all.at(-1)}`;
}

function succeeded({ calls }: ObservedTrial): boolean {
  return calls.every(({ outcome, isAmbiguous }) => outcome === "ok" && !isAmbiguous);
}
