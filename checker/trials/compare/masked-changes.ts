// `explore` ignores a whole string if a part of it varies among the controls, which are the trials without a race or a fault.
// This rule finds a number inside such a string that is the same in all controls, but differs in the trial.
import { type Located, valuesAt } from "../normalize/places.ts";
import { lacking, phrase, textOf, type Values } from "../normalize/values.ts";
import type { IsIgnored } from "./compare-states.ts";
import type { ObservedTrial } from "./controls.ts";
import type { Difference } from "./differences.ts";
import { numbersIn } from "./variation.ts";

/** `place` is that of the first of the `equals`, which are the controls of one order. */
export function maskedChanges(
  place: Located,
  trial: ObservedTrial,
  equals: readonly ObservedTrial[],
  isIgnored: IsIgnored,
): Difference[] {
  const { read, path, values: expected } = place;
  if (!expected.some(({ type }) => type === "text")) return [];
  const observed = valuesAt(trial.state, place);
  const usual = equals.flatMap(({ state }) => (state.has(read) ? [valuesAt(state, place)] : []));
  if (textOf(observed) === textOf(expected) || !isIgnored({ read, path, expected, observed }))
    return [];
  return changedNumber(observed, usual).map((one) => ({ read, path, ...one, source: "text" }));
}

type Change = Pick<Difference, "expected" | "observed">;

/** In `<a href="/posts/17">2 likes`, the id varies, but the count must stay. */
function changedNumber(observed: Values, usual: readonly Values[]): Change[] {
  const columnsOf = (values: Values) =>
    Map.groupBy(
      values.flatMap((value) => (value.type === "text" ? numbersIn(value.text) : [])),
      ({ column }) => column,
    );
  const controls = usual.map(columnsOf);
  return [...columnsOf(observed)]
    .flatMap(([column, own]) => {
      const valuesOf = (cells: typeof own = []) => cells.flatMap(({ text }) => phrase(text));
      const [due = [], ...others] = controls.map((one) => valuesOf(one.get(column)));
      const isSteady = others.every((one) => one.length === due.length && !lacking(one, due)[0]);
      const seen = valuesOf(own);
      const change = { expected: lacking(due, seen), observed: lacking(seen, due) };
      return isSteady && due.length === seen.length && change.observed[0] ? change : [];
    })
    .slice(0, 1);
}
