// Finds the values that a late write may have taken from a control, for `undone-controls.ts` to decide. An order such as `10` names
// the actors of a control, and a mark is the placeholder of a unique value.
import type { Actor, Schedule } from "../lines.ts";
import {
  fieldOf,
  isInList,
  isItem,
  type Location,
  placesWithin,
  valuesAt,
} from "../normalize/places.ts";
import { isEmpty, marksOf, textOf } from "../normalize/values.ts";
import { isFound, marksIn, type ObservedTrial, type Order, orderOf } from "./controls.ts";
import { deletedReads } from "./deletions.ts";
import { type Difference, differences } from "./differences.ts";

/** What a read shows in some snapshots. */
type Shown = {
  readonly read: string;
  isIn(snapshot: Pick<ObservedTrial, "state">): boolean;
};

/** `missing` has the controls that could still clear it without a wait. */
export type Suspect = {
  readonly control: ObservedTrial;
  readonly value: Shown;
  readonly missing: readonly Schedule[];
  /** Only the last request can have stored the value. */
  readonly isUnique?: true;
  /** Whether a read before the job may show the change of the last request. */
  readonly mayBeStored: Shown["isIn"];
  /** The job may have removed the value on purpose, and no other order can show that. */
  readonly mayBeIntended?: boolean;
};

export type Marked = Shown & {
  readonly field: string;
  readonly mark: string;
  readonly isListed: boolean;
};

/** A field that only varies, such as the name of a replica, must not fit by chance in any of a hundred pairs. */
const agreeingMin = 4;

/** The unique values of the last request that a control lacks, although the other order and that request alone keep them. */
export function uniqueSuspects(order: Order, all: readonly ObservedTrial[]): Suspect[] {
  const [first = "", last = ""] = order;
  const [reversed, alone] = [plainOf(last + first, all), plainOf(last, all)];
  const missing = alone[0] ? [] : [{ order: last }];
  return plainOf(order, all).flatMap((control) =>
    reversed
      .flatMap((other) => missingFrom(control, other))
      .filter((value) => !alone[0] || alone.some(value.isIn))
      .map(
        (value) => ({ control, value, missing, isUnique: true, mayBeStored: value.isIn }) as const,
      ),
  );
}

/**
 * The marks of the setup that the last request removes from a list, alone and in the other order, but that a control has. They
 * show an item that is back even if the first request has changed it, which gives it another place.
 */
export function removalSuspects(order: Order, all: readonly ObservedTrial[]): Suspect[] {
  const last = order.slice(1);
  const [reversed, alone, starts] = [reversedOf(order, all), plainOf(last, all), plainOf("", all)];
  const missing = [last, ""].flatMap((one) => (plainOf(one, all)[0] ? [] : { order: one }));
  return plainOf(order, all).flatMap((control) =>
    setupValuesIn(control).flatMap(({ read, isListed, isIn }) => {
      const value: Shown = { read, isIn: (one) => one.state.has(read) && !isIn(one) };
      const isRemoved = [...reversed, ...alone].every(value.isIn) && starts.every(isIn);
      if (!isListed || !reversed[0] || !isRemoved) return [];
      const mayBeIntended = mayIntend(control, reversed[0], all);
      return { control, value, missing, mayBeStored: value.isIn, mayBeIntended };
    }),
  );
}

/**
 * The other values, such as flags and counts, that a control lacks and the other order has. They include the unique values if the
 * other order ends in a rejection, because `uniqueSuspects` needs a job in both orders. `tests` are the races of the pair.
 */
export function otherSuspects(
  order: Order,
  all: readonly ObservedTrial[],
  tests: readonly ObservedTrial[],
): Suspect[] {
  const [reversed] = reversedOf(order, all);
  if (reversed === undefined) return [];
  const prefixes = succeeded(reversed) ? [0, 1].map((slot) => prefixOf(reversed, slot)) : [];
  const isOther = ({ read, path, expected, observed }: Difference) => {
    const { promisedBy, isChange } = reversed.reads[read] ?? {};
    const words = [...path, ...marksOf([...expected, ...observed])].join();
    return !promisedBy && !isChange && !prefixes.some((one) => words.includes(one));
  };
  // An id or a token differs in each trial, and is not worth a control.
  const recurs = (place: Difference) =>
    tests.some((one) => [place.expected, place.observed].map(textOf).includes(textAt(one, place)));
  return plainOf(order, all).flatMap((control) =>
    differences(reversed.state, control.state)
      .filter((place) => isOther(place) && recurs(place))
      .flatMap((place) => {
        const due = textOf(place.expected);
        const value: Shown = { read: place.read, isIn: (one) => textAt(one, place) === due };
        const missing = lacks(control, value) && missingFor(place, control, all);
        if (!missing) return [];
        return {
          control,
          value,
          missing: missing.map((one) => ({ order: one })),
          mayBeStored: earlyTest(place, order, all),
          mayBeIntended: mayIntend(control, reversed, all),
        };
      }),
  );
}

/**
 * No mark says whose work such a value is. It is suspect only if the control has the value of its first request alone, although
 * the last request alone changes the place. Returns the orders that need more controls to show that, or undefined if it is not so.
 */
function missingFor(
  place: Difference,
  control: ObservedTrial,
  all: readonly ObservedTrial[],
): Order[] | undefined {
  const order = orderOf(control);
  const [first = "", last = ""] = order;
  const controls = new Map([first, last, ""].map((one) => [one, plainOf(one, all)]));
  controls.set(last + first, reversedOf(order, all));
  const wordFor = wordsAt(place, plainOf(order, all));
  const texts = [...controls.values()].map((same) =>
    same.map((one) => wordFor(textAt(one, place))),
  );
  if (texts.some((same) => new Set(same).size > 1)) return undefined;
  const [ofFirst, ofLast, atStart, ofReversed] = texts.map(([text]) => text);
  if (ofFirst === undefined) return [first];
  const isKnown = ofLast !== undefined && atStart !== undefined;
  // If both set the place, either may rightly win it. If both add to it, neither may.
  const isContested = ofFirst !== atStart && ofLast === ofReversed;
  // After a rejection, each shared place looks contested. Something must then remain of the last request.
  const mayWin = () => plainOf(last + first, all)[0] !== undefined || hasTraceOfLast(control, all);
  const isExplained = isKnown && (ofLast === atStart || (isContested && mayWin()));
  if (ofFirst !== wordFor(textOf(place.observed)) || isExplained) return undefined;
  return [...controls].flatMap(([one, { length }]) => (length < agreeingMin ? [one] : []));
}

/** A token differs in each control. If the other order has none, all tokens count as one value. */
function wordsAt(place: Difference, equals: readonly ObservedTrial[]): (text: string) => string {
  const due = textOf(place.expected);
  const others = equals.map((one) => textAt(one, place)).filter((text) => text !== due);
  const isToken = new Set(others).size > 1 && !isItem(place) && place.expected.every(isEmpty);
  return (text) => (isToken && text !== due ? "(a token)" : text);
}

/**
 * Before the job, a count has the value of the last request alone, or the shares of both requests. That means nothing if the first
 * request has it too.
 */
function earlyTest(
  place: Difference,
  [first = "", last = ""]: Order,
  all: readonly ObservedTrial[],
): Shown["isIn"] {
  const ofFirst = all.flatMap(({ atOnce, ...one }) =>
    atOnce && orderOf(one) === first ? textAt({ state: atOnce }, place) : [],
  );
  const [ofLast, atStart] = [last, ""].map((order) =>
    plainOf(order, all)
      .map((one) => textAt(one, place))
      .at(0),
  );
  // A count that is absent has an empty text, and so counts as 0.
  const share = Number(ofLast) - Number(atStart);
  const beforeJob = ofFirst
    .flatMap((text) => [ofLast, String(Number(text) + share)])
    .filter((text) => ![...ofFirst, textOf(place.observed)].some((one) => one === text));
  return (one) => [textOf(place.expected), ...beforeJob].includes(textAt(one, place));
}

/**
 * If the other order has no job, it cannot show what the job is meant to do. A job may act on a flag and then clear it, but it must
 * not bring back an object that the other order has deleted, unless the last request also spares that object after the job.
 */
function mayIntend(
  control: ObservedTrial,
  reversed: ObservedTrial,
  all: readonly ObservedTrial[],
): boolean {
  const deleted = deletedReads(reversed, plainOf("", all)[0]);
  const waiting = waitingOf(orderOf(control), all).filter(succeeded);
  const isBack = (read: string) =>
    isFound(control, read) && !waiting.some((one) => isFound(one, read));
  return endsWithoutEffect(reversed, all) && !deleted.some(isBack);
}

/** Whether the last request of a control was rejected, or shows no effect although it does on its own. It may have started no job. */
function endsWithoutEffect(control: ObservedTrial, all: readonly ObservedTrial[]): boolean {
  const hasTrace = (one: ObservedTrial) => hasTraceOfLast(one, all);
  const alone = plainOf(orderOf(control).slice(-1), all);
  return !succeeded(control) || (alone.some(hasTrace) && !hasTrace(control));
}

/** Whether a control differs from those without its last request. It takes two of them to tell a change from an id. */
function hasTraceOfLast(control: ObservedTrial, all: readonly ObservedTrial[]): boolean {
  const [alone, ...equals] = plainOf(orderOf(control).slice(0, -1), all);
  const isStable = (place: Difference) =>
    equals.every((one) => textAt(one, place) === textOf(place.expected));
  return Boolean(alone && equals[0] && differences(alone.state, control.state).some(isStable));
}

/** The marks of the setup that a control shows. */
export function setupValuesIn(control: ObservedTrial): Marked[] {
  const prefixes = [0, 1].map((slot) => prefixOf(control, slot));
  return markedIn(control).filter(({ mark }) => !prefixes.some((one) => mark.startsWith(one)));
}

export function lacks(control: ObservedTrial, { read, isIn }: Shown): boolean {
  // A list of all objects may have dropped the whole trial.
  const hasTrial = control.reads[read]?.isOwn || marksIn(control, read).length > 0;
  return control.state.has(read) && hasTrial && !isIn(control);
}

export function succeeded({ calls }: ObservedTrial): boolean {
  return calls.every(({ outcome, isAmbiguous }) => outcome === "ok" && !isAmbiguous);
}

/** The controls of an order that succeeded, and had no wait and no extra read. */
export function plainOf(order: Order, all: readonly ObservedTrial[]): ObservedTrial[] {
  return all.filter((one) => isPlain(one, order) && succeeded(one));
}

/** The controls of an order that waited for the background work before their last request. */
export function waitingOf(order: Order, all: readonly ObservedTrial[]): ObservedTrial[] {
  return all.filter((one) => orderOf(one) === order && one.schedule?.isAfterWork);
}

/** The plain controls of the other order. There, the last request may rule out the first, as a deletion does. */
function reversedOf(
  [first = "", last = ""]: Order,
  all: readonly ObservedTrial[],
): ObservedTrial[] {
  const isRuledOut = ({ calls: [one, next] }: ObservedTrial) =>
    one?.outcome === "ok" && !one.isAmbiguous && next?.outcome !== "ok" && !next?.isUnanswered;
  const whole = plainOf(last + first, all);
  return whole[0] ? whole : all.filter((one) => isPlain(one, last + first) && isRuledOut(one));
}

function isPlain(control: ObservedTrial, order: Order): boolean {
  return orderOf(control) === order && !control.schedule?.isAfterWork && !control.atOnce;
}

/** The values of a control's last request that only the other order has. If both write a field, either may rightly win it. */
function missingFrom(control: ObservedTrial, reversed: ObservedTrial): Shown[] {
  const [first = 0, last = 0] = control.calls.map(({ slot }) => slot);
  const isContested = ({ field }: Marked) =>
    markedBy(control, first).some((one) => one.field === field && !one.isIn(reversed));
  return markedBy(reversed, last).filter((one) => lacks(control, one) && !isContested(one));
}

function markedBy(control: ObservedTrial, slot: number): Marked[] {
  const prefix = prefixOf(control, slot);
  return markedIn(control).filter(({ mark }) => mark.startsWith(prefix));
}

/** Without the effects at stand-ins, which nothing can undo. */
function markedIn(control: ObservedTrial): Marked[] {
  return [...control.state.keys()]
    .filter((read) => !control.reads[read]?.promisedBy)
    .flatMap((read) => markedAt(control, read));
}

function markedAt({ state }: Pick<ObservedTrial, "state">, read: string): Marked[] {
  return placesWithin(state, { read, path: [] }).flatMap((place) =>
    marksOf(place.values).map((mark): Marked => {
      const field = fieldOf(place);
      const isSame = (one: Marked) => one.field === field && one.mark === mark;
      const isIn: Shown["isIn"] = (other) => markedAt(other, read).some(isSame);
      return { read, field, mark, isListed: isInList(place), isIn };
    }),
  );
}

function textAt({ state }: Pick<ObservedTrial, "state">, place: Location): string {
  return state.has(place.read) ? textOf(valuesAt(state, place)) : "(not read)";
}

/** How the marks of an actor begin. The earlier requests of the same operation give it a number, as in `‹rename#2.`. */
function prefixOf({ scenario }: ObservedTrial, slot: number): string {
  const { setup = [], actors = [] } = scenario ?? {};
  const stepsOf = ({ f, steps = [] }: Actor) => [...steps, f];
  const all = [...setup, ...actors.slice(0, slot + 1).flatMap(stepsOf)];
  const count = all.filter((f) => f === all.at(-1)).length;
  return `‹${all.at(-1)}${count > 1 ? `#${count}` : ""}.`;
}
