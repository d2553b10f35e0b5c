// `explore` compares times rounded to days, and this rule finds smaller shifts. If a token expires one hour after each control (a
// trial without a race or a fault), it must also expire one hour after the trial under test.
import { type Located, valuesAt } from "../normalize/places.ts";
import { anyTime } from "../normalize/states.ts";
import { phrase, textOf } from "../normalize/values.ts";
import type { ObservedTrial } from "./controls.ts";
import type { Difference } from "./differences.ts";

/** The tolerances. Applications round a time to seconds, and some show the present in minutes. */
const secondsMs = 2000;
const minuteMs = 60_000;

/** `place` is that of the first of the `equals`, which are the controls of one order. */
export function shiftedTimes(
  place: Located,
  trial: ObservedTrial,
  equals: readonly ObservedTrial[],
): Difference[] {
  const { read, path, values } = place;
  if (!values.some(({ ms }) => ms) || textOf(valuesAt(trial.state, place)) !== textOf(values))
    return [];
  // The application has computed a time after the trial began, and before the read first showed it.
  const timesIn = ({ state, sentAtMs, seenAtMs }: ObservedTrial) =>
    valuesAt(state, place)
      .flatMap(({ ms }) => ms ?? [])
      .sort((a, b) => a - b)
      .map((ms) => ({ ms, least: ms - (seenAtMs[read] ?? 0), most: ms - sentAtMs }));
  const show = (ms: number) => phrase(new Date(ms).toISOString().slice(0, 19));
  const isPresent = values.every(({ text }) => text === `${anyTime})`);
  for (const [at, own] of timesIn(trial).entries()) {
    const usual = equals.flatMap((one) => timesIn(one)[at] ?? []);
    const [first] = usual;
    if (!first || usual.some(({ ms }) => ms === own.ms)) continue;
    const least = Math.max(...usual.map((one) => one.least));
    const most = Math.min(...usual.map((one) => one.most));
    // If no distance fits all controls, their time is a fixed one, or it is random.
    const isFixed = usual.every(({ ms }) => ms === first.ms);
    const spreadMs = isFixed ? 0 : Math.max(0, least - most);
    const slackMs = 3 * spreadMs + (isPresent && own.ms % minuteMs === 0 ? minuteMs : secondsMs);
    if ((isFixed && !isPresent) || own.most < least - slackMs || own.least > most + slackMs)
      return [{ read, path, expected: show(first.ms), observed: show(own.ms), source: "time" }];
  }
  return [];
}
