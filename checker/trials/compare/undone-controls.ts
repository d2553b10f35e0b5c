// A control sends its second request right after the response to the first, so it still races with the first one's background work.
// If that work undoes the second request, the control would make the loss legal. This file finds such controls, which then count
// as trials. An order such as `10` names the actors of a control, and a mark is the placeholder of a unique value.
import { type Actor, type PlannedPair, type Schedule, writesOf } from "../lines.ts";
import { fieldOf, placesWithin } from "../normalize/places.ts";
import { marksOf } from "../normalize/values.ts";
import { marksIn, type ObservedTrial, type Order, orderOf } from "./controls.ts";

export type SortedControls = {
  readonly legal: readonly ObservedTrial[];
  readonly undone: readonly ObservedTrial[];
  /** The further controls that would show whether a missing value was undone. */
  readonly needed: readonly Schedule[];
};

/** A unique value of an actor, in a field that shows it. */
type Shown = { readonly read: string; readonly field: string; readonly mark: string };

/** As many as any order needs to show which fields vary. */
const waitingMin = 2;

export function sortControls(all: readonly ObservedTrial[], pair: PlannedPair): SortedControls {
  const isOfWrites = pair.kind === "race" && writesOf(pair).length === 2;
  const orders = isOfWrites ? ["01", "10"].map((order) => undoneIn(order, all)) : [];
  const undone = orders.flatMap((one) => one.undone);
  // A wait that has changed nothing must not make the other controls of its order seem to vary.
  const isLegal = (control: ObservedTrial) =>
    control.schedule?.isAfterWork
      ? undone.some((one) => orderOf(one) === orderOf(control))
      : !undone.some(({ id }) => id === control.id);
  return { legal: all.filter(isLegal), undone, needed: orders.flatMap(({ needed }) => needed) };
}

/**
 * A control is undone if a field lacks a value of its last request, although three other controls keep that value. Each rules out
 * a correct application: the other order a job that replaces or purges the value, the request alone a field that only copies
 * it, and a control that waits for the background work a request that the first one has turned into a no-op.
 */
function undoneIn(order: Order, all: readonly ObservedTrial[]): Omit<SortedControls, "legal"> {
  const [first = "", last = ""] = order;
  const controlsOf = (wanted: Order) =>
    all.filter((one) => orderOf(one) === wanted && !one.schedule?.isAfterWork && succeeded(one));
  const [reversed, alone] = [controlsOf(last + first), controlsOf(last)];
  const waiting = all
    .filter((one) => orderOf(one) === order && one.schedule?.isAfterWork)
    .filter(({ calls }) => calls.every(({ outcome }) => outcome !== "error"));
  const suspects = controlsOf(order).flatMap((control) =>
    reversed.flatMap((other) => missingFrom(control, other)).map((value) => ({ control, value })),
  );
  if (suspects[0] && !alone[0]) return { undone: [], needed: [{ order: last }] };
  const open = suspects.filter(({ value }) => alone.some((one) => shows(one, value)));
  // If the request is rejected after the work, it was no mere no-op before it.
  const lost = open.filter(({ value }) =>
    waiting.some((one) => !succeeded(one) || shows(one, value)),
  );
  const lateWrite = waiting.find((one) => one.lateWrite)?.lateWrite;
  const undone = [...new Set(lost.map(({ control }) => control))].map(
    (control): ObservedTrial => ({ ...control, isUndone: true, ...(lateWrite && { lateWrite }) }),
  );
  // The wait is long, and a value in an early snapshot may only be late.
  const due = undone[0] ? waitingMin : Number(open.some(({ control }) => control.isSettled));
  return { undone, needed: waiting.length < due ? [{ order, isAfterWork: true }] : [] };
}

/** The values of a control's last request that only the other order has. If both write a field, either may rightly win it. */
function missingFrom(control: ObservedTrial, reversed: ObservedTrial): Shown[] {
  const [first = 0, last = 0] = control.calls.map(({ slot }) => slot);
  const isContested = ({ field }: Shown) =>
    shownOf(control, first).some((one) => one.field === field && !shows(reversed, one));
  // A list of all objects may have dropped the whole trial.
  const hasTrial = ({ read }: Shown) =>
    control.state.has(read) && (control.reads[read]?.isOwn || marksIn(control, read)[0]);
  return shownOf(reversed, last).filter(
    (one) => !shows(control, one) && hasTrial(one) && !isContested(one),
  );
}

/** Without the effects at stand-ins, which nothing can undo. */
function shownOf(control: ObservedTrial, slot: number): Shown[] {
  const prefix = `‹${labelOf(control, slot)}.`;
  return [...control.state.keys()]
    .filter((read) => !control.reads[read]?.promisedBy)
    .flatMap((read) => shownIn(control, read))
    .filter(({ mark }) => mark.startsWith(prefix));
}

function shownIn({ state }: ObservedTrial, read: string): Shown[] {
  return placesWithin(state, { read, path: [] }).flatMap((place) =>
    marksOf(place.values).map((mark) => ({ read, field: fieldOf(place), mark })),
  );
}

function shows(control: ObservedTrial, { read, field, mark }: Shown): boolean {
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
