// Applications may write feeds and notifications on a best-effort basis, and only the user knows whether a list or a route is one
// of those. These rules recognize such differences, which `explore` reports as undecided rather than as findings. A stand-in is
// Whitewater's mock of an outside service, and its effects are the requests that it carried out. A control is a trial without a
// race or a fault, and `nearest` is the control that the trial is compared with.
import type { ObservedTrial } from "../compare/controls.ts";
import { type Difference, differences, growthOf } from "../compare/differences.ts";
import { hasFailed, placeholdersIn, resultRead } from "../lines.ts";
import {
  fieldOf,
  isInList,
  isItem,
  itemsAt,
  parentOf,
  placeAt,
  type State,
  valuesAt,
} from "../normalize/places.ts";
import { lacking, marksOf, numberOf } from "../normalize/values.ts";
import type { PairContext, RuleContext } from "./rule-context.ts";

/**
 * Whether the system file leaves open that a stand-in must have the control's effects. After a fault, an effect is due only after an
 * acknowledged call that declares it. In a race, a route that says nothing about repeats must only keep to the control's total.
 */
export function isUnpromised(difference: Difference, context: RuleContext): boolean {
  const { pair, trial, nearest, hasFault } = context;
  const { read } = difference;
  const { promisedBy, isCounted, isUnnamed } = trial.reads[read] ?? {};
  if (promisedBy === undefined) return false;
  if (hasFault) return trial.calls[0]?.outcome !== "ok" || !promisedBy.includes(pair.operations[0]);
  if (!isCounted || isUnnamed) return isUnnamed === true;
  const totalIn = (state: State) => itemsAt(state, { read, path: [".body"] }, "[‹").length;
  return growthOf(difference) > 0
    ? totalIn(trial.state) <= totalIn(nearest.state)
    : promisedBy.length === 0;
}

/** Whether Whitewater's retry of an idempotent operation has left the state of one whole call, with each outside effect once. */
export function isCompletedByRetry(
  { followUp, retried, reads }: ObservedTrial,
  pairContext: PairContext,
): boolean {
  const { isIdempotent, problem, reads: again } = followUp ?? {};
  const isFine = (one: Difference) => reads[one.read]?.isChange || pairContext.isIgnored(one);
  const isRead = again !== undefined && !Object.values(again).some(hasFailed);
  return Boolean(
    isIdempotent && !problem && isRead && differences(pairContext.after, retried).every(isFine),
  );
}

/** Whether a list only lacks the operation's new entry, while another read shows the operation and its unique values. */
export function isMissingEntry(difference: Difference, context: RuleContext): boolean {
  const { hasFault, nearest, pair, losses } = context;
  const isOwn = (mark: string) => mark.startsWith(`‹${pair.operations[0]}`);
  return (
    hasFault &&
    nearest.calls.length > 0 &&
    isNewEntry(difference, context) &&
    hasHappened(context) &&
    placeholdersIn(difference.path.join()).filter(isOwn).every(losses.shows)
  );
}

/** Whether a number in the envelope of a list only follows its missing or repeated `entries`. */
export function isTotalOf(
  total: Difference,
  entries: readonly Difference[],
  context: RuleContext,
): boolean {
  if (entries[0] === undefined || isInList(total)) return false;
  const states = [context.before, context.nearest.state, context.trial.state];
  const numbers = states.map((state) => numberOf(valuesAt(state, total)));
  const [old = 0, due = 0, seen = 0] = numbers;
  if (entries.every((one) => growthOf(one) < 0)) return (seen - old) * (due - seen) >= 0;
  const list = parentOf(entries[0]);
  return states.every((state, at) => itemsAt(state, list).length === numbers[at]);
}

function hasHappened({ trial, differences: found, before, effect }: RuleContext): boolean {
  const fields = found.map(fieldOf);
  const shows = (read: string) =>
    !found.some((one) => one.read === read && isItem(one)) &&
    (!before.has(read) ||
      effect.some((one) => one.read === read && !fields.includes(fieldOf(one))));
  return [...trial.state.keys()].some(
    (read) => read !== resultRead && !trial.reads[read]?.isStrict && shows(read),
  );
}

function isNewEntry(
  difference: Difference,
  { trial, nearest, before, learned }: RuleContext,
): boolean {
  const { read, path, observed } = difference;
  const { isRequired, isStrict } = trial.reads[read] ?? {};
  if (isRequired || isStrict || read === resultRead || growthOf(difference) >= 0) return false;
  if (!isItem(difference) || isInList(parentOf(difference))) return false;
  // The lists inside an object are a part of that object.
  const isInObject = path.some((_, end) =>
    [...(placeAt(nearest.state, { read, path: path.slice(0, end) })?.parts ?? [])].some(
      ([key, { values }]) => key === ".id" || (key.startsWith(".") && marksOf(values)[0]),
    ),
  );
  // An old entry may embed the object, and so get another key when that is renamed.
  const sizeIn = (state: State) => itemsAt(state, parentOf(difference), "[‹").length;
  const old = valuesAt(before, difference);
  const keepsOld = learned.varying.has(fieldOf(difference))
    ? observed.length >= old.length
    : lacking(old, observed).length === 0;
  return !isInObject && keepsOld && sizeIn(trial.state) >= sizeIn(before);
}
