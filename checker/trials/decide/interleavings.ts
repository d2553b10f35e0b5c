// A read and a worker have many steps by nature, so another actor may rightly come between two of them.
import type { Observed } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import { writesOf } from "../lines.ts";
import { isColumnOf } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf, valuesAt } from "../normalize/places.ts";
import { isWord, marksOf, textOf } from "../normalize/values.ts";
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

/** Whether the worker had written this field before its hold, as it does with `startedAt` or `progress`. */
export function isStartedWork(difference: Difference, { trial }: Scene): boolean {
  const { read, expected, source } = difference;
  const name = isItem(difference) ? listNameOf(difference) : nameOf(difference);
  // A state such as `cancelled` must not be overwritten, although the claim names that field too.
  const replacesData = expected.some(isWord) || marksOf(expected).length > 0;
  return (
    !source &&
    !replacesData &&
    !trial.reads[read]?.isStrict &&
    (trial.committed ?? []).some((word) => isColumnOf(word, name))
  );
}

function isAlsoIn({ state }: Observed, { path, observed }: Difference, read: string): boolean {
  return state.has(read) && textOf(valuesAt(state, { read, path })) === textOf(observed);
}
