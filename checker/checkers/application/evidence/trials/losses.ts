// Work that stops halfway may mix the legal states, but it must not lose what all of them have.
import type { Observed } from "./controls.ts";
import { placeholdersIn } from "./lines.ts";
import { type Located, type Location, placesIn, placesWithin, type State } from "./states.ts";

/** Returns whether the trial has lost something that a control has at a place. */
export function lossesIn(
  trial: Observed,
  legal: readonly Observed[],
): (control: Observed, place: Location) => boolean {
  const sharedIn = (one: Observed) =>
    new Map([...one.state].filter(([read]) => trial.state.has(read)));
  // In a read that works in all legal states, an error may be the record of a failed job.
  const isAbsent = (one: Observed, read: string) =>
    isFailing(one, read) && legal.some((control) => isFailing(control, read));
  // An error may repeat the name of what is lost.
  const presentIn = (one: Observed) =>
    new Map([...sharedIn(one)].filter(([read]) => !isAbsent(one, read)));
  const tests = [sharedIn, presentIn].map((partOf) => lossTest(partOf(trial), legal.map(partOf)));
  // After a rename, the object has one of its two names.
  const lacksObject = legal.every((one) => presentIn(one).size > presentIn(trial).size);
  return (control, place) =>
    (lacksObject && !isAbsent(control, place.read) && isAbsent(trial, place.read)) ||
    placesWithin(control.state, place).some((part) => tests.some((test) => test(part)));
}

function isFailing({ reads }: Observed, read: string): boolean {
  const { isError, status = 200 } = reads[read] ?? {};
  return isError === true || status >= 400;
}

/** A move may stop halfway, but a unique value or an item that all legal states have must still be somewhere. */
function lossTest(state: State, legal: readonly State[]): (place: Located) => boolean {
  const [own = [], ...others] = [state, ...legal].map((one) => [...placesIn(one)]);
  const hasLess = (count: (places: Located[]) => number) =>
    others.every((one) => count(one) > count(own));
  const keyOf = ({ path }: Location) => placeholdersIn(path.at(-1) ?? "");
  const lacksItem = (key: string[]) =>
    hasLess(
      (places) => places.filter((one) => key.every((name) => keyOf(one).includes(name))).length,
    );
  // Many objects may mention one value, so its count says nothing.
  const lacksValue = (name: string) =>
    hasLess((places) => Number(places.some(({ values }) => values.join().includes(name))));
  return (place) =>
    (keyOf(place).length > 0 && lacksItem(keyOf(place))) ||
    place.values.some(
      (text) => placeholdersIn(text)[0] && [text, ...placeholdersIn(text)].some(lacksValue),
    );
}
