// After a fault of `explore`, an application may record that it gave up, as with `state: failed`. Such a value is a failure sign.
// It may explain the work that was left undone, but no damage to older data. A control is a trial without a fault, and `known`
// gives the values that the controls have in a field.
import type { ObservedTrial } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import { suggests } from "../normalize/names.ts";
import {
  fieldOf,
  isItem,
  isWithin,
  itemsAt,
  type Located,
  type Location,
  nameOf,
  parentOf,
  placeAt,
  placesIn,
  placesWithin,
  type State,
  valuesAt,
} from "../normalize/places.ts";
import { countOf, isContainer, isEmpty, isWord, lacking, type Value } from "../normalize/values.ts";
import type { PairContext, RuleContext } from "./rule-context.ts";

/** The words, errors and refunds that no control has in their fields. Any text in a field that is usually empty may be an error. A refund is an entry with the opposite amount. */
export function failureSignsIn(
  trial: ObservedTrial,
  nearest: ObservedTrial,
  pairContext: PairContext,
): Difference[] {
  const { known, learned, plan, isIgnored } = pairContext;
  const isFailureSign = (place: Located, value: Value) =>
    isWord(value) ||
    (value.type === "text" && !isEmpty(value) && known(place).every(isEmpty)) ||
    reverses(
      value,
      place.values.filter((one) => countOf(known(place), one) > 0),
    ) ||
    ((plan.accept?.includes(`${nameOf(place)}=unfinished`) ||
      place.path.some((key) => suggests(key, "error"))) &&
      !(isEmpty(value) || isContainer(value) || ["0", "false"].includes(value.text)));
  return placesIn(trial.state).flatMap((place) => {
    const { read, path, values } = place;
    const isCompared = known({ read, path: [] })[0] && !learned.varying.has(fieldOf(place));
    if (!isCompared || path.length === 0 || isItem(place)) return [];
    const expected = lacking(valuesAt(nearest.state, place), values);
    return values
      .filter((value) => countOf(known(place), value) === 0 && isFailureSign(place, value))
      .map((value) => ({ read, path, expected, observed: [value] }))
      .filter((one) => !isIgnored(one));
  });
}

export function reverses({ number }: Value, debits: readonly Value[]): boolean {
  return number !== 0 && debits.some((one) => one.number === -number);
}

/** Whether all new values of a difference are signs. */
export function isFailureSign(
  difference: Difference,
  { failureSigns }: Pick<RuleContext, "failureSigns">,
): boolean {
  const own = failureSigns.filter((one) => fieldOf(one) === fieldOf(difference));
  const added = lacking(difference.observed, difference.expected);
  return (
    added.length > 0 &&
    lacking(
      added,
      own.flatMap(({ observed }) => observed),
    ).length === 0
  );
}

/** Whether a sign is an amount that has more refunds than the operation has debits. */
export function isRefundedTwice(sign: Difference, { trial, before }: RuleContext): boolean {
  const countIn = (state: State, amount: number) =>
    valuesAt(state, sign).filter(({ number }) => number === amount).length;
  const refund = Number(sign.observed[0]?.number);
  const debits = countIn(trial.state, -refund);
  return (
    debits > 0 && countIn(trial.state, refund) > Math.max(1, debits - countIn(before, -refund))
  );
}

/** Whether an older value is gone, and the operation's own value has not taken its place. Undone work would have kept it. */
export function replacesOldData(difference: Difference, context: RuleContext): boolean {
  const { trial, before, after, learned, failureSigns } = context;
  const list = isItem(difference) ? [parentOf(difference)] : [];
  return [...list, ...placesWithin(before, difference)].some((place) => {
    if (learned.varying.has(fieldOf(place)) || failureSigns.some((one) => isWithin(place, one)))
      return false;
    const [old = [], due = [], seen = []] = [before, after, trial.state].map((one) =>
      contentAt(one, place),
    );
    const gone = lacking(old, seen);
    const isShort = seen.length < Math.min(old.length, due.length);
    const isOdd = lacking(seen, [...old, ...due])[0] ?? lacking(gone, lacking(old, due))[0];
    return gone.length > 0 && (isShort || isOdd !== undefined);
  });
}

/** The items of a list, or else the values that are not empty. */
function contentAt(state: State, location: Location): Value[] {
  const { values = [], parts } = placeAt(state, location) ?? {};
  const all = values.some(({ type }) => type === "list") ? itemsAt(state, location) : values;
  return all.filter((one) => !isEmpty(one) && (one.type !== "object" || parts?.size));
}
