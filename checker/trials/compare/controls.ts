// A pair is what `explore` tests: two actors that race, or one operation with faults. Its controls send the same calls one after
// the other, without a fault. They show which states are legal, and which fields vary anyway and so cannot be compared. Controls
// are equal if they have the same order and the same outcomes.
import { plural } from "../../base/plural.ts";
import type { ExplorationLine, PlannedPair, Trial } from "../lines.ts";
import {
  fieldOf,
  isItem,
  type Located,
  type Location,
  placesIn,
  placesWithin,
  type State,
  valuesAt,
} from "../normalize/places.ts";
import { isContainer, marksOf, textOf } from "../normalize/values.ts";
import { differences } from "./differences.ts";
import { aspectsOf, isUnstable } from "./variation.ts";

/**
 * A trial with its normalized snapshot. `retried` is the state after Whitewater's retry. `mayBeImpossible` is that of its fault.
 */
export type ObservedTrial = Trial & {
  readonly state: State;
  readonly retried: State;
  /** The state of `readsAtOnce`. */
  readonly atOnce?: State;
  /** The states of `readsLater`. */
  readonly later?: readonly State[];
  readonly mayBeImpossible: boolean;
};

/** The actors that a control runs, such as `10` for the second and then the first. */
export type Order = string;
type Equals = readonly [ObservedTrial, ...ObservedTrial[]];

/** What the controls of one pair show. */
export type LearnedControls = {
  /** Each order that has at least two controls with the same outcomes. */
  readonly orders: ReadonlyMap<Order, Equals>;
  /** The control of each order that has only one. It can show that a trial is legal, but not that it is illegal. */
  readonly singles: readonly ObservedTrial[];
  /** The first control of each order. */
  readonly controls: readonly ObservedTrial[];
  /** The fields that differ among the controls of an order. Each has its aspects that do. */
  readonly varying: ReadonlyMap<string, ReadonlySet<string>>;
  /** The varying fields that are the status of a read. */
  readonly varyingStatuses: readonly string[];
  /** The varying places that are not like a random token, each with its values. */
  readonly unstable: readonly (Location & { readonly texts: readonly string[] })[];
  /** Describes damage to the controls themselves. */
  readonly loss: string | undefined;
  /** One place of each field. */
  readonly fields: ReadonlyMap<string, Located>;
};

export type Controlled = {
  readonly pair: PlannedPair;
  readonly plan: ExplorationLine;
  readonly learned: LearnedControls;
};

export function orderOf({ calls }: Trial): Order {
  return calls.map(({ slot }) => slot).join("");
}

export function learn(all: readonly ObservedTrial[]): LearnedControls {
  const orders = new Map<Order, Equals>();
  const byOrder = Map.groupBy(all, orderOf);
  for (const [order, same] of byOrder) {
    // A control in which a call failed by chance would make the loss of that call legal.
    const alike = Map.groupBy(same, ({ calls }) => calls.map(({ outcome }) => outcome).join());
    const [usual = []] = [...alike.values()].sort((a, b) => b.length - a.length);
    const [first, ...others] = usual.toSorted((a, b) => b.state.size - a.state.size);
    if (first && others[0]) orders.set(order, [first, ...others]);
  }
  const varying = new Map<string, Set<string>>();
  const varyingStatuses: string[] = [];
  const unstable = [...orders.values()].flatMap((equals) => {
    const found = equals.slice(1).flatMap(({ state }) => differences(equals[0].state, state));
    for (const one of found)
      varying.set(fieldOf(one), new Set([...(varying.get(fieldOf(one)) ?? []), ...aspectsOf(one)]));
    varyingStatuses.push(...found.filter(({ path }) => path.length === 0).map(fieldOf));
    return [...Map.groupBy(found, fieldOf).values()].flatMap(([one]) =>
      unstableAt(one as Location, equals, orders.get("")),
    );
  });
  const controls = [...orders.values()].map(([first]) => first);
  const places = controls.flatMap(({ state }) => placesIn(state));
  const fields = new Map(places.map((place) => [fieldOf(place), place]));
  const loss = [...orders.values()].flatMap(damageTo)[0];
  const singles = [...byOrder.values()].filter(({ length }) => length === 1).flat();
  return { orders, singles, controls, varying, varyingStatuses, unstable, fields, loss };
}

/** The controls that show how the application usually responds. */
export function usualControls({ orders, singles }: LearnedControls): ObservedTrial[] {
  return [...orders.values(), singles].flat();
}

/** The fields in which damage would show. */
export function comparedFields(learned: LearnedControls): Set<string> {
  const all = usualControls(learned).flatMap(({ state }) => placesIn(state).map(fieldOf));
  return new Set(all.filter((field) => !learned.varying.has(field)));
}

function unstableAt(
  { read, path }: Location,
  equals: Equals,
  starts?: Equals,
): LearnedControls["unstable"] {
  // A list of other objects can have one of the trial's ids by chance.
  if (path.some((key) => key.startsWith("[id "))) return [];
  const textIn = ({ state }: ObservedTrial) => {
    const values = valuesAt(state, { read, path });
    const isCount = isItem({ read, path }) && values.every(isContainer);
    return isCount ? plural(values.length, "item") : textOf(values) || "missing";
  };
  const texts = equals.filter(({ state }) => state.has(read)).map(textIn);
  const [atStart, other] = new Set(starts === equals ? [] : starts?.map(textIn));
  return isUnstable(texts, other ? undefined : atStart) ? [{ read, path, texts }] : [];
}

/** Describes an error or a unique value that only some equal controls have. Its fields would otherwise just count as varying. */
function damageTo(equals: Equals): string[] {
  return [...equals[0].state.keys()].flatMap((read) => {
    const seen = equals.filter(({ state }) => state.has(read));
    if (new Set(seen.map(({ reads }) => !reads[read]?.isError)).size > 1)
      return `\`errorIf\` matches ${read} in only some of the controls, so that read cannot be compared`;
    const marks = (isComplete(equals[0], read) ? seen : []).map((one) => marksIn(one, read));
    const lost = marks.flat().find((mark) => marks.some((own) => !own.includes(mark)));
    return lost
      ? `${read} has ${lost} in only some of the controls, so a race or a fault may have damaged other objects than its own`
      : [];
  });
}

/** Any other list of all objects may have only the latest ones. */
export function isComplete({ reads }: Trial, read: string): boolean {
  const { isOwn, isRequired = /\{(page|offset)\}/.test(read) } = reads[read] ?? {};
  return isOwn ?? isRequired;
}

/** The unique values of a trial that a read shows. */
export function marksIn({ state }: ObservedTrial, read: string): string[] {
  return marksOf(placesWithin(state, { read, path: [] }).flatMap(({ values }) => values));
}

/** The orders that send every acknowledged call of a trial, and no rejected one. */
export function ordersFor({ calls }: Pick<Trial, "calls">, { kind }: PlannedPair): Order[] {
  if (kind !== "race") {
    if (calls.some(({ outcome }) => outcome === "ok")) return ["0"];
    return calls.some(({ outcome }) => outcome === "error") ? ["0", ""] : [""];
  }
  return ["01", "10", "0", "1", ""].filter((order) =>
    calls.every(({ slot, outcome }) => outcome !== (order.includes(`${slot}`) ? "rejected" : "ok")),
  );
}

/** One control for each state that the trial may end in. A control may also send a rejected call, if it did not succeed there either. */
export function legalControls(
  trial: Trial,
  { pair, plan, learned: { orders } }: Controlled,
): ObservedTrial[] {
  const rejected = trial.calls.flatMap(({ slot, outcome }) => (outcome === "rejected" ? slot : []));
  const failsAlike = ({ calls }: Trial) =>
    calls.length === 2 &&
    calls.every(({ slot, outcome }) => outcome !== "ok" || !rejected.includes(slot));
  const own = ordersFor(trial, pair);
  const all = [...orders].flatMap(([order, [one]]) =>
    own.includes(order) || failsAlike(one) ? one : [],
  );
  // A control in which an acknowledged call fails would excuse its loss. But two deletions can succeed only in a race.
  const whole = all.filter((one) => acknowledgesAll(one, trial));
  const excused = all.filter((one) => excusesSuccess(one, { pair, plan }) || mayHaveDeleted(one));
  return [whole, excused].find(([one]) => one) ?? all;
}

/** Whether the call that failed second in this control only repeats a deletion or an idempotent write, or met a rate limit. */
export function excusesSuccess(
  trial: Trial,
  { pair, plan }: Pick<Controlled, "pair" | "plan">,
): boolean {
  const [, second] = trial.calls;
  if (second === undefined) return false;
  const retried = plan.pairs.flatMap(({ kind, operations }) =>
    kind === "retry" ? operations : [],
  );
  const [f, other] = pair.operations;
  // Another user's call, or one for another place, is no repeat.
  const isRepeat = f === other && (pair.scenario ?? "twice") === "twice";
  const isDeletion = second.request?.startsWith("DELETE ") === true;
  return (
    second.status === 429 ||
    (isRepeat && (isDeletion || (plan.idempotent ?? retried).includes(f))) ||
    (isDeletion && isGone(second))
  );
}

/** Whether the second call of a control may have failed because the first has deleted its object. */
export function mayHaveDeleted(control: Trial): boolean {
  return isGone(control.calls[1]) && goneReads(control).length > 0;
}

export function isGone({ status }: { status?: number | undefined } = {}): boolean {
  return status === 404 || status === 410;
}

/** The reads of a trial's own objects that get status 404 or 410. */
export function goneReads({ reads }: Trial): string[] {
  return Object.keys(reads).filter((read) => reads[read]?.isOwn && isGone(reads[read]));
}

/** Whether each call that succeeded in the trial did so in the control too. */
export function acknowledgesAll(control: Trial, { calls }: Trial): boolean {
  const acknowledged = control.calls.flatMap(({ slot, outcome }) => (outcome === "ok" ? slot : []));
  return calls.every(({ slot, outcome }) => outcome !== "ok" || acknowledged.includes(slot));
}

/** Whether a read got an error of any kind, which may only mean "not found". */
export function isRefused({ reads }: ObservedTrial, read: string): boolean {
  const { isError, status = 200 } = reads[read] ?? {};
  return isError === true || status >= 400;
}

export function isFound(trial: ObservedTrial, read: string): boolean {
  return trial.state.has(read) && !isRefused(trial, read);
}
