// Work that stops halfway may mix the legal states, but it must not lose what all of them have.
import { isRefused, type Observed } from "./controls.ts";
import { placeholdersIn } from "./lines.ts";
import { type Located, type Location, placesIn, placesWithin } from "./states.ts";

/** Each returns whether the trial has lost something that a control has at a place. */
export type Losses = {
  /** A unique value that no read shows any more. */
  readonly isGone: (control: Observed, place: Location) => boolean;
  /** An item that fewer lists have than in any legal state. */
  readonly isUnlisted: (control: Observed, place: Location) => boolean;
};

export function lossesIn(trial: Observed, legal: readonly Observed[]): Losses {
  // In a read that works in all legal states, an error may be the record of a failed job.
  const isAbsent = (one: Observed, read: string) =>
    isRefused(one, read) && legal.some((control) => isRefused(control, read));
  const placesOf = (one: Observed) =>
    [...placesIn(one.state)].filter(({ read }) => trial.state.has(read));
  // An error may repeat the name of what is lost.
  const presentIn = (one: Observed) => placesOf(one).filter(({ read }) => !isAbsent(one, read));
  const views = [placesOf, presentIn].map((view) => [trial, ...legal].map(view));
  const hasLess = (count: (places: Located[]) => number) =>
    views.some(([own = [], ...others]) => others.every((one) => count(one) > count(own)));

  // Many objects may mention one value, so its count says nothing.
  const lacksValue = (name: string) =>
    hasLess((places) => Number(places.some(({ values }) => values.join().includes(name))));
  const keyOf = ({ path }: Location) => placeholdersIn(path.at(-1) ?? "");
  const lacksItem = (key: string[]) =>
    hasLess(
      (places) => places.filter((one) => key.every((name) => keyOf(one).includes(name))).length,
    );
  return {
    isGone: (control, place) =>
      placesWithin(control.state, place)
        .flatMap(({ values }) => values)
        .some(
          (text) => placeholdersIn(text)[0] && [text, ...placeholdersIn(text)].some(lacksValue),
        ),
    isUnlisted: (control, place) =>
      placesWithin(control.state, place)
        .map(keyOf)
        .some((key) => key[0] && lacksItem(key)),
  };
}
