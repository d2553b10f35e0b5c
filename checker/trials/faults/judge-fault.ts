// After a fault, an acknowledged operation must leave the state of its controls. One with an error may also leave the state before it.
//
// Two kinds of difference are no finding. An entry that is only missing from a secondary list, such as a feed, is excused. A value
// that no control has, such as `state: failed`, may be how the application handles the fault, so it leaves the trial undecided.
import { groupBy } from "../../base/group-by.ts";
import type { Learned, Observed, Order } from "../controls.ts";
import {
  damageOf,
  type Flaw,
  isItem,
  type Judge,
  type Judgement,
  mayBeHarmless,
} from "../damage.ts";
import { type PlannedPair, resultRead } from "../lines.ts";
import { lossesIn } from "../losses.ts";
import { errorName, isErrorWithoutData, newError } from "../reported-errors.ts";
import {
  type Difference,
  fieldOf,
  isWithin,
  type Location,
  lacking,
  nameOf,
  numberIn,
  placesWithin,
} from "../states.ts";
import {
  bestEffortIn,
  type Context,
  hasVanished,
  type Sides,
  sidesOf,
  totalsOf,
} from "./best-effort.ts";
import {
  isInNeitherList,
  isRefundedTwice,
  newStates,
  replacesOldData,
  word,
} from "./recorded-failures.ts";
import { varyingFieldCheck } from "./varying-fields.ts";

const logName = /attempt|retries|audit|history|(\b|_)(logs?|runs|deliveries)=/i;
const feedName = /feed|activit|event|timeline|notification/i;
const countName = /^(total|count)(_?(count|items|elements))?$/i;
const pendingWord =
  /^"(queued|pending|waiting|scheduled|processing|running|working|in.progress)"$/i;

/** `accept` is that of the `ExplorationLine`. */
export function faultJudge(
  { operations: [f] }: PlannedPair,
  learned: Learned,
  accept: readonly string[],
): Judge {
  const sides = sidesOf(learned);
  const controls = [...learned.orders.values()].map(([one]) => one);
  const isAccepted = (one: Difference) => isAcceptedBy(accept, one, sides);
  const checkVarying = varyingFieldCheck(learned);
  return (trial, nearest, compared) => {
    const all = [
      ...compared,
      ...checkVarying(trial, nearest).filter(
        (one) => !compared.map(fieldOf).includes(fieldOf(one)),
      ),
    ];
    if (all.length === 0) return { wrong: [] };
    const context = { f, trial, nearest, sides };
    const states = newStates(trial, sides, learned);
    const isCertain = (one: Difference) =>
      isNewError(one, trial, learned, sides) ||
      states.some((each) => isWithin(each, one) && isRefundedTwice(each, trial, sides)) ||
      [one, ...lostWith(one, sides, learned, accept)].some((each) =>
        isNeverIntended(each, trial, sides, states),
      );
    const missing = bestEffortIn(all, context);
    const repeated = all.filter((one) => isCertain(one) && mayRepeat(one, trial, accept));
    const counts = totalsOf(repeated, all).filter((one) => countName.test(nameOf(one)));
    const excused = [...missing, ...repeated, ...counts];
    const open = all.filter((one) => !excused.includes(one));
    const undone = open.filter((one) => !isNew(one, sides) && !isAccepted(one));
    // An order that says that it failed may well lack its tickets.
    const mayHaveGivenUp = states[0] ?? newError(trial, nearest, learned);
    // Only the state before the operation tells older data from its own.
    const isGone = learned.orders.has("") ? lossesIn(trial, controls).isGone : () => false;
    const certain = open.filter(
      (one) =>
        isCertain(one) || (undone.includes(one) && (!mayHaveGivenUp || isGone(nearest, one))),
    );
    if (certain.length > 0)
      return { wrong: [...new Set([...certain, ...open.filter((one) => !isAccepted(one))])] };

    const isExempt = (place: Location) =>
      learned.varying.has(fieldOf(place)) || states.some((one) => isWithin(place, one));
    const replaced = open.filter((one) => replacesOldData(one, context, isExempt));
    const sorted = { states, open, replaced, missing, repeated };
    return { excused, ...doubtAbout(sorted, context, accept) };
  };
}

/** The differences of a trial by their kind. `open` has those that nothing excuses, and `replaced` is a part of it. */
type Sorted = Readonly<
  Record<"states" | "open" | "replaced" | "missing" | "repeated", readonly Difference[]>
>;

/** What a trial without certain damage still needs a rule for. With nothing in `wrong`, the file accepts it. */
function doubtAbout(
  { states, open, replaced, missing, repeated }: Sorted,
  context: Context,
  accept: readonly string[],
): Judgement {
  const { trial, sides } = context;
  const has = (rule: string) => accept.includes(rule);
  const isAccepted = (one: Difference) => isAcceptedBy(accept, one, sides);
  const ask = (wrong: readonly Difference[], why: string, rules: string[]) => ({
    wrong,
    doubt: `${why}. To accept it, add \`explore: { accept: ${JSON.stringify([...new Set(rules)])} }\``,
  });
  const numbers = open.filter((one) => damageOf(one) === "wrong-number" && isNew(one, sides));
  const unusual = (
    states[0] && open[0] ? [...new Set([...states, ...numbers, ...replaced])] : open
  ).filter((one) => !isAccepted(one));
  // The advice to accept this would hide a lost job.
  if (
    trial.calls[0]?.outcome === "ok" &&
    unusual.some(({ observed }) => pendingWord.test(observed.join()))
  )
    return {
      wrong: unusual,
      doubt:
        "the work may be late, and not lost. To decide that, add a `drained` command that counts it",
    };
  if (unusual[0])
    return ask(unusual, "no control has that value, so it may be intended", unusual.map(ruleFor));
  // A retry that succeeds may leave its error message too, so a name alone says nothing about the work.
  const excusesWork = (one: Difference) =>
    [ruleFor(one), unfinishedRule(one)].some((rule) => rule !== nameOf(one) && has(rule));
  const undone = open.filter((one) => !isAccepted(one));
  if (undone[0] && !states.some(excusesWork))
    return ask(
      undone,
      "the application may have recorded that it gave up",
      states.map(unfinishedRule),
    );
  const entries = [
    ...missing.filter(
      (one) =>
        !feedName.test(listRule(one)) && !logName.test(listRule(one)) && hasVanished(one, context),
    ),
    ...undone.filter((one) => isInNeitherList(one, context)),
    ...repeated,
  ].filter((one) => !has(listRule(one)));
  return ask(
    entries,
    entries.some((one) => undone.includes(one))
      ? "an item of failed work may belong in neither list"
      : "that list may be a log. If it is not, make its read `required`",
    entries.map(listRule),
  );
}

function isAcceptedBy(accept: readonly string[], one: Difference, sides: Sides): boolean {
  const has = (rule: string) => accept.includes(rule);
  if (has(nameOf(one)) || (has(ruleFor(one)) && !isNumberedState(one))) return true;
  return [ruleFor(one), unfinishedRule(one)].some(has) && isNew(one, sides);
}

/** A control's own error may only mean "not found". */
function isNewError(one: Difference, trial: Observed, learned: Learned, sides: Sides): boolean {
  return (
    isErrorWithoutData(one.read, trial, learned) &&
    !learned.varying.has(fieldOf(one)) &&
    isNew(one, sides)
  );
}

/** The older items and unique values inside a list or an object that is missing as a whole. */
function lostWith(
  difference: Difference,
  { start }: Sides,
  { varying }: Learned,
  accept: readonly string[],
): Difference[] {
  if (isItem(difference) || !/^(null)?$/.test(difference.observed.join())) return [];
  // An item without a unique value may be generated, or derived from the state like a list of `actions`.
  const mayBeReplaced = (one: Difference) =>
    one.path.at(-1) === "[]" &&
    (accept.includes(nameOf(difference)) ||
      placesWithin(start, one).some((part) => varying.has(fieldOf(part))));
  return placesWithin(start, difference)
    .map(({ read, path, values }) => ({ read, path, expected: values, observed: [] }))
    .filter((one) => damageOf(one) === "lost-effect" && !mayBeReplaced(one));
}

/** A log has an entry for each attempt. */
function mayRepeat(
  difference: Difference,
  { reads }: Observed,
  accept: readonly string[],
): boolean {
  const { isStrict, isRequired } = reads[difference.read] ?? {};
  if (isStrict || !isItem(difference) || damageOf(difference) !== "extra-effect") return false;
  const rule = listRule(difference);
  return accept.includes(rule) || (!isRequired && logName.test(rule));
}

/** A list that is the whole response has the name of the last word in its path. */
function listRule(difference: Difference): string {
  const { read, expected, observed } = difference;
  const ofRead = read
    .replace(/\{.*?\}|\?.*|" in .*/g, "")
    .match(/[\w-]+/g)
    ?.at(-1);
  const name = nameOf(difference).replace(
    /^(body|data|items|results|entries|records|rows|list|content)$/,
    ofRead ?? "$1",
  );
  return `${name}=${observed.length > expected.length ? "repeated" : "incomplete"}`;
}

function unfinishedRule(difference: Difference): string {
  return `${nameOf(difference)}=unfinished`;
}

/** Whether the trial has a value here that no control has, such as a fallback. */
function isNew(difference: Difference, { before, after }: Sides): boolean {
  const { read, path, expected, observed } = difference;
  const isEmptyResult = read === resultRead && /^(0|null|"")$/.test(observed.join());
  if (path[0] !== ".body" || isEmptyResult || damageOf(difference) === "lost-effect") return false;
  const known = [before, after].flatMap((side) => side.get(fieldOf(difference)) ?? []);
  const added = lacking(observed, expected);
  // One id in a list has replaced another, as when a post has the wrong category.
  if (isItem(difference) && added.length === observed.length && expected.length > 0) return false;
  return (
    isCounter(difference) || (added.length > 0 && added.every((text) => !known.includes(text)))
  );
}

/** A correct retry may raise it. */
function isCounter(difference: Difference): boolean {
  return (
    mayBeHarmless(difference) ||
    (/version|revision/i.test(nameOf(difference)) && damageOf(difference) === "wrong-number")
  );
}

/** Unreadable data, a broken promise, the loss of something that the operation does not touch, or a duplicate. */
function isNeverIntended(
  difference: Difference,
  { reads }: Observed,
  { before, after, effect }: Sides,
  states: readonly Difference[],
): boolean {
  const { read, path, expected, observed } = difference;
  const damage = damageOf(difference);
  if (damage === "unreadable-data" || path[0]?.startsWith(".expect")) return true;
  const [old = [], due = []] = [before, after].map((side) => side.get(fieldOf(difference)));
  if (damage === "lost-effect") {
    const isTouched = effect.some((one) => isWithin(difference, one));
    return isItem(difference)
      ? old.length > 0 && !isTouched
      : expected.every((text) => old.includes(text) && due.includes(text));
  }
  if (damage === "extra-effect") {
    // An audit log may have a further entry about the failure.
    const marked = states.filter((one) => isWithin(one, difference));
    const markedCount = Math.max(
      0,
      ...[...groupBy(marked, fieldOf).values()].map((same) => same.length),
    );
    const dueCount =
      effect.find((one) => one.read === read && one.path.join() === path.join())?.observed.length ??
      0;
    const mostCount = Math.max(expected.length, dueCount);
    const isRepeated = mostCount > 0 && observed.length - markedCount > mostCount;
    return reads[read]?.isStrict === true || (isItem(difference) && isRepeated);
  }
  const [from = 0, to = 0, seen = 0] = [old, due, observed].map((one) => numberIn(one.join()));
  return (
    damage === "wrong-number" &&
    !isCounter(difference) &&
    old.length === 1 &&
    from !== to &&
    seen - to === to - from
  );
}

function isNumberedState(difference: Difference): boolean {
  return /^(status|state)=\d+$/i.test(`${nameOf(difference)}=${difference.observed}`);
}

function ruleFor(difference: Difference): string {
  const [name, text] = [nameOf(difference), difference.observed.join()];
  if (difference.expected.some((one) => numberIn(one) === -numberIn(text)))
    return `${name}=reversed`;
  if (isNumberedState(difference)) return `${name}=${text}`;
  return word.test(text) && !errorName.test(name) ? `${name}=${JSON.parse(text)}` : name;
}

/** Undefined unless the trial's follow-up kept failing, although it worked for all controls that are in the state of `order`. */
export function failedFollowUp(
  { followUp }: Observed,
  order: Order,
  { orders }: Learned,
): Flaw | undefined {
  const controls = orders.get(order)?.flatMap((one) => one.followUp ?? []) ?? [];
  if (!followUp?.problem || controls.length < 2 || controls.some(({ problem }) => problem))
    return undefined;
  const read = order === "" ? `a retry of ${followUp.f}` : `${followUp.f} with the freed name`;
  const doubt = "a lock may expire later. If so, raise `timeouts.recovery`";
  return {
    differences: [{ read, path: [".outcome"], expected: ["ok"], observed: [followUp.problem] }],
    ...(order === "" && { doubt }),
  };
}
