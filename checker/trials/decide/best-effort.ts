// Applications write feeds, statistics and notifications on a best-effort basis, so a fault may cost them an entry.
import { type Difference, growthOf } from "../compare/differences.ts";
import { placeholdersIn, resultRead } from "../lines.ts";
import {
  fieldOf,
  isInList,
  isItem,
  parentOf,
  placeAt,
  type State,
  valuesAt,
} from "../normalize/places.ts";
import { marksOf } from "../normalize/values.ts";
import type { Scene } from "./scene.ts";

/** As in an ordinary run, an effect at a stand-in is due only after an acknowledged call that declares it. */
export function isUnpromised({ read }: Difference, { pair, trial, hasFault }: Scene): boolean {
  const { promisedBy } = trial.reads[read] ?? {};
  if (!hasFault || promisedBy === undefined) return false;
  return trial.calls[0]?.outcome !== "ok" || !promisedBy.includes(pair.operations[0]);
}

/** Whether a list only lacks the operation's new entry, while another read shows the operation and its unique values. */
export function isMissingEntry(difference: Difference, scene: Scene): boolean {
  const { hasFault, nearest, pair, losses } = scene;
  const isOwn = (mark: string) => mark.startsWith(`‹${pair.operations[0]}`);
  return (
    hasFault &&
    nearest.calls.length > 0 &&
    isNewEntry(difference, scene) &&
    hasHappened(scene) &&
    placeholdersIn(difference.path.join()).filter(isOwn).every(losses.shows)
  );
}

function hasHappened({ trial, differences, before, effect }: Scene): boolean {
  const fields = differences.map(fieldOf);
  const shows = (read: string) =>
    !differences.some((one) => one.read === read && isItem(one)) &&
    (!before.has(read) ||
      effect.some((one) => one.read === read && !fields.includes(fieldOf(one))));
  return [...trial.state.keys()].some(
    (read) => read !== resultRead && !trial.reads[read]?.isStrict && shows(read),
  );
}

function isNewEntry(difference: Difference, { trial, nearest, before }: Scene): boolean {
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
  const sizeIn = (state: State) =>
    [...(placeAt(state, parentOf(difference))?.parts ?? [])].flatMap(([key, { values }]) =>
      key.startsWith("[‹") ? values : [],
    ).length;
  const keepsOld = observed.length >= valuesAt(before, difference).length;
  return !isInObject && keepsOld && sizeIn(trial.state) >= sizeIn(before);
}
