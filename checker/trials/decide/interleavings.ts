// A read and a worker have many steps by nature, so another actor may rightly come between two of them.
import type { Observed } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import { writesOf } from "../lines.ts";
import { isColumnOf, suggests } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf, valuesAt } from "../normalize/places.ts";
import { countOf, isWord, marksOf, numberOf, textOf, type Value } from "../normalize/values.ts";
import type { Scene } from "./scene.ts";

/**
 * Next to a write, any response may be a mix. Of two reads, each may see the count or the cache as in another order. But if an
 * order gives an object to only one of them, so must the race.
 */
export function isMixedRead(difference: Difference, { trial, pair, learned }: Scene): boolean {
  const { read, path, observed } = difference;
  const { responseTo } = trial.reads[read] ?? {};
  if (responseTo === undefined) return false;
  if (writesOf(pair).length > 0 || isAlsoIn(trial, difference, responseTo)) return true;
  const isDetail = path.length > 0 && marksOf(observed).length === 0;
  return isDetail && learned.controls.some((control) => isAlsoIn(control, difference, read));
}

/** A lost update needs two writers. */
export function isStartedWork(difference: Difference, scene: Scene): boolean {
  return isClaimed(difference, scene) && !isAmong(scene.trial.requested, difference);
}

/** Only a sum that both orders reach proves a lost update. A worker may reset a number to 0 at its end, and a retry raises a version. */
export function mayBeStartedWork(difference: Difference, scene: Scene): boolean {
  const isSum =
    Math.abs(numberOf(difference.expected)) > 0 &&
    !suggests(nameOf(difference), "version") &&
    isLeftByBothOrders(difference, scene);
  return isClaimed(difference, scene) && !isSum;
}

/** Whether the worker had written this field before its hold, as it does with `startedAt` or `progress`. */
function isClaimed(difference: Difference, { trial }: Scene): boolean {
  const { read, expected, observed, source } = difference;
  // A state such as `cancelled` must not be overwritten or repeated, although the claim names that field too.
  const isChanged = (one: Value) => countOf(observed, one) !== countOf(expected, one);
  const replacesData = expected.filter(isWord).some(isChanged) || marksOf(expected).length > 0;
  return (
    !source && !replacesData && !trial.reads[read]?.isStrict && isAmong(trial.committed, difference)
  );
}

function isAmong(words: readonly string[] | undefined, difference: Difference): boolean {
  const name = isItem(difference) ? listNameOf(difference) : nameOf(difference);
  return (words ?? []).some((word) => isColumnOf(word, name));
}

function isLeftByBothOrders(difference: Difference, { learned }: Scene): boolean {
  const isExpected = ({ state }: Observed) =>
    textOf(valuesAt(state, difference)) === textOf(difference.expected);
  return ["01", "10"].every((order) => learned.orders.get(order)?.some(isExpected));
}

function isAlsoIn({ state }: Observed, { path, observed }: Difference, read: string): boolean {
  return state.has(read) && textOf(valuesAt(state, { read, path })) === textOf(observed);
}
