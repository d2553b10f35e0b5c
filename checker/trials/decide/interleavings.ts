// A read and a worker have many steps by nature, so another actor may rightly come between two of them.
import type { Observed } from "../compare/controls.ts";
import { type Difference, growthOf } from "../compare/differences.ts";
import { writesOf } from "../lines.ts";
import { isColumnOf, suggests } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf, valuesAt } from "../normalize/places.ts";
import { isEmpty, isWord, lacking, marksOf, textOf } from "../normalize/values.ts";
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
export function isStartedWork(difference: Difference, scene: Scene): boolean {
  const { read, expected, observed, source } = difference;
  const { trial } = scene;
  const name = isItem(difference) ? listNameOf(difference) : nameOf(difference);
  // A state such as `cancelled` must not be overwritten, although the claim names that field too.
  const replacesData = lacking(expected, observed).some(isWord) || marksOf(expected).length > 0;
  return (
    !source &&
    !replacesData &&
    !trial.reads[read]?.isStrict &&
    (trial.committed ?? []).some((word) => isColumnOf(word, name)) &&
    !isLostUpdate(difference, scene)
  );
}

/** A value that both orders leave does not depend on when the request arrives. Started work can only add a trace or a retry to it. */
function isLostUpdate(difference: Difference, { learned }: Scene): boolean {
  const { expected } = difference;
  const isLeftBy = (order: string) =>
    learned.orders
      .get(order)
      ?.some(({ state }) => textOf(valuesAt(state, difference)) === textOf(expected));
  const isUnset = expected.every((one) => isEmpty(one) || one.text === "false");
  const countsRetries = (["measure", "version"] as const).some((role) =>
    suggests(nameOf(difference), role),
  );
  return ["01", "10"].every(isLeftBy) && growthOf(difference) <= 0 && !isUnset && !countsRetries;
}

function isAlsoIn({ state }: Observed, { path, observed }: Difference, read: string): boolean {
  return state.has(read) && textOf(valuesAt(state, { read, path })) === textOf(observed);
}
