// The comparison rounds times to days, and ignores a whole text if a part of it varies. These rules look at what that hides.
import { groupBy } from "../../base/group-by.ts";
import { type Located, valuesAt } from "../normalize/places.ts";
import { lacking, phrase, textOf, type Values } from "../normalize/values.ts";
import type { IsIgnored } from "./compare-states.ts";
import type { Observed } from "./controls.ts";
import type { Difference } from "./differences.ts";
import { numbersIn } from "./variation.ts";

/** A trial and its controls are a few minutes apart at most, once a difference has brought new controls. */
const shiftMinMs = 10 * 60_000;

/** `place` is that of the first of the `equals`, which are the controls of one order. */
export function maskedChanges(
  place: Located,
  trial: Observed,
  equals: readonly Observed[],
  isIgnored: IsIgnored,
): Difference[] {
  const { read, path, values: expected } = place;
  if (!expected.some(({ type }) => type === "time" || type === "text")) return [];
  const observed = valuesAt(trial.state, place);
  const usual = equals.flatMap(({ state }) => (state.has(read) ? [valuesAt(state, place)] : []));
  if (textOf(observed) === textOf(expected))
    return shiftedTime(observed, usual).map((one) => ({ read, path, ...one, source: "time" }));
  if (!isIgnored({ read, path, expected, observed })) return [];
  return changedNumber(observed, usual).map((one) => ({ read, path, ...one, source: "text" }));
}

type Change = Pick<Difference, "expected" | "observed">;

/** A time must be near those of the controls. The more they differ among themselves, the less near. */
function shiftedTime(observed: Values, usual: readonly Values[]): Change[] {
  const timesIn = (values: Values) => values.flatMap(({ ms }) => ms ?? []).sort((a, b) => a - b);
  const show = (ms: number) => phrase(`${new Date(ms).toISOString().slice(0, 16)}`);
  return timesIn(observed)
    .flatMap((own, at) => {
      const others = usual.flatMap((values) => timesIn(values)[at] ?? []);
      const [first, last] = [Math.min(...others), Math.max(...others)];
      const slackMs = shiftMinMs + 2 * (last - first);
      const isShifted = others.length > 0 && (own < first - slackMs || own > last + slackMs);
      return isShifted ? { expected: show(last), observed: show(own) } : [];
    })
    .slice(0, 1);
}

/** In `<a href="/posts/17">2 likes`, the id varies, but the count must stay. */
function changedNumber(observed: Values, usual: readonly Values[]): Change[] {
  const columnsOf = (values: Values) =>
    groupBy(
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
