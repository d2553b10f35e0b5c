// Applications write feeds, statistics and notifications on a best-effort basis, so a fault may cost them an entry.
import { type Difference, growthOf } from "../compare/differences.ts";
import { placeholdersIn, resultRead } from "../lines.ts";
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

/** Whether a number in the envelope of a list only follows its missing or repeated `entries`. */
export function isTotalOf(
  total: Difference,
  entries: readonly Difference[],
  scene: Scene,
): boolean {
  if (entries[0] === undefined || isInList(total)) return false;
  const states = [scene.before, scene.nearest.state, scene.trial.state];
  const numbers = states.map((state) => numberOf(valuesAt(state, total)));
  const [old = 0, due = 0, seen = 0] = numbers;
  if (entries.every((one) => growthOf(one) < 0)) return (seen - old) * (due - seen) >= 0;
  const list = parentOf(entries[0]);
  return states.every((state, at) => itemsAt(state, list).length === numbers[at]);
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

function isNewEntry(difference: Difference, { trial, nearest, before, learned }: Scene): boolean {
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
