// A trial of `explore` can equal a control (the same calls without a race or a fault) place by place, and still differ from it:
// by an error that `errorIf` matches, mixed rows, a shifted time, a failed follow-up, or an effect that a retry repeats. `equals`
// are the controls of one order. The follow-up is a last request: a retry, or the creation of a name that was freed.
import {
  fieldOf,
  isItem,
  type Located,
  type Location,
  placeAt,
  placesIn,
  placesWithin,
  valuesAt,
} from "../normalize/places.ts";
import { lacking, phrase, textOf, type Value, type Values } from "../normalize/values.ts";
import { type LearnedControls, type ObservedTrial, orderOf } from "./controls.ts";
import type { Difference } from "./differences.ts";
import { shiftedTimes } from "./times.ts";
import { isLikeControls } from "./variation.ts";

/** `isExempt` holds for a place whose values say nothing. */
export function hiddenDifferences(
  trial: ObservedTrial,
  control: ObservedTrial,
  learned: LearnedControls,
  isExempt: (place: Location) => boolean,
): Difference[] {
  const equals = learned.orders.get(orderOf(control)) ?? [];
  const errors = [...trial.state.keys()].filter((read) => trial.reads[read]?.isError);
  return [
    ...errors.flatMap((read) => newError(read, trial, control, learned)),
    ...placesIn(control.state).flatMap((place) => mixedRows(place, trial, equals, isExempt)),
    ...placesIn(control.state).flatMap((place) => shiftedTimes(place, trial, equals)),
    ...failedFollowUp(trial, equals),
    ...retriedEffects(trial, learned),
  ];
}

/** Items without a unique value are compared field by field, so two of them could swap a value unnoticed. */
function mixedRows(
  place: Located,
  trial: ObservedTrial,
  equals: readonly ObservedTrial[],
  isExempt: (place: Location) => boolean,
): Difference[] {
  const { read, path } = place;
  if (!place.rows || !placeAt(trial.state, place)?.rows) return [];
  const columns = placesWithin(new Map([[read, place]]), { read, path: [] }).filter((column) => {
    const one = { read, path: [...path, ...column.path] };
    const isPlain = column.parts.size === 0 && column.path.every((key) => key.startsWith("."));
    const isSame = textOf(column.values) === textOf(valuesAt(trial.state, one));
    return isPlain && isSame && !isExempt(one);
  });
  const rowsIn = ({ state }: ObservedTrial): Values =>
    (placeAt(state, place)?.rows?.() ?? []).flatMap((row) => {
      const cells = columns.map((one) => {
        const text = textOf(valuesAt(new Map([[read, row]]), one)) || "missing";
        return `${one.path.join("").slice(1)}: ${text}`;
      });
      return phrase(`{${cells.join(", ")}}`);
    });
  const [due = [], ...others] = equals.map(rowsIn);
  const [expected, observed] = [lacking(due, rowsIn(trial)), lacking(rowsIn(trial), due)];
  const isMixed = expected[0] && observed[0] && !others.some((rows) => lacking(rows, due)[0]);
  return isMixed ? [{ read, path, expected, observed, source: "rows" }] : [];
}

/** A response that `errorIf` matches may be a failing read, a deleted object, or the record of a failed job. Only a control's error can pass. */
function newError(
  read: string,
  trial: ObservedTrial,
  nearest: ObservedTrial,
  learned: LearnedControls,
): Difference[] {
  const groups = [...learned.orders.values()].map((all) =>
    all.filter(({ state }) => state.has(read)),
  );
  if (groups.flat().length === 0) return [];
  const failing = groups.filter(([one]) => one?.reads[read]?.isError);
  const isIn = (equals: readonly ObservedTrial[], place: Location, { type, text }: Value) => {
    const texts = equals.flatMap(({ state }) => valuesAt(state, place)).map((one) => one.text);
    // A number is data, which the other rules decide. A text may be like `Note 7 not found`.
    if (type === "number") return texts.length > 0;
    return learned.varying.has(fieldOf(place)) ? isLikeControls(text, texts) : texts.includes(text);
  };
  // Data that is no part of the error may be as in a control that works.
  const known = nearest.reads[read]?.isError ? groups : failing;
  const source = "errorIf";
  for (const { path, values } of failing[0] ? placesWithin(trial.state, { read, path: [] }) : []) {
    const observed = values.filter((one) => !known.some((all) => isIn(all, { read, path }, one)));
    const expected = valuesAt(nearest.state, { read, path });
    if (observed[0]) return [{ read, path, expected, observed, source }];
  }
  const headersOf = ({ reads }: ObservedTrial) => JSON.stringify(reads[read]?.errorHeaders ?? {});
  if (failing.some((all) => isLikeControls(headersOf(trial), all.map(headersOf)))) return [];
  const [name, due, seen] = failing[0]
    ? [".headers", headersOf(nearest), headersOf(trial)]
    : [".errorIf", "false", "true"];
  return [{ read, path: [name], expected: phrase(due), observed: phrase(seen), source }];
}

/** The trial's follow-up kept failing, although it worked for all equal controls. */
function failedFollowUp(
  { followUp }: ObservedTrial,
  equals: readonly ObservedTrial[],
): Difference[] {
  const usual = equals.flatMap((one) => one.followUp ?? []);
  if (!followUp?.problem || usual.length < 2 || usual.some(({ problem }) => problem)) return [];
  const isRetry = equals[0]?.calls.length === 0;
  const read = isRetry ? `a retry of ${followUp.f}` : `${followUp.f} with the freed name`;
  const [expected, observed] = [phrase("ok"), phrase(followUp.problem)];
  return [{ read, path: [".outcome"], expected, observed, source: isRetry ? "retry" : "name" }];
}

/** The effects that happened more often after Whitewater's retry than after one whole operation. Those under `[]` may be other trials'. */
function retriedEffects(
  { retried, followUp }: ObservedTrial,
  { orders }: LearnedControls,
): Difference[] {
  return placesIn(retried).flatMap((place) => {
    const { read, path, values: observed } = place;
    const expected = valuesAt(orders.get("0")?.[0].state ?? new Map(), place);
    const isRepeated = path.at(-1) !== "[]" && observed.length > Math.max(1, expected.length);
    return isItem(place) && isRepeated && followUp?.effects?.[read]
      ? { read, path, expected, observed, source: "retried effect" }
      : [];
  });
}
